import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
package import Simulation

/// All capabilities in one cluster: ``CardMoneyWorkload`` moves money while each ``Scenario`` runs its clients.
package enum MixedSimulation {
    private static let scenarios: [any Scenario.Type] = [
        MeetingsScenario.self, SupportScenario.self, InboundScenario.self, QueriesScenario.self, ReportsScenario.self,
        AnalyticsScenario.self, ConfigurationScenario.self, PledgeScenario.self, CommitmentScenario.self,
    ]

    /// The counters that are positive in a run in which every scenario has started.
    package static var starts: Set<String> { Set(scenarios.map { "\($0) started" }) }

    package static func workload(seed: UInt64) -> any ServiceWorkload { workload(of: scenarios, seed: seed) }

    /// Runs only ``BalanceScenario`` beside the card money, which leaves it more of each run.
    package static func promises(seed: UInt64) -> any ServiceWorkload {
        workload(of: [BalanceScenario.self], seed: seed)
    }

    private static func workload(of scenarios: [any Scenario.Type], seed: UInt64) -> any ServiceWorkload {
        let others = MixedScenarios(all: scenarios.map { $0.init(seed: seed) }, outside: SimulatedOutbound(seed: seed))
        return CardMoneyWorkload(seed: seed, others: others)
    }
}

/// The scenarios of one run.
struct MixedScenarios: Sendable {
    /// How long an audit may keep failing.
    private static let bound = Duration.seconds(300)

    let outside: SimulatedOutbound
    private let all: [any Scenario]
    /// The scenarios whose set-up has not given up under the faults. Only these are audited, and counted as started.
    private let started = NIOLockedValueBox<[any Scenario]>([])

    init(all: [any Scenario], outside: SimulatedOutbound) {
        self.all = all
        self.outside = outside
    }

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        for user in world.payers + [ScenarioWorld.organizer] {
            try await world.client.signUp(user, .donor, secrets: outside)
        }
        for user in ScenarioWorld.agents + [ScenarioWorld.admin] {
            try await world.client.signUp(user, [.donor, .admin], secrets: outside)
        }
        var actors: [ScenarioActor] = []
        for scenario in all {
            let own = try await scenario.open(world)
            world.cluster.count("\(type(of: scenario)) " + (own.isEmpty ? "did not start" : "started"))
            if !own.isEmpty { started.withLockedValue { $0.append(scenario) } }
            actors += own
        }
        return actors
    }

    func close(_ world: ScenarioWorld) async throws {
        let began = world.cluster.elapsed
        var pause = Duration.seconds(1)
        for scenario in started.withLockedValue({ $0 }) {
            try await poll("\(type(of: scenario))") { try await scenario.audit($0, world) }
        }
        try await poll("verification") { node in
            try await Verification(node.database).run().breaches.first.map { "\($0.rule): \($0.detail)" }
        }

        func poll(_ name: String, _ check: @escaping @Sendable (PaymentNode) async throws -> String?) async throws {
            while true {
                let violations = try await world.client.attempt("an audit", timeout: .seconds(60)) { node in
                    do { return try await check(node).map { [$0] } ?? [] } catch let error as DomainError {
                        return ["the audit of \(name) fails with \(error.code)"]
                    }
                }
                if violations == [] { return }
                guard world.cluster.elapsed - began < Self.bound else {
                    return world.cluster.fail(violations?.first ?? "the audit of \(name) does not finish")
                }
                try await world.cluster.sleep(pause)
                pause = min(pause * 2, .seconds(30))
            }
        }
    }
}
