import TestTier
import Testing

@testable import APITestSupport

@Suite struct OfflineMoneyTests {
    /// Each of the short run's seeds has found a fault.
    private static let seeds = TestTier.seeds("MONEY_SEEDS", short: "11,20,65,79,152,204,373,414", long: "1..500")

    @Test(.serialized, arguments: seeds) func booksDuesAndDocumentsAgreeWithTheModel(seed: UInt64) async throws {
        try await CharityWorld.runWithRegister { world in
            let clerk = try Clerk(world, seed: seed)
            do { try await clerk.run() } catch { clerk.differences.append("\(error)") }
            if clerk.differences.isEmpty { return }
            let report = clerk.differences.map { "MONEY_SEEDS=\(seed): \($0)" } + clerk.log
            Issue.record("\(report.joined(separator: "\n"))")
        }
    }
}
