import DomainCore
package import DomainEvents
package import KVStore

extension CommitmentsCapability: EventBindingProvider {
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        try await txn.hasRows(under: CommitmentKeys.parties(of: event.id)) ? "promises" : nil
    }

    package static func dependents(
        of event: Event,
        becoming status: Event.Status,
        in snapshot: Snapshot
    ) async throws -> [EventDependents] {
        var open: [Commitment] = []
        for try await own in snapshot.all(PartyCommitments.self, under: CommitmentKeys.parties(of: event.id)) {
            open += own.record.open
        }
        return [
            EventDependents(
                kind: "unpaid-promises",
                title: "Unpaid promises",
                count: open.count,
                amount: open.reduce(0) { $0 + $1.due },
                consequence: status == .cancelled
                    ? "Guests can no longer pay them by card, and get no more reminders. You can still record their cheques."
                    : "They stay due. Guests can still pay them by card, and still get their reminders.",
                path: "/organize/\(event.id)/commitments"
            )
        ]
    }
}
