import DomainCore
package import DomainEvents
import KVStore

extension DonationsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        switch change {
        case let move as EventMove:
            // A sponsor has made their pledge to the present organization.
            let pledges = try await move.txn.get(PledgeKeys.pledges(of: move.event.id).bytes)
            return pledges == nil ? [] : [.blocker("a sponsor's pledge")]
        case let change as EventChange: return try await [pledges(of: change)]
        default: return []
        }
    }

    private static func pledges(of change: EventChange) async throws -> Dependent {
        let id = change.event.id
        let all = try await change.snapshot.record(CausePledges.self, at: PledgeKeys.pledges(of: id))?.record.all ?? []
        let path = "/organize/\(id)/matching"
        if change.kind == .copy {
            let consequence = "They match only this event’s gifts. Ask their sponsors for new ones."
            return Dependent(
                kind: "pledges",
                title: "Matching pledges",
                count: all.count,
                consequence: consequence,
                path: path
            )
        }
        let unpaid = all.filter { $0.due > 0 }
        return Dependent(
            kind: "unpaid-pledges",
            title: "Unpaid matching pledges",
            count: unpaid.count,
            amount: unpaid.reduce(0) { $0 + $1.due },
            consequence: change.kind == .hiding
                ? "While the event is hidden, their sponsors cannot pay online."
                : "Their sponsors can no longer pay online. You can still record a cheque or a transfer.",
            path: path
        )
    }
}
