import Simulation
import SimulationTestSupport
import Testing

@Suite struct SeedRunnerTests {
    private final class BrokenWorkload: ServiceWorkload {
        func start(on node: SimulatedNode) {}

        func work(_ cluster: SimulatedCluster<Void>) async throws { cluster.fail("money was lost") }
    }

    private let runner = SeedRunner("broken", services: { _ in BrokenWorkload() })

    @Test func aViolationFailsEveryKindOfRun() {
        let runs: [() -> Void] = [
            { runner.run(1) },
            { runner.run(seeds: 1...2, atLeast: 1) },
            { runner.expectDeterminism(1) },
        ]
        for run in runs {
            withKnownIssue {
                run()
            } matching: { issue in
                issue.comments.contains { $0.rawValue.contains("money was lost") }
            }
        }
    }
}
