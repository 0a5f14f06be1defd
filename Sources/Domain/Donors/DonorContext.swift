package import DomainAccounts
import DomainConfiguration
package import DomainCore
package import DomainEvents
package import DomainNotifications
package import DomainTickets
package import KVStore

/// The dependencies and permission checks that the capability's services share.
package final class DonorContext: Sendable {
    package let services: Services
    let organizers: any Organizers
    package let secrets: any SecretMaker
    let settings: ClusterSettings
    package let notifications: NotificationSettings
    package let orders: StaffOrders
    package let bookObservers: [any DonorBookObserver.Type]
    package let dependents: Dependents
    let mentionErasers: [any DonorMentionEraser.Type]

    init(
        services: Services,
        organizers: any Organizers,
        secrets: any SecretMaker,
        settings: ClusterSettings,
        notifications: NotificationSettings,
        orders: StaffOrders,
        capabilities: [any Capability.Type]
    ) {
        self.services = services
        self.organizers = organizers
        self.secrets = secrets
        self.settings = settings
        self.notifications = notifications
        self.orders = orders
        bookObservers = capabilities.compactMap { $0 as? any DonorBookObserver.Type }
        dependents = Dependents(capabilities: capabilities)
        mentionErasers = capabilities.compactMap { $0 as? any DonorMentionEraser.Type }
    }

    package var database: Database { services.database }

    /// Checks that the user is a manager or an owner of the organization. The admin role does not count.
    ///
    /// - Throws: `forbidden` for door staff and for a manager or an owner who lacks a required second factor, and
    ///   `not-found` for everybody else.
    package func authorize(_ user: UserID, for organization: OrganizationID, in view: some RecordView) async throws {
        if try await organizers.mayOrganize(user, for: organization, in: view) { return }
        let isMember = try await organizers.isMember(user, of: organization, in: view)
        throw isMember ? DomainError.forbidden : DomainError.notFound
    }

    /// Returns a snapshot in which the user may see the organization's donors.
    package func snapshot(for user: UserID, of organization: OrganizationID) async throws -> Snapshot {
        let snapshot = try await database.snapshot()
        try await authorize(user, for: organization, in: snapshot)
        return snapshot
    }

    /// Returns the event that a request's `eventId` names.
    func event(_ id: EventID, of organization: OrganizationID, in view: some RecordView) async throws -> Event {
        guard let event = try await view.event(id),
            event.organizationID == organization
        else { throw DomainError.invalid("/eventId", "unknown-event", "must be an event of the organization") }
        return event
    }
}

extension Snapshot {
    /// Reads records that may be missing, in the order of their keys.
    package func optionalRecords<R: Record>(_ type: R.Type, at keys: [DomainKey]) async throws -> [R?] {
        try zip(keys, await entries(at: keys)).map { key, entry in
            try entry.map { try Stored<R>($0, at: key.bytes).record }
        }
    }

    /// Returns the sender's name for an organization's emails. A personal organization has the name of its user.
    func senderName(of organization: OrganizationID) async throws -> String {
        try await displayName(of: organization) ?? ""
    }
}

extension RecordReader {
    package mutating func day(_ field: Int) throws(RecordError) -> CalendarDate {
        guard let date = CalendarDate(try text(field)) else { throw RecordError("field \(field) is not a date") }
        return date
    }

    /// Reads a count that is omitted if it is 0.
    package mutating func tally(_ field: Int) throws(RecordError) -> Int {
        Int(clamping: try number(ifPresent: field) ?? 0)
    }
}

extension RecordWriter {
    package mutating func tally(_ field: Int, _ value: Int) { number(field, value == 0 ? nil : UInt64(value)) }
}
