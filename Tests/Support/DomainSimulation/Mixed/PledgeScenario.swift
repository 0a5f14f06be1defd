import Domain
import DomainHarness
import KVStore
import Simulation

/// Sponsors match the gifts that other clients make, refund and dispute. The first event has one pledge that never runs
/// out, so it must match exactly what its gifts are still worth. The others get small pledges that come and go.
struct PledgeScenario: Scenario {
    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        let client = world.client
        let cluster = world.cluster
        let organizer = ScenarioWorld.organizer
        @Sendable func add(_ limit: Int64, to event: EventID, _ name: String) async throws -> UInt64? {
            try await client.send("pledges", name, as: organizer) { node, key, respond in
                try await node.pledges.add(sponsor: "A sponsor", limit: limit, to: event, by: organizer, once: key) {
                    respond($0.id.rawValue)
                }
            }
        }
        guard let first = world.sales.first?.event else { return [] }
        _ = try await add(Money.greatestAmount, to: first, "unlimited")
        let sponsor: ScenarioActor = (
            2_000,
            { name in
                guard let event = client.pick(Array(world.sales.dropFirst()))?.event,
                    let id = try await add(Int64(1 + cluster.draw(200)), to: event, name), cluster.draw(3) == 0
                else { return }
                try await cluster.sleep(.milliseconds(Int64(cluster.draw(2_000))))
                try await client.attempt("ending a pledge") {
                    try await $0.pledges.end(PledgeID(id), of: event, by: organizer)
                }
            }
        )
        return [sponsor]
    }

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let causes = node.registry[Causes.self]
        for event in world.sales.map(\.event) {
            let pledges = try await node.pledges.pledges(of: event)
            guard let oldest = pledges.first else { continue }
            let postings = try await MoneyNode.everything { try await causes.history(of: event, $0).page }
            let donations = try await causes.donations(of: postings)
            var worth: Int64 = 0
            for posting in postings {
                guard let donation = donations[posting.transfer], donation.made ?? posting.at.instant >= oldest.made,
                    let leg = donation.legs.first(where: { $0.event == event })
                else { continue }
                worth += max(0, leg.amount - leg.refunded - leg.lost)
            }
            let matched = pledges.reduce(0) { $0 + $1.matched }
            let isUnlimited = oldest.limit.amount == Money.greatestAmount
            guard isUnlimited ? matched == worth : matched <= worth else {
                return "sponsors have matched \(matched) at event \(event), whose gifts are worth \(worth)"
            }
        }
        return nil
    }
}

extension PaymentNode {
    fileprivate var pledges: MatchingPledges { registry[MatchingPledges.self] }
}
