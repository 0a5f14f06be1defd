import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// One user cannot exhaust the capacity of a shared clearing account; see ``TopUpLimits``.
@Suite struct TopUpLimitTests {
    /// Three unsettled top-ups, or 300 minor units in them.
    private static let few = TopUpLimits(unsettledCount: 3, unsettledAmount: 300, total: 1_000)

    private let platform = TestDomain(limits: few)
    private let greatest = Money.greatestAmount

    /// Another user of the same clearing account.
    private static let neighbour: UserID = {
        let home = Home(of: TestDomain.donor)
        let ids = (1_000...UInt64.max).lazy.map { UserID($0) }
        return ids.first { Home(of: $0) == home } ?? TestDomain.donor
    }()

    private func settle() async throws {
        platform.model.advance(by: .seconds(3))
        _ = try await platform.topUps.reconcile()
    }

    @Test func theUnsettledLimitAffectsOnlyOneUser() async throws {
        let platform = TestDomain()
        for number in 0..<10 {
            try await expectEqual(platform.take(greatest, from: "tok_late", key: "\(number)").status, 202)
        }
        let before = try await platform.services.database.snapshot()
        let refused = try await platform.take(1, from: "tok_late", key: "more")
        expectEqual(refused.refusal, "too-many-unsettled")
        // Only the request is recorded, so that a retry gets the same response.
        let changed = platform.model.contents.filter { $0.entry.version > before.timestamp }
        expectEqual(changed.map(\.key), [TestDomain.key("more", route: "POST /v1/wallet/top-ups").place.bytes])
        expect(try await platform.take(1, from: "tok_late", key: "more").isReplay)
        try await expectEqual(platform.take(greatest, by: Self.neighbour, key: "a").status, 201)
        try await expectEqual(platform.available(Self.neighbour), greatest)
        platform.model.advance(by: .seconds(3))
        try await expectEqual(platform.topUps.reconcile().settled, 10)
        try await expectEqual(platform.take(1, key: "later").status, 201)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func smallTopUpsCountByTheirNumber() async throws {
        for key in ["a", "b", "c"] { try await expectEqual(platform.take(1, from: "tok_late", key: key).status, 202) }
        for (source, currency) in [("tok_ok", TestDomain.usd), ("tok_late", TestDomain.jpy)] {
            let refused = try await platform.take(1, currency, from: source, key: "\(source) more")
            expectEqual(refused.refusal, "too-many-unsettled")
        }
        try await settle()
        try await expectEqual(platform.take(1, key: "e").status, 201)
        try await expectEqual(platform.available(), 4)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func largeTopUpsCountByTheirAmount() async throws {
        try await expectEqual(platform.take(250, from: "tok_late", key: "a").status, 202)
        try await expectEqual(platform.take(1, from: "tok_late", key: "b").refusal, "too-many-unsettled")
        try await settle()
        try await expectEqual(platform.take(300, from: "tok_late", key: "c").status, 202)
    }

    @Test func settledAndDeclinedTopUpsFreeTheirCapacity() async throws {
        for number in 0..<10 {
            try await expectEqual(platform.take(90, key: "\(number)").status, 201)
            let declined = try await platform.take(90, from: "tok_declined", key: "no \(number)")
            expectEqual(declined.refusal, "payment-declined")
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func concurrentTopUpsRespectTheLimit() async throws {
        let statuses = try await withThrowingTaskGroup(of: Int?.self) { group in
            for number in 0..<20 {
                group.addTask { try await platform.take(5, from: "tok_late", key: "\(number)").status }
            }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        expectEqual(statuses.compactMap { $0 }, [202, 202, 202])
        try await expectEqual(platform.breaches(), [])
    }

    /// Money that has settled fills the clearing account as well.
    @Test func theTotalLimitAffectsOnlyOneUser() async throws {
        for key in ["a", "b", "c", "d"] { try await expectEqual(platform.take(250, key: key).status, 201) }
        try await expectEqual(platform.take(1, key: "e").refusal, "balance-limit")
        try await expectEqual(platform.take(300, by: Self.neighbour, key: "a").status, 201)
        try await expectEqual(platform.available(), 1_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func topUpsFromLevel1AreNotCounted() async throws {
        try await FrozenRows("unsettled-top-ups").migrate(in: platform.model, platform.services)
        try await expectEqual(platform.wallets.balances(of: TestDomain.donor).map(\.incoming), [20])
        try await expectEqual(platform.breaches(), [])
        for key in ["e", "f", "g"] { try await expectEqual(platform.take(5, from: "tok_late", key: key).status, 202) }
        try await expectEqual(platform.take(5, key: "h").refusal, "too-many-unsettled")
        try await settle()
        for key in ["i", "j", "k"] { try await expectEqual(platform.take(5, from: "tok_late", key: key).status, 202) }
        try await expectEqual(platform.take(5, key: "l").refusal, "too-many-unsettled")
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aWrongTopUpCounterIsFound() async throws {
        try await platform.take(5, from: "tok_late", key: "a")
        platform.model.damage(WalletKeys.unsettled(TestDomain.donor).bytes, .counter(99))
        platform.model.damage(WalletKeys.takenIn(TestDomain.donor).bytes, nil)
        let report = try await Verification(platform.services.database).run()
        expectEqual(report.breaches.map(\.rule), ["top-up-counters", "top-up-counters"])
    }
}
