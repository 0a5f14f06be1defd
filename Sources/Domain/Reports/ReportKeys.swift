import DomainCore

/// The id of a ``Report``.
package struct ReportID: HomedIdentifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The id of a ``ReportDefinition``.
package struct ReportDefinitionID: HomedIdentifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The id of a ``ReportSchedule``.
package struct ReportScheduleID: HomedIdentifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The key layout of reports. All ids are minted in their organization's home, so its records and jobs share a
/// partition.
enum ReportKeys {
    @Sendable static func report(_ id: ReportID) -> DomainKey { DomainKey(.reports, in: id.bucket).appending(id) }

    static func part(_ number: Int, of id: ReportID) -> DomainKey {
        DomainKey(.reportParts, in: id.bucket).appending(id).appending(UInt64(number))
    }

    @Sendable static func definition(_ id: ReportDefinitionID) -> DomainKey {
        DomainKey(.reportDefinitions, in: id.bucket).appending(id)
    }

    @Sendable static func schedule(_ id: ReportScheduleID) -> DomainKey {
        DomainKey(.reportSchedules, in: id.bucket).appending(id)
    }

    static func slots(of id: ReportScheduleID) -> DomainKey { DomainKey(.reportSlots, in: id.bucket).appending(id) }

    static func reports(of organization: OrganizationID) -> DomainKey {
        Table.reportsOfOrganizations.rows(ownedBy: organization)
    }

    static func queue(of organization: OrganizationID) -> DomainKey { Table.reportQueues.rows(ownedBy: organization) }

    static func definitions(of organization: OrganizationID) -> DomainKey {
        Table.reportDefinitionsOfOrganizations.rows(ownedBy: organization)
    }

    static func schedules(of organization: OrganizationID) -> DomainKey {
        Table.reportSchedulesOfOrganizations.rows(ownedBy: organization)
    }
}

/// An index entry for a report, a definition or a schedule.
struct ReportIndexEntry: Record {
    let id: UInt64
    let organization: OrganizationID
    var unknownFields = UnknownFields()

    init(_ id: some Identifier, of organization: OrganizationID) {
        self.id = id.rawValue
        self.organization = organization
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.number(1)
        organization = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, id)
        writer.id(2, organization)
    }
}
