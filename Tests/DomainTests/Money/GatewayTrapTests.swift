import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Known gateway pitfalls: early, duplicate and reordered results.
@Suite struct GatewayTrapTests {
    private let platform = TestDomain()

    /// Runs `callback` before it responds, like a callback that overtakes the response.
    private struct EarlyCallbackGateway: BuiltInGateway {
        let sources = "tok_ok"
        let callback: @Sendable () async throws -> Void

        func accepts(_ source: String) -> Bool { true }

        func charge(_ charge: Charge) async -> ChargeResult {
            try? await callback()
            return .succeeded
        }

        func status(of charge: Charge, age: Duration) async -> ChargeResult { .succeeded }
    }

    @Test func aSettlementBeforeTheResponseCountsOnce() async throws {
        let others = TestDomain(platform.model)
        let early = TestDomain(
            platform.model,
            gateway: EarlyCallbackGateway {
                others.model.advance(by: .seconds(2))
                let settled = try await others.topUps.reconcile().settled
                expectEqual(settled, 1)
            }
        )
        try await expectEqual(early.take(500, key: "a").status, 201)
        try await expectEqual(platform.available(), 500)
        try await expectEqual(platform.wallets.entries(of: TestDomain.donor, PageRequest()).items.count, 1)
        try await expectEqual(platform.breaches(), [])
    }

    /// Late and duplicate results find the top-up already settled.
    @Test(arguments: [
        [ChargeResult.succeeded, .succeeded, .declined(reason: "No."), .processing],
        [.declined(reason: "No."), .succeeded, .declined(reason: "Other."), .processing],
    ])
    func theFirstFinalStatusOfATopUpWins(words: [ChargeResult]) async throws {
        let id = TransferID(try await platform.take(500, from: "tok_late", key: "a").ids[0])
        let known = try await platform.topUps.look(at: id, of: TestDomain.donor)
        expectEqual(known.status, .processing)
        let topUps = platform.topUps
        for word in words {
            // Each caller has a stale copy in which the top-up is still processing.
            let settled = try await topUps.transactWithRetries { txn, entry in
                try await topUps.settle(known, word, as: entry, in: txn)
            }.value
            expectEqual(settled.status, words[0] == .succeeded ? .succeeded : .declined)
            expectEqual(settled.reason, words[0] == .succeeded ? nil : "No.")
        }
        try await expectEqual(platform.available(), words[0] == .succeeded ? 500 : 0)
        try await expectEqual(platform.breaches(), [])
    }

    /// A key identifies one attempt, and a declined attempt uses up nothing.
    @Test func aDeclinedTopUpCanBeRetriedWithANewKey() async throws {
        try await expectEqual(platform.take(500, from: "tok_declined", key: "a").refusal, "payment-declined")
        try await expectEqual(platform.take(500, key: "b").status, 201)
        expect(try await platform.take(500, from: "tok_declined", key: "a").isReplay)
        try await expectEqual(platform.available(), 500)
    }

    @Test func fiftyCopiesOfATopUpAreOneCharge() async throws {
        let concluded = try await withThrowingTaskGroup(of: IdempotentResult.self) { group in
            for _ in 0..<50 { group.addTask { try await platform.take(7, key: "a") } }
            return try await group.reduce(into: [IdempotentResult]()) { $0.append($1) }
        }
        expectEqual(Set(concluded.map(\.conclusion)).count, 1)
        expectEqual(concluded.filter { !$0.isReplay }.count, 1)
        try await expectEqual(platform.available(), 7)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func pendingMoneyCannotBeSpent() async throws {
        let cause = try await platform.cause()
        try await platform.take(500, from: "tok_late", key: "a")
        try await expectEqual(platform.give([(cause, 1)], key: "g").refusal, "insufficient-funds")
        platform.model.advance(by: .seconds(3))
        try await expectEqual(platform.topUps.reconcile().settled, 1)
        try await expectEqual(platform.give([(cause, 500)], key: "h").status, 201)
        try await expectEqual(platform.breaches(), [])
    }
}
