package import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// How often a manager is notified of an organization's gifts and ticket orders.
package enum AlertFrequency: UInt64, Hashable, Sendable, CaseIterable {
    /// At once, but at most every 15 minutes.
    case often = 1
    /// At 7 am in the organization's time zone.
    case daily = 2
    case never = 3

    /// The name used in the API.
    package var name: String { "\(self)" }

    /// Returns the frequency for a manager who has chosen none. An organization opts in by saving a profile, so that
    /// organizations from earlier releases get no email that they never asked for.
    static func standard(of organization: OrganizationID, _ view: some RecordView) async throws -> AlertFrequency {
        try await view.profile(of: organization) == nil ? .never : .often
    }
}

/// The frequency that one manager has chosen for one organization.
struct AlertChoice: Record {
    let organization: OrganizationID
    let frequency: AlertFrequency
    var unknownFields = UnknownFields()

    init(_ frequency: AlertFrequency, for organization: OrganizationID) {
        self.organization = organization
        self.frequency = frequency
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        frequency = try reader.choice(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.choice(2, frequency)
    }

    static func key(of user: UserID, _ organization: OrganizationID) -> DomainKey {
        Table.organizerAlerts.rows(of: user).appending(organization)
    }
}

/// Each manager's choice of notifications. Both operations require a manager.
package struct OrganizerAlerts: Sendable {
    private let services: Services

    init(_ services: Services) { self.services = services }

    package func frequency(for id: OrganizationID, _ actor: Actor) async throws -> AlertFrequency {
        let snapshot = try await services.database.snapshot()
        try await services.require(.manager, in: id, actor, snapshot)
        if let chosen = try await snapshot.record(AlertChoice.self, at: AlertChoice.key(of: actor.user, id)) {
            return chosen.record.frequency
        }
        return try await .standard(of: id, snapshot)
    }

    package func choose(_ frequency: AlertFrequency, for id: OrganizationID, _ actor: Actor) async throws {
        _ = try await services.database.transact { txn in
            try await services.require(.manager, in: id, actor, txn)
            txn.put(AlertChoice(frequency, for: id), at: AlertChoice.key(of: actor.user, id))
            if frequency != .never { txn.put(OrganizerNews.Subscription(), at: OrganizerNews.Subscription.key(id)) }
        }
    }
}
