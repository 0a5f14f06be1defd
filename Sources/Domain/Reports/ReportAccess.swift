import DomainAccounts
import DomainCalendar
import DomainCore
import DomainPayments
import DomainQueries
import KVStore

/// The permission checks and lookups that reports, definitions and schedules share. An *organizer* is a manager or
/// an owner of the organization. The site's admin role does not count.
struct ReportAccess: Sendable {
    let services: Services
    let organizers: any Organizers

    /// - Throws: `forbidden`, also if the organization does not exist.
    func requireOrganizer(_ user: UserID, of organization: OrganizationID, in view: some RecordView) async throws {
        guard try await organizers.mayOrganize(user, for: organization, in: view) else { throw DomainError.forbidden }
    }

    /// Returns a record that the user manages.
    ///
    /// - Throws: `not-found`, also if the record belongs to others.
    func managed<R: Record>(
        at key: DomainKey,
        by user: UserID,
        in view: some RecordView,
        organization: (R) -> OrganizationID
    ) async throws -> Stored<R> {
        guard let found = try await view.record(R.self, at: key),
            try await organizers.mayOrganize(user, for: organization(found.record), in: view)
        else { throw DomainError.notFound }
        return found
    }

    /// Returns the zone with a name, or the organization's if there is no name.
    func zone(
        named name: String?,
        of organization: OrganizationID,
        in view: some RecordView
    ) async throws -> NamedTimeZone {
        guard let name else { return try await view.bookZone(of: organization) }
        guard let zone = NamedTimeZone(name) else { throw DomainError.unknownReportZone }
        return zone
    }

    /// Returns an id for a new record of an organization.
    func mint<ID: HomedIdentifier>(for organization: OrganizationID) async throws -> ID {
        ID(try await services.ids.mint(at: [Home(of: organization)])[0])
    }
}

extension RecordReader {
    /// Reads a count that is omitted if it is zero.
    mutating func tally(_ field: Int) throws(RecordError) -> Int {
        guard let count = Int(exactly: try number(ifPresent: field) ?? 0) else {
            throw RecordError("field \(field) is too large")
        }
        return count
    }
}

extension RecordWriter {
    mutating func tally(_ field: Int, _ count: Int) { number(field, count == 0 ? nil : UInt64(count)) }
}
