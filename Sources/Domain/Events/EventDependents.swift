package import DomainAccounts
package import DomainCore
package import KVStore

/// A capability with records that depend on an event. ``Events`` asks it before an event is moved, closed or cancelled.
package protocol EventBindingProvider: Capability {
    /// Returns the name of the records that tie the event to its organization, like "tickets", or nil if it has none.
    /// Such records prevent a move.
    static func binding(of event: Event, in txn: Transaction) async throws -> String?

    /// Returns the records that the person who closes or cancels the event must know about, with one value for each
    /// kind. They do not prevent the change.
    ///
    /// - Parameter status: `closed` or `cancelled`.
    static func dependents(
        of event: Event,
        becoming status: Event.Status,
        in snapshot: Snapshot
    ) async throws -> [EventDependents]
}

extension EventBindingProvider {
    package static func dependents(
        of event: Event,
        becoming status: Event.Status,
        in snapshot: Snapshot
    ) async throws -> [EventDependents] { [] }
}

/// The records of one kind that closing or cancelling an event affects.
package struct EventDependents: Hashable, Sendable {
    /// The name of the kind in the API, like "unpaid-promises".
    package let kind: String
    /// The name of the kind on a page, like "Unpaid promises".
    package let title: String
    package let count: Int
    /// Their sum in minor units of the event's currency, or nil if a sum would mean nothing.
    package let amount: Int64?
    /// What happens to the records, in full sentences.
    package let consequence: String
    /// The path of the page on which the event's organizers see the records.
    package let path: String?

    package init(kind: String, title: String, count: Int, amount: Int64?, consequence: String, path: String? = nil) {
        self.kind = kind
        self.title = title
        self.count = count
        self.amount = amount
        self.consequence = consequence
        self.path = path
    }
}

extension Events {
    /// Returns what closing or cancelling an event affects, for one of its organizers or an admin. The result is empty
    /// if the event cannot get that status.
    ///
    /// - Throws: ``DomainError`` `forbidden`, or ``TransactionError``.
    package func dependents(
        of event: Event,
        becoming status: Event.Status,
        for actor: Actor
    ) async throws -> [EventDependents] {
        let snapshot = try await services.database.snapshot()
        guard try await organizers.mayOrganize(actor.user, event, in: snapshot) || actor.isAdmin else {
            throw DomainError.forbidden
        }
        guard event.status.next.contains(status) else { return [] }
        var found: [EventDependents] = []
        for provider in bindingProviders {
            found += try await provider.dependents(of: event, becoming: status, in: snapshot)
        }
        return found.filter { $0.count > 0 }
    }
}
