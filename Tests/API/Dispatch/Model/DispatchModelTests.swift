import DomainHarness
import Foundation
import NIOConcurrencyHelpers
import TestAssertions
import TestTier
import Testing

@testable import APITestSupport

@Suite struct DispatchModelTests {
    private static let variable = "DISPATCH_SEEDS"

    /// The short run has seeds for each kind of site, chosen to cover all events. With `DISPATCH_SEEDS`, the
    /// test prints the events that each seed lacks, to help with that choice.
    @Test func booksReportsEarningsAndNoticesAgreeWithTheModel() async throws {
        let missing = NIOLockedValueBox(Set(ModelEvent.allCases))
        let hasOtherSeeds = ProcessInfo.processInfo.environment[Self.variable] != nil
        for seed in TestTier.seeds(Self.variable, short: "3,4,11,32,69,72,73,76", long: "1..300") {
            let sandbox = SandboxWorld()
            try await DispatchScene.run(sandbox: sandbox) { api in
                let run = ModelRun(api, sandbox, seed: seed)
                do { try await run.run() } catch { run.report("\(error)") }
                missing.withLockedValue { $0.subtract(run.site.events) }
                let lacked = ModelEvent.allCases.filter { !run.site.events.contains($0) }
                if hasOtherSeeds { print("seed \(seed) lacks", lacked.map { "\($0)" }.joined(separator: " ")) }
                if run.differences.isEmpty { return }
                let report = run.differences.map { "\(Self.variable)=\(seed): \($0)" } + run.log
                Issue.record("\(report.joined(separator: "\n"))")
            }
        }
        if hasOtherSeeds { return }
        expectEqual(missing.withLockedValue { $0 }, [], "no seed covers these events")
    }
}
