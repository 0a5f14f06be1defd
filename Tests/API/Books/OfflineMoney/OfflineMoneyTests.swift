import Foundation
import TestTier
import Testing

@testable import APITestSupport

@Suite struct OfflineMoneyTests {
    /// `MONEY_SEEDS=7,20..30` selects seeds.
    private static let seeds: [UInt64] = {
        let selection = ProcessInfo.processInfo.environment["MONEY_SEEDS"]
        // Each of the short run's seeds has found a fault.
        let usual = TestTier.choose(short: "11,20,65,79,152,204,373,414", long: "1..500")
        return (selection ?? usual).split(separator: ",").flatMap { part in
            let bounds = part.split(separator: ".").compactMap { UInt64($0) }
            guard let first = bounds.min(), let last = bounds.max() else {
                preconditionFailure("MONEY_SEEDS must be numbers or ranges, such as 7,20..30")
            }
            return first...last
        }
    }()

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
