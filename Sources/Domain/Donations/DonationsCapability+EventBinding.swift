import DomainCore
package import DomainEvents
package import KVStore

extension DonationsCapability: EventBindingProvider {
    /// A sponsor has made their pledge to the present organization.
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        try await txn.get(PledgeKeys.pledges(of: event.id).bytes) == nil ? nil : "a sponsor's pledge"
    }

    package static func dependents(
        of event: Event,
        becoming status: Event.Status,
        in snapshot: Snapshot
    ) async throws -> [EventDependents] {
        let pledges = try await snapshot.record(CausePledges.self, at: PledgeKeys.pledges(of: event.id))?.record
        let unpaid = (pledges?.all ?? []).filter { $0.due > 0 }
        return [
            EventDependents(
                kind: "unpaid-pledges",
                title: "Unpaid matching pledges",
                count: unpaid.count,
                amount: unpaid.reduce(0) { $0 + $1.due },
                consequence: "Their sponsors can no longer pay online. You can still record a cheque or a transfer.",
                path: "/organize/\(event.id)/matching"
            )
        ]
    }
}
