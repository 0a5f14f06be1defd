import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

/// Actions of banks, the gateway's dashboard and administrators on paid donations and tickets.
protocol BooksFixture: DomainFixture {
    var payments: Payments { get }
    var refunds: Refunds { get }
    var disputes: Disputes { get }
    var world: SandboxWorld { get }
}

extension BooksFixture {
    static var admin: UserID { UserID(1) }

    var payouts: Payouts { Payouts(services, organizers: refunds.organizers) }
    var debts: Debts { Debts(services) }

    /// The donor's newest payment.
    func lastPayment() async throws -> Payment {
        try require(try await payments.history(of: TestDomain.donor, PageRequest()).items.first).record
    }

    // MARK: At the gateway

    /// Refunds the newest payment in the dashboard, without a callback.
    func refundInDashboard(_ amount: Int64? = nil) async throws -> String {
        let intent = try require(try await lastPayment().intent)
        return try require(world.refundInDashboard(intent, amount: amount))
    }

    /// Disputes the newest payment, without a callback.
    func dispute(_ amount: Int64? = nil) async throws -> String {
        let intent = try require(try await lastPayment().intent)
        return try require(world.dispute(intent, amount: amount))
    }

    /// Delivers a callback about a refund or a dispute twice, and runs the jobs that follow.
    func hear(_ id: String) async throws {
        for _ in 0..<2 {
            if id.hasPrefix("re") {
                try await refunds.heard(ofRefund: id)
            } else {
                try await disputes.heard(ofDispute: id)
            }
        }
        try await runJobs()
    }

    /// Disputes the newest payment, and delivers the callback.
    @discardableResult
    func chargeBack(_ amount: Int64? = nil) async throws -> String {
        let id = try await dispute(amount)
        try await hear(id)
        return id
    }

    /// The newest payment's refunds at the gateway, oldest first.
    func gatewayRefunds() async throws -> [GatewayRefund] {
        let intent = try require(try await lastPayment().intent)
        return try await require(payments.gateway).refunds(ofIntent: intent, timeout: .seconds(1)).get()
    }

    // MARK: Balances

    /// The donor's balance; negative for a debt.
    func wallet(_ currency: Currency = TestDomain.usd) async throws -> Int64 {
        let balance = try await Wallets(services).balances(of: TestDomain.donor).first {
            $0.available.currency == currency
        }
        return balance.map { $0.available.amount - $0.debt } ?? 0
    }

    func balance(of event: EventID) async throws -> Refunds.Balance {
        try await refunds.balance(of: event, for: Self.admin, isPrivileged: true)
    }

    /// The sum of an event's funds; negative for a debt.
    func funds(of event: EventID) async throws -> Int64 {
        let balance = try await balance(of: event)
        return [balance.gifts, balance.sales].reduce(0) { $0 + $1.available - $1.overdrawn }
    }

    func balance(of account: LedgerAccount.Platform, _ currency: Currency = TestDomain.usd) async throws -> Int64 {
        try await LedgerBooks(services).balances().balances.first {
            $0.account == account && $0.money.currency == currency
        }?
        .money.amount ?? 0
    }

    func listedDebts() async throws -> [Debtor: Int64] {
        Dictionary(uniqueKeysWithValues: try await debts.all(PageRequest()).items.map { ($0.debtor, $0.money.amount) })
    }

    @discardableResult
    func settle(
        _ debtor: Debtor,
        _ kind: DebtSettlement.Kind = .writeOff,
        amount: Int64? = nil,
        key: String
    ) async throws -> IdempotentResult {
        let order = DebtSettlement.Order(
            kind,
            currency: TestDomain.usd,
            amount: amount,
            reason: "Gone",
            by: Self.admin
        )
        return try await debts.settle(debtor, order, once: TestDomain.key(key, Self.admin)) {
            RecordedResponse(status: 201, content: Array(String($0.money.amount).utf8))
        }
    }

    // MARK: Payouts

    func requestPayout(
        _ amount: Int64,
        of event: EventID,
        _ fund: Fund = .gifts,
        key: String
    ) async throws -> IdempotentResult {
        let order = PayoutOrder(from: fund, of: event, amount, to: "DE02 1203", by: TestDomain.organizer)
        return try await payouts.request(order, once: TestDomain.key(key, TestDomain.organizer)) {
            RecordedResponse(status: 201, content: Array($0.id.description.utf8))
        }
    }

    /// Returns the payout's new status, or the code of the refusal.
    @discardableResult
    func decide(_ requested: IdempotentResult, _ step: Payout.Step, overrides: Bool = false) async throws -> String {
        var decision = Payouts.Decision(step, by: Self.admin, isPrivileged: true)
        decision.overrides = overrides
        let id = PayoutID(try require(requested.ids.first))
        do { return try await payouts.decide(id, decision).status.name } catch let error as DomainError {
            return error.code
        }
    }

    func payout(_ requested: IdempotentResult) async throws -> Payout {
        try await payouts.payout(PayoutID(try require(requested.ids.first)), for: Self.admin, isPrivileged: true)
    }

    func payOut(_ amount: Int64, of event: EventID, _ fund: Fund = .gifts) async throws {
        let requested = try await requestPayout(amount, of: event, fund, key: "paid-\(event)-\(fund)")
        try await expectEqual(decide(requested, .approve), "approved")
        try await expectEqual(decide(requested, .pay), "paid")
    }
}
