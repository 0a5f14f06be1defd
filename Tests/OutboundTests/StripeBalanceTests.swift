import Domain
import FoundationEssentials
import PaymentSandbox
import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

@Suite(.timeLimit(.minutes(2))) struct StripeBalanceTests {
    private static let timeout = SandboxServer.timeout

    @Test func onlyAReconciledAutomaticPayoutListsItsTransactions() async throws {
        try await SandboxServer.run { server in
            let gateway = server.gateway
            _ = try await server.charge(Money(10_000, "USD"))
            try await server.post("/dashboard/payout", "currency=usd&amount=100")
            for _ in 0..<100 { try await server.post("/dashboard/fee", "currency=usd&amount=1") }
            try await server.post("/dashboard/automatic-payout", "currency=usd&state=in_progress")
            let all = try await server.transactions().all
            let ids = all.compactMap { if case .payout(let id) = $0.source { id } else { nil } }
            let manual = try require(ids.first)
            let automatic = try require(ids.last)
            _ = try await server.charge(Money(5_000, "USD"))

            try await expectEqual(gateway.fetchPayout(manual, timeout: Self.timeout).get().listing, .unavailable)
            await expectThrows(GatewayError.self) {
                try await gateway.transactions(inPayout: manual, after: nil, timeout: Self.timeout).get()
            }
            try await expectEqual(gateway.fetchPayout(automatic, timeout: Self.timeout).get().listing, .inProgress)
            try await server.post("/dashboard/reconcile-payout", "payout=\(automatic)")
            try await expectEqual(gateway.fetchPayout(automatic, timeout: Self.timeout).get().listing, .available)

            let newer = try await gateway.transactions(inPayout: automatic, after: nil, timeout: Self.timeout).get()
            let older = try await gateway.transactions(inPayout: automatic, after: newer.cursor, timeout: Self.timeout)
                .get()
            expect(newer.hasMore)
            expect(!older.hasMore)
            expectEqual(older.transactions + newer.transactions, all)
        }
    }

    @Test func eachTransactionNamesItsSourceAndItsPayment() async throws {
        try await SandboxServer.run { server in
            let intent = try await server.charge(Money(10_000, "USD")).id
            var order = CardRefund(refund: RefundID(9), intent: intent, money: Money(1_000, "USD"))
            order.ledger = "L1"
            let own = try await server.gateway.createRefund(order, isRepeated: false, timeout: Self.timeout).get()
            try await server.post("/dashboard/refund", "intent=\(intent)&amount=3000")
            try await server.post("/dashboard/fail-refund", "refund=\(own.id ?? "")")
            try await server.post("/dashboard/dispute", "intent=\(intent)&amount=10000")
            let id = try await server.gateway.disputes(ofIntent: intent, timeout: Self.timeout).get()[0].id
            try await server.post("/dashboard/close-dispute", "dispute=\(id)&outcome=lost&amount=3000")
            _ = try await server.charge(Money(5_000, "USD"))
            try await server.post("/dashboard/fee", "currency=usd&amount=7")
            try await server.post("/dashboard/payout", "currency=usd&amount=100")

            let refunds = try await server.gateway.refunds(ofIntent: intent, timeout: Self.timeout).get()
            expectEqual(refunds.map(\.refund), [RefundID(9), nil])
            expectEqual(refunds.map(\.ledger), ["L1", nil])
            try requireComparison(refunds.map(\.money?.amount), ==, [1_000, 3_000])
            expectEqual(refunds[0].failureCode, "expired_or_canceled_card")
            let dispute = try await server.gateway.fetchDispute(id, timeout: Self.timeout).get()
            expect(dispute.isLost)
            expectEqual(dispute.movements.map(\.amount), [-10_000, 3_000])
            expectEqual(dispute.ledger, "L1")

            let all = try await server.transactions().all
            let sources: [BalanceTransaction.Source] = [
                .charge, .refund(refunds[0]), .refund(refunds[1]), .refundFailure(refunds[0]), .dispute(dispute),
                .dispute(dispute), .charge, .fee,
            ]
            expectEqual(all.dropLast().map(\.source), sources)
            expectEqual(all.prefix(2).map(\.charge), ["ch_\(intent)", nil])
            if case .payout = all.last?.source {} else { Issue.record("the last transaction is not a payout") }
            expectEqual(all.map(\.money?.amount), [10_000, -1_000, -3_000, 1_000, -10_000, 3_000, 5_000, nil, nil])
            expectAll(all.prefix(6)) { $0.intent == intent && $0.payment == PaymentID(7) && $0.ledger == "L1" }
            let balance = try await server.gateway.account(timeout: Self.timeout).get().balances
            expectEqual(balance, [Money(all.reduce(0) { $0 + ($1.settled?.net ?? 0) }, "USD")])
        }
    }

    @Test(arguments: [("outcome=won", 10_000), ("outcome=lost&amount=3000", 3_000)] as [(String, Int64)])
    func aConvertedDisputeIsInThePaymentsCurrency(outcome: String, returned: Int64) async throws {
        try await SandboxServer.run { server in
            try await server.post("/dashboard/convert", "currency=eur&to=usd&rate=1.17")
            let intent = try await server.charge(Money(10_000, "EUR"))
            expectNil(intent.fee)
            expectEqual(intent.settled?.amount, 11_700)
            expectEqual(intent.settled?.fee, 117)
            try await server.post("/dashboard/dispute", "intent=\(intent.id)")
            try await server.post("/dashboard/convert", "currency=eur&to=usd&rate=1.25")
            let id = try await server.gateway.disputes(ofIntent: intent.id, timeout: Self.timeout).get()[0].id
            try await server.post("/dashboard/close-dispute", "dispute=\(id)&\(outcome)")
            let movements = try await server.gateway.fetchDispute(id, timeout: Self.timeout).get().movements
            expectEqual(movements.map(\.amount), [-10_000, returned])
            expectEqual(movements.map(\.fee), [0, 0])
            expectEqual(movements[0].settled?.amount, -11_700)
            expectEqual(movements[0].settled?.fee, 1_500)
            try await expectEqual(
                server.transactions().all.map(\.money),
                [10_000, -10_000, returned].map { Money($0, "EUR") }
            )
        }
    }

    @Test func pendingFundsCountAndAFailedPayoutHasItsReason() async throws {
        try await SandboxServer.run { server in
            try await server.post("/dashboard/delays", "pending=3600")
            try await server.post("/dashboard/other-income", "currency=usd&amount=10000")
            try await expectEqual(server.gateway.account(timeout: Self.timeout).get().balances, [Money(9_900, "USD")])
            try await server.post("/dashboard/instant-payout", "currency=usd")
            let sources = try await server.transactions().all.map(\.source)
            expectEqual(sources.dropLast(), [.charge, .other(type: "advance_funding"), .other(type: "advance")])
            for case .payout(let id) in sources { try await server.post("/dashboard/fail-payout", "payout=\(id)") }
            let page = try await server.gateway.transactions(inPayout: nil, after: nil, timeout: Self.timeout).get()
            expectEqual(
                page.transactions.compactMap(\.payoutFailure),
                ["The bank account has been closed. (account_closed)"]
            )
        }
    }

    @Test(arguments: [("payments", true), ("risk_reserved", false), ("issuing", false)])
    func aSeparateBalanceDoesNotCount(balance: String, counts: Bool) throws {
        let json = """
            {"id": "txn_1", "amount": 500, "fee": 0, "currency": "usd", "type": "reserve_hold", \
            "balance_type": "\(balance)"}
            """
        let found = try JSONDecoder().decode(StripeBalanceTransaction.self, from: Data(json.utf8)).transaction
        expectEqual(found.settled != nil, counts)
    }

    @Test func aPreventedDisputeIsFinalAndMovesWhatItsTransactionsSay() throws {
        let withdrawal = #"{"id": "txn_1", "amount": -500, "fee": 0, "currency": "usd"}"#
        for (transactions, moved) in [("", []), (withdrawal, [-500])] as [(String, [Int64])] {
            let json = """
                {"id": "du_1", "amount": 500, "currency": "usd", "status": "prevented", \
                "balance_transactions": [\(transactions)]}
                """
            let found = try JSONDecoder().decode(StripeDispute.self, from: Data(json.utf8)).dispute
            expect(found.isLost)
            expectEqual(found.movements.map(\.amount), moved)
        }
    }

    @Test func aLongHistoryIsReadOldestFirst() async throws {
        try await SandboxServer.run { server in
            _ = try await server.journal.read { book, now in
                (1...250).map { book.perform(.adjust(currency: "usd", amount: $0), at: now - 600_000) }
            }
            let first = try await server.transactions()
            expectEqual(first.all.map(\.settled?.amount), Array(1...250))
            try await server.post("/dashboard/fee", "currency=usd&amount=7")
            try await expectEqual(server.transactions(after: first.cursor).all.last?.settled?.amount, -7)
        }
    }

    @Test(arguments: 0...11, [1, 3, 100]) func aTransactionThatIsListedLateIsNotSkipped(old: Int, pageSize: Int) {
        func transaction(_ id: String, second: Int) -> BalanceTransaction {
            BalanceTransaction(
                id: id,
                created: Instant(milliseconds: UInt64(second) * 1_000),
                source: .fee,
                settled: nil
            )
        }
        var list =
            (0..<old).map { transaction("old\($0)", second: $0) }
            + (0..<4).map { transaction("new\($0)", second: 990 + $0) }
        var stored: String?
        func pass(at second: UInt64) -> [String] {
            var ids: [String] = []
            while true {
                let cursor = BalanceCursor(stored)
                var rest = list[...]
                var isNewer = false
                switch cursor.query {
                case .newest: break
                case .olderThan(let id): rest = list.prefix { $0.id != id }
                case .newerThan(let id):
                    rest = list.drop { $0.id != id }.dropFirst()
                    isNewer = true
                }
                let listed = isNewer ? rest.prefix(pageSize) : rest.suffix(pageSize)
                let page = cursor.page(
                    listed.reversed(),
                    hasMore: rest.count > pageSize,
                    now: Instant(milliseconds: second * 1_000)
                )
                ids += page.transactions.map(\.id)
                stored = page.cursor
                if !page.hasMore { return ids }
            }
        }
        expectEqual(pass(at: 1_000), list.map(\.id))
        list.insert(transaction("late", second: 989), at: old)
        expectEqual(pass(at: 2_000), ["late", "new0", "new1", "new2", "new3"])
        expectEqual(pass(at: 2_001), [])
    }
}
