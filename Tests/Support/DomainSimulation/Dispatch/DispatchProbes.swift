import Domain
import DomainHarness
import KVStore
import Raft
import Simulation

/// Checks that need a calm cluster, because under faults nodes may rightly disagree about positions.
struct DispatchProbes: Sendable {
    let world: DispatchWorld

    private var plan: DispatchPlan { world.plan }
    private var cluster: SimulatedCluster<PaymentNode> { world.cluster }

    /// Two seconds after the last report, all nodes have the same positions, including those from before their restart.
    ///
    /// - Returns: The distance from the center at which each helper now is, or nil if a node did not respond.
    func checkPositions() async throws -> [Int]? {
        guard try await positionsOfAllNodes() != nil else { return nil }
        let distances = plan.helpers.map { _ in world.client.pick([60, 200, 300, 450, 6_000]) ?? 0 }
        let points = distances.map(plan.point(metersSouth:))
        for (helper, point) in zip(plan.helpers, points) {
            guard try await world.report(point, of: helper.user) else { return nil }
        }
        try await cluster.sleep(.seconds(2))
        guard let found = try await positionsOfAllNodes() else { return nil }
        for (node, positions) in zip(cluster.nodes, found) {
            if positions.dropLast().map({ $0?.point }) != points {
                cluster.fail("node \(node) lacks a position after 2 s")
            }
            // Near the end of its life, one node may see a position expire before another.
            if positions.last != found[0].last, cluster.elapsed < .seconds(100) {
                cluster.fail("node \(node) has not caught up with a position from before the faults")
            }
        }
        return distances
    }

    /// Returns the helpers' positions and then the prober's, for each node.
    private func positionsOfAllNodes() async throws -> [[UserPosition?]]? {
        let users = plan.helpers.map(\.user) + [DispatchPlan.prober]
        var all: [[UserPosition?]] = []
        for node in cluster.nodes {
            let found = try? await cluster.call(node, timeout: .seconds(4)) { node -> [UserPosition?]? in
                guard (try? await node.database.snapshot()) != nil else { return nil }
                return users.map(node.registry[Positions.self].position)
            }
            guard let found = found ?? nil else { return nil }
            all.append(found)
        }
        return all
    }

    /// Makes a request that all decline, and compares the sequence of its offers with the ranking.
    func checkRanking(_ distances: [Int], service: DispatchServiceID) async throws {
        for helper in plan.helpers where !helper.isAsleep { try await world.setShift(online: true, of: helper.user) }
        guard let before = try await world.audit(),
            let id = try await world.request(
                .init(place: plan.center),
                service: service,
                by: DispatchPlan.prober,
                "probe"
            )
        else { return }
        let expected = ranking(distances, before)
        let deadline = cluster.elapsed + .seconds(30)
        var declined: Set<DispatchOfferID> = []
        while declined.count < expected.count, cluster.elapsed < deadline {
            let offer = try await world.client.attempt("the probe's offer") { node -> DispatchOffer? in
                let snapshot = try await node.database.snapshot()
                guard let open = try await snapshot.dispatchRequest(id)?.record.openOffer else { return nil }
                return try await snapshot.dispatchOffer(open.id, to: open.associate)
            }
            if let offer = offer ?? nil {
                try await world.decline(offer, "probe-\(offer.id)")
                declined.insert(offer.id)
            } else {
                try await cluster.sleep(.milliseconds(300))
            }
        }
        // A delayed request from the fault phase may have changed a rating or a shift meanwhile.
        guard let after = try await world.audit(), ranking(distances, after) == expected else { return }
        let asked = after.offers { $0.request == id }.map(\.associate)
        if asked != expected { cluster.fail("the probe asked \(asked), and the ranking is \(expected)") }
        cluster.count("offers in ranked order", by: asked.count)
    }

    private func ranking(_ distances: [Int], _ records: DispatchRecords) -> [UserID] {
        var keys: [(band: Int, badness: Double, lastOrder: UInt64, user: UserID)] = []
        for (helper, meters) in zip(plan.helpers, distances) where meters < 1_000 && helper.zones == nil {
            let user = helper.user
            guard let associate = records.associates.first(where: { $0.user == user }), associate.isOnline else {
                continue
            }
            let isInDebt = plan.providers.contains { provider in
                let transfers = records.transfers.filter { $0.money.currency == provider.currency }
                return transfers.net { $0 == .associate(user) } < -DispatchPlan.debtLimit
            }
            if isInDebt { continue }
            let ratings = records.ratings(of: user)
            let mean = ratings.isEmpty ? 4 : Double(ratings.reduce(0, +)) / Double(ratings.count)
            keys.append((meters / 250, -mean, associate.lastOrderAt?.milliseconds ?? 0, user))
        }
        return keys.sorted { $0 < $1 }.map(\.user)
    }
}
