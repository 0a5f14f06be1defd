import DomainCore
package import DomainEvents
import DomainLedger
import KVStore

extension PaymentsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        guard let change = change as? EventChange, change.kind == .becoming(.cancelled) else { return [] }
        let id = change.event.id
        let requested = try await change.snapshot.all(Payout.self, under: PayoutKeys.payouts(of: id))
            .collect { $0.record.status == .requested && $0.record.purse == .sales }
        let payouts = Dependent(
            kind: "requested-payouts",
            title: "Requested payouts of ticket money",
            count: requested.count,
            amount: requested.reduce(0) { $0 + $1.record.money.amount },
            consequence: "They are not made, because the money goes back to the buyers.",
            path: "/organize/\(id)/money"
        )
        return [payouts]
    }
}
