import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// Sponsors match the gifts that other clients make, refund and dispute. The first event has one pledge that never runs
/// out, so it must match exactly what its gifts are still worth. The others get small pledges that come and go.
///
/// The sponsors pay in parts, with cards that may be declined. A pledge is paid only by the gifts that name it.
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
        let payer: ScenarioActor = (1_500, { try await Self.payPart($0, world) })
        return [sponsor, payer]
    }

    private static func payPart(_ name: String, _ world: ScenarioWorld) async throws {
        let client = world.client
        guard let event = client.pick(world.sales)?.event, let user = client.pick(world.payers),
            let card = client.pick([SandboxCard.ok, .ok, .late, .declined]),
            let pledges = try await client.attempt("reading pledges", { try await $0.pledges.pledges(of: event) }),
            let pledge = client.pick(pledges)
        else { return }
        let part = Gift.Allocation(event: event, amount: Int64(60 + world.cluster.draw(60)))
        var gift = Gift(donor: user, allocations: [part], currency: PaymentNode.currency)
        gift.options.fulfillsPledge = true
        gift.options.pledge = pledge.id
        try await client.send("payments of pledges", name, as: user) { [gift] node, key, respond in
            try await node.donations.give(gift, from: card.rawValue, once: key) { respond($0.id.rawValue) }
        }
    }

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let causes = node.registry[Causes.self]
        for event in world.sales.map(\.event) {
            let pledges = try await node.pledges.pledges(of: event)
            guard let oldest = pledges.first else { continue }
            let postings = try await MoneyNode.everything { try await causes.history(of: event, $0).page }
            let donations = try await causes.donations(of: postings)
            var worth: Int64 = 0
            var payments: [PledgeID: Int64] = [:]
            for posting in postings {
                guard let donation = donations[posting.transfer], donation.made ?? posting.at.instant >= oldest.made,
                    let leg = donation.legs.first(where: { $0.event == event })
                else { continue }
                let net = max(0, leg.amount - leg.refunded - leg.lost)
                if let pledge = donation.options.pledge { payments[pledge, default: 0] += net } else { worth += net }
            }
            for pledge in pledges {
                // What exceeds a small pledge is an ordinary gift.
                let arrived = payments[pledge.id] ?? 0
                let isUnlimited = pledge.limit.amount == Money.greatestAmount
                if isUnlimited
                    ? pledge.due == max(0, pledge.matched - arrived) && pledge.paid == arrived : pledge.paid <= arrived
                {
                    continue
                }
                return
                    "pledge \(pledge.id) shows \(pledge.paid) paid and \(pledge.due) due, and \(arrived) have arrived"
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
