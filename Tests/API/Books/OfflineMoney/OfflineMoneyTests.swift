import TestTier
import Testing

@testable import APITestSupport

@Suite struct OfflineMoneyTests {
    /// The short run has each bank's layout, and both countries. Seed 223 restores a receipt after a wrong merge.
    /// In seed 7, a payment for tickets is entered after its month was closed.
    /// In seed 373, a statement is undone after the rest of a promise that it pays was written off.
    private static let seeds = TestTier.seeds("MONEY_SEEDS", short: "1,2,5,7,223,373", long: "1..500")

    @Test(.serialized, arguments: seeds) func booksDuesAndDocumentsAgreeWithTheModel(seed: UInt64) async throws {
        try await check(seed) { try await $0.run() }
    }

    /// In seed 272, the clerk overwrites a refund that a line has booked.
    @Test(.serialized, arguments: TestTier.seeds("MONEY_SEEDS", short: "3,4,272", long: "1..300"))
    func aReopenedLineLosesItsMoneyUnlessSomethingReliesOnIt(seed: UInt64) async throws {
        try await check(seed) { clerk in
            clerk.reopensLines = true
            try await clerk.run()
        }
    }

    /// In seed 15, a part of a payment in hand is refunded to another person's account.
    @Test(.serialized, arguments: TestTier.seeds("MONEY_SEEDS", short: "1,2,5,15,223", long: "1..500"))
    func unreadPreselectionsHideNoDifferenceFromTheBank(seed: UInt64) async throws {
        try await check(seed) { try await $0.runHastily() }
    }

    /// In seed 26, a spreadsheet makes a second record for a donor who pays from another person's account.
    @Test(.serialized, arguments: TestTier.seeds("MONEY_SEEDS", short: "1,3,6,26", long: "1..300"))
    func unreadMonthsLoseDoubleAndMisplaceNoGift(seed: UInt64) async throws {
        try await check(seed) { try await $0.runMonthsHastily() }
    }

    @Test(.serialized, arguments: TestTier.seeds("MONEY_SEEDS", short: "1,2", long: "1..200"))
    func statementsImportedThroughTheAPIAgreeWithTheModel(seed: UInt64) async throws {
        try await check(seed) { try await $0.runWithImports() }
    }

    /// In seeds 13 and 124, a gift is refunded after the erasure of a donor with whom its record was merged.
    @Test(.serialized, arguments: TestTier.seeds("MONEY_SEEDS", short: "1,2,13,124", long: "1..300"))
    func anUndoKeepsTheMoneyThatSomethingReliesOn(seed: UInt64) async throws {
        try await check(seed) { try await $0.runUndoingAfterYearEnd() }
    }

    private func check(_ seed: UInt64, _ work: @Sendable (Clerk) async throws -> Void) async throws {
        try await CharityScene.runWithRegister { scene in
            let clerk = try Clerk(scene, seed: seed)
            do { try await work(clerk) } catch { clerk.differences.append("\(error)") }
            if clerk.differences.isEmpty { return }
            let report = clerk.differences.map { "MONEY_SEEDS=\(seed): \($0)" } + clerk.log
            Issue.record("\(report.joined(separator: "\n"))")
        }
    }
}
