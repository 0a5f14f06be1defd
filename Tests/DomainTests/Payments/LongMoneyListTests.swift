import Domain
import KVStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

/// Decisions and reports that depend on rows beyond the first page.
@Suite struct LongMoneyListTests {
    @Test func cancellingVoidsAnOpenPayoutThatHas200NewerOnes() async throws {
        let platform = TicketFixture()
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 100)
        _ = try await platform.pay(platform.reserve([(type, 2)], at: event, key: "r"), from: "tok_ok", key: "r")
        try await platform.bring(event, to: .closed)
        let oldest = try await platform.requestPayout(100, of: event, .sales, key: "oldest")
        for number in 0..<200 {
            try await platform.decide(platform.requestPayout(1, of: event, .sales, key: "\(number)"), .reject)
        }
        try await platform.bring(event, to: .cancelled)
        try await platform.runJobs()
        expect(try await platform.payout(oldest).isVoided)
    }

    @Test func aChargebackVoidsAnAssociatesOpenPayoutThatHas50NewerOnes() async throws {
        let platform = CardFixture()
        let associate = UserID(77)
        let usd = TestDomain.usd
        let balance = LedgerKeys.balance(of: .associate(associate), usd).bytes
        func request(_ amount: Int64, key: String) async throws -> IdempotentResult {
            try await platform.payouts.requestEarnings(
                Money(amount, usd),
                to: "A",
                once: TestDomain.key(key, associate)
            ) {
                RecordedResponse(status: 201, content: Array($0.id.description.utf8))
            }
        }
        _ = try await platform.services.database.transact { try $0.add(1_000, to: balance) }
        let oldest = try await request(900, key: "oldest")
        for number in 0..<50 { try await platform.decide(request(1, key: "\(number)"), .reject) }
        _ = try await platform.services.database.transact { txn in
            try txn.add(-500, to: balance)
            try await Payouts.voidUncovered(ofAssociate: associate, usd, in: txn)
        }
        expect(try await platform.payout(oldest).isVoided)
    }

    @Test(arguments: [1, 500, 501])
    func reconciliationReportsDifferencesAfter500PendingEntries(count: Int) async throws {
        let platform = CardFixture()
        for number in 0..<500 + count {
            let created = Instant(milliseconds: UInt64(1 + number))
            var entry = BalanceEntry(
                BalanceTransaction(id: "txn_\(number)", created: created, source: .payout(id: "po_1"), settled: nil)
            )
            if number >= 500 { entry.obstacle = "The gateway did not respond." }
            _ = try await platform.services.database.transact { try await $0.insert(entry) }
        }
        let report = try await Reconciliation(
            platform.services,
            payments: platform.payments,
            refunds: platform.refunds,
            disputes: platform.disputes
        ).report()
        expectEqual(report.differences.map(\.id), (500..<500 + min(count, 500)).map { "txn_\($0)" })
        expectEqual(report.hasMoreDifferences, count > 500)
    }
}
