package import DomainAccounts
package import DomainCore
import DomainLedger
package import KVStore

/// Giving an event to another organization. Its dependents block it, so they are read in the move's transaction.
package struct EventMove: IntendedChange {
    package let event: Event
    package let txn: Transaction

    /// Returns a ``Dependent/blocker(_:)`` if any key has this prefix.
    package func blockers(_ kind: String, under prefix: DomainKey) async throws -> [Dependent] {
        try await txn.hasRows(under: prefix) ? [.blocker(kind)] : []
    }
}

/// A change of an event whose dependents are shown to the person who decides.
package struct EventChange: IntendedChange {
    package enum Kind: Hashable, Sendable {
        /// Closing or cancelling.
        case becoming(Event.Status)
        case hiding
        /// Its dependents are the records that the copy leaves behind.
        case copy
    }

    package let event: Event
    package let kind: Kind
    package let snapshot: Snapshot
}

extension Events {
    /// Returns what a change of an event affects, for one of its organizers or an admin. The result is empty if the
    /// event cannot get the intended status.
    ///
    /// - Throws: ``DomainError`` `forbidden`, or ``TransactionError``.
    package func dependents(of kind: EventChange.Kind, _ event: Event, for actor: Actor) async throws -> [Dependent] {
        let snapshot = try await services.database.snapshot()
        guard try await organizers.mayOrganize(actor.user, event, in: snapshot) || actor.isAdmin else {
            throw DomainError.forbidden
        }
        if case .becoming(let status) = kind, !event.status.next.contains(status) { return [] }
        return try await dependents.of(EventChange(event: event, kind: kind, snapshot: snapshot))
    }
}

extension EventsCapability: DependentProvider {
    /// People pay a particular recipient, so any gift blocks a move, even a pending or refunded one.
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        guard let move = change as? EventMove else { return [] }
        let account = LedgerAccount.cause(move.event.id)
        for home in try await move.txn.homes(of: move.event.id).all {
            if try await move.txn.hasRows(under: LedgerKeys.entries(of: account, in: home)) {
                return [.blocker("gifts")]
            }
            if try await move.txn.hasRows(under: LedgerKeys.holds(at: account, in: home)) {
                return [.blocker("a pending gift")]
            }
        }
        return []
    }
}
