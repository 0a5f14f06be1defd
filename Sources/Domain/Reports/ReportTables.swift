package import DomainCore

extension Table {
    static let reports = Table(0xBC)
    static let reportsOfOrganizations = Table(0xBD)
    static let reportParts = Table(0xBE)
    static let reportQueues = Table(0xBF)
    static let reportDefinitions = Table(0xC0)
    static let reportDefinitionsOfOrganizations = Table(0xC1)
    static let reportSchedules = Table(0xC2)
    static let reportSchedulesOfOrganizations = Table(0xC3)
    static let reportSlots = Table(0xC4)
}

extension ReportsCapability {
    package static let tables: [any DeclaredTables] = [
        Report.table, ReportDefinition.table, ReportSchedule.table,
        TableDeclaration(
            .reportParts,
            "report-parts",
            key: "report │ number",
            value: .record(ReportPart.self),
            personalData: .retained("organizers' files, which may name the user until they expire")
        ),
        TableDeclaration(
            .reportQueues,
            "report-queues",
            key: "organization",
            value: .record(ReportQueue.self),
            personalData: .none
        ),
    ]
}

extension TableDeclaration.PersonalData {
    fileprivate static let ofOrganization = erased(
        "deleted for the personal organization; other organizations keep their own queries, and ids"
    )
}

extension Report: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(.reports, "reports", key: "report", value: .record(Self.self), personalData: .ofOrganization),
        indexes: [ofOrganization, bySlot],
        timers: [lifetimeTimer],
        key: { ReportKeys.report($0.id) }
    )

    static let ofOrganization = TableIndex<Self>(
        .reportsOfOrganizations,
        "reports-of-organizations",
        key: "organization │ newest report first",
        value: .record(ReportIndexEntry.self),
        entries: { [$0.entry(at: ReportKeys.reports(of: $0.organization).appendingNewestFirst($0.id))] },
        record: { ReportKeys.report(try ReportIndexEntry.id(in: $0)) }
    )

    static let bySlot = TableIndex<Self>(
        .reportSlots,
        "report-slots",
        key: "schedule │ latest slot first",
        value: .record(ReportIndexEntry.self),
        isUnique: true,
        entries: { report in report.slotKey.map { [report.entry(at: $0)] } ?? [] },
        record: { ReportKeys.report(try ReportIndexEntry.id(in: $0)) }
    )

    private func entry(at key: DomainKey) -> IndexEntry { IndexEntry(key, ReportIndexEntry(id, of: organization)) }
}

extension ReportDefinition: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .reportDefinitions,
            "report-definitions",
            key: "definition",
            value: .record(Self.self),
            personalData: .ofOrganization
        ),
        indexes: [ofOrganization],
        key: { ReportKeys.definition($0.id) }
    )

    static let ofOrganization = TableIndex<Self>(
        .reportDefinitionsOfOrganizations,
        "report-definitions-of-organizations",
        key: "organization │ definition",
        value: .record(ReportIndexEntry.self),
        entries: {
            let key = ReportKeys.definitions(of: $0.organization).appending($0.id)
            return [IndexEntry(key, ReportIndexEntry($0.id, of: $0.organization))]
        },
        record: { ReportKeys.definition(try ReportIndexEntry.id(in: $0)) }
    )
}

extension ReportSchedule: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .reportSchedules,
            "report-schedules",
            key: "schedule",
            value: .record(Self.self),
            personalData: .ofOrganization
        ),
        indexes: [ofOrganization],
        timers: [RecordTimer { schedule in schedule.nextAt.map { (ReportSlotTimer(schedule.id, due: $0), $0) } }],
        key: { ReportKeys.schedule($0.id) }
    )

    static let ofOrganization = TableIndex<Self>(
        .reportSchedulesOfOrganizations,
        "report-schedules-of-organizations",
        key: "organization │ schedule",
        value: .record(ReportIndexEntry.self),
        entries: {
            let key = ReportKeys.schedules(of: $0.organization).appending($0.id)
            return [IndexEntry(key, ReportIndexEntry($0.id, of: $0.organization))]
        },
        record: { ReportKeys.schedule(try ReportIndexEntry.id(in: $0)) }
    )
}

extension ReportIndexEntry {
    fileprivate static func id<ID: Identifier>(in entry: ScannedEntry) throws -> ID {
        ID(try entry.record(Self.self).id)
    }
}
