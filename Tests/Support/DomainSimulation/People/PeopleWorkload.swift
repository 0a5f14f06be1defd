import Domain
package import DomainHarness
import KVStore
import Raft
package import Simulation

/// The rules about people, at a simulated cluster under faults: a ``DishonestOrganizer``, ``SharedAddresses`` and
/// ``RightsScenario``. The three have separate users and events.
package final class PeopleWorkload: ServiceWorkload {
    private let minted = MintedIDs()
    private let gateway: SimulatedGateway
    private let scenarios: MixedScenarios

    package let settlingTime = Duration.seconds(600)

    package init(seed: UInt64) {
        gateway = SimulatedGateway(SandboxWorld(name: "p\(seed)x"), SeededGenerator(seed: seed &* 47 &+ 5))
        scenarios = MixedScenarios(all: [RightsScenario(seed: seed)], outside: SimulatedOutbound(seed: seed))
    }

    package func start(on node: SimulatedNode) -> PaymentNode {
        let platform = gateway.services(on: node, minted, outside: scenarios.outside)
        node.begin { await platform.workers.run() }
        return platform
    }

    package func work(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        let client = CardMoneyClient(cluster: cluster)
        let world = ScenarioWorld(
            client: client,
            sales: [],
            payers: DishonestOrganizer.payers,
            outside: scenarios.outside
        )
        let actors = try await scenarios.open(world)
        cluster.opened()
        let requests = PeopleClient(world, gateway.sandbox)
        // A cluster that was upgraded late gets its clients after the faults.
        let end = cluster.elapsed + .seconds(5)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                var organizer = DishonestOrganizer(requests)
                for _ in 0..<3 { try await organizer.playRound() }
            }
            group.addTask { try await SharedAddresses(requests: requests).run() }
            try await client.run(actors) { cluster.isFaultPhase || cluster.elapsed < end }
            gateway.calm()
            try await group.waitForAll()
        }
        try await PayoutAudit.run(requests)
        try await scenarios.close(world)
    }
}
