import DomainHarness
import Foundation
import NIOConcurrencyHelpers
import TestTier
import Testing

@testable import APITestSupport

@Suite struct DispatchModelTests {
    private static let variable = "DISPATCH_SEEDS"

    @Test func booksReportsEarningsAndNoticesAgreeWithTheModel() async throws {
        let missing = NIOLockedValueBox(Set(ModelEvent.allCases))
        for seed in TestTier.seeds(Self.variable, short: "1..12", long: "1..300") {
            let sandbox = SandboxWorld()
            try await DispatchAPI.run(sandbox: sandbox) { api in
                let run = ModelRun(api, sandbox, seed: seed)
                do {
                    try await run.run()
                } catch {
                    Issue.record("\(Self.variable)=\(seed): \(error), after\n\(run.log.joined(separator: "\n"))")
                }
                missing.withLockedValue { $0.subtract(run.site.events) }
            }
        }
        guard ProcessInfo.processInfo.environment[Self.variable] == nil else { return }
        #expect(missing.withLockedValue { $0 } == [], "no seed covers these events")
    }
}
