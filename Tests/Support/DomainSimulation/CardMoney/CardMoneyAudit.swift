import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox

/// The final checks of ``CardMoneyWorkload``.
///
/// Charged and returned amounts come from the gateway's records, and their destinations from the ledger's transfers.
/// The totals that payments and events keep are not trusted.
struct CardMoneyAudit: Sendable {
    let sandbox: SandboxWorld
    let users: [UserID]
    let events: [EventID]
    let staff: EventStaff
    let mix: CardMoneyMix
    /// False if other scenarios pay with cards of their own.
    let checksBlame: Bool

    enum Result: Sendable {
        /// The figures are for coverage.
        case passed([(name: String, count: Int)])
        case failed(String)
    }

    struct Violation: Error { let reason: String }

    /// A charge that the gateway has made for this cluster.
    struct Charge {
        let intent: SandboxIntent
        let disputes: [SandboxDispute]

        /// The amount returned to the card by refunds and chargebacks.
        var returned: Int64 { intent.refunded + disputes.reduce(0) { $0 + $1.amount - $1.returned } }
    }

    /// The state of the ledger and the gateway.
    struct Books {
        var charges: [Charge] = []
        var transactions: [SandboxTransaction] = []
        var payments: [Payment] = []
        /// Posted transfers, with the timestamp of the commit that posted them.
        var transfers: [Stored<Transfer>] = []
        var events: [Stored<Event>] = []

        /// Returns the sum of the accounts' balances, optionally as of a commit.
        func balance(of accounts: [LedgerAccount], at time: Timestamp? = nil) -> Int64 {
            sum(PaymentNode.currency, at: time, where: accounts.contains)
        }

        func balance(of platform: LedgerAccount.Platform, _ currency: Currency = PaymentNode.currency) -> Int64 {
            sum(currency, at: nil) { if case .platform(platform, _) = $0 { true } else { false } }
        }

        private func sum(_ currency: Currency, at time: Timestamp?, where isCounted: (LedgerAccount) -> Bool) -> Int64 {
            transfers.filter { $0.record.money.currency == currency && $0.version <= time ?? $0.version }.reduce(0) {
                let transfer = $1.record
                return $0 + (isCounted(transfer.credit) ? transfer.money.amount : 0)
                    - (isCounted(transfer.debit) ? transfer.money.amount : 0)
            }
        }
    }

    func run(_ node: PaymentNode) async throws -> Result {
        do {
            let report = try await node.reconciliation.run()
            let verification = try await Verification(node.database).run()
            if let breach = verification.breaches.first { return .failed("\(breach.rule): \(breach.detail)") }
            try require(verification.counts.holds == 0, "money is still held")
            let books = try await read(node)
            try checkCharges(books)
            try await checkTransactions(books, node)
            if let difference = report.differences.first {
                return .failed("reconciliation reports: \(difference.detail)")
            }
            try await checkPayers(books, node)
            if checksBlame { try await checkBlame(books, node) }
            let debts = try await checkDebts(books, node)
            let payouts = try await checkPayouts(books, node)
            let approvals = staff.approvals.withLockedValue { $0 }
            let partsAudit = PartsAudit(books: books, sandbox: sandbox, node: node, approvals: approvals)
            let parts = mix == .plain ? [] : try await partsAudit.run()
            let refunds = books.charges.flatMap { charge in sandbox.with { $0.refunds(of: charge.intent.id, at: 0) } }
            return .passed(
                parts + payouts + [
                    ("balance transactions", books.transactions.count), ("debts", debts),
                    ("unfunded refunds", refunds.count { $0.failure == "insufficient_funds" }),
                    ("converted transactions", books.transactions.count { $0.rate != nil }),
                    ("withheld refunds", books.transfers.count { $0.record.label == .withheld }),
                    ("reclaimed refunds", books.transfers.count { $0.record.label == .reclaimed }),
                ]
            )
        } catch let violation as Violation {
            return .failed(violation.reason)
        }
    }

    func require(_ holds: Bool, _ reason: @autoclosure () -> String) throws {
        if !holds { throw Violation(reason: reason()) }
    }

    private func read(_ node: PaymentNode) async throws -> Books {
        var books = Books()
        for user in users {
            books.payments += try await MoneyNode.everything { try await node.payments.history(of: user, $0) }.map(
                \.record
            )
        }
        books.transfers = try await MoneyNode.everything { try await LedgerBooks(node.registry.services).transfers($0) }
            .filter { $0.record.state == .posted }
        for event in events { books.events.append(try await node.events.event(event)) }
        books.charges = sandbox.charges(at: Int64(node.database.estimatedNow.milliseconds))
            .filter { $0.metadata["payment"] != nil && $0.metadata["ledger"] != GatewayActors.foreignLedger }
            .map { intent in Charge(intent: intent, disputes: sandbox.with { $0.disputes(of: intent.id, at: 0) }) }
        books.transactions = sandbox.with { $0.transactions }
        return books
    }

    /// A successful payment has exactly one charge, and a declined one has none.
    private func checkCharges(_ books: Books) throws {
        for payment in books.payments {
            try require(payment.status != .processing, "payment \(payment.id) is still processing")
            let intents = books.charges.map(\.intent).filter { $0.metadata["payment"] == payment.id.description }
            let expected = payment.status == .succeeded ? [payment.intent] : []
            try require(
                intents.map(\.id) == expected && intents.allSatisfy { $0.amount == payment.money.amount },
                "payment \(payment.id) has \(payment.status), and its charges are \(intents.map(\.id))"
            )
        }
        let succeeded = books.payments.count { $0.status == .succeeded }
        try require(books.charges.count == succeeded, "\(books.charges.count) charges for \(succeeded) payments")
        for charge in books.charges {
            try require(charge.disputes.allSatisfy { $0.status != .needsResponse }, "a dispute is still open")
        }
    }

    /// Each balance transaction is booked once: all have an entry, and their amounts add up to `gateway-clearing`.
    private func checkTransactions(_ books: Books, _ node: PaymentNode) async throws {
        // Charges, refunds and disputes count in the payment's currency; fees and payouts in the one that they settled in.
        var expected = [PaymentNode.currency.code: books.charges.reduce(0) { $0 + $1.intent.amount - $1.returned }]
        var foreign = Int64(0)
        var hasBegun = false
        for transaction in books.transactions {
            let intent: String? = sandbox.with { book in
                switch transaction.source {
                case .charge(let id): id
                case .refund(let id), .refundFailure(let id): book.refund(id, at: 0)?.intent
                case .dispute(let id): book.dispute(id, at: 0)?.intent.id
                case .payout, .payoutFailure, .fee, .adjustment, .topUp, .contribution, .minimumBalance, .reserve,
                    .advance:
                    nil
                }
            }
            let isForeign = intent == nil ? !hasBegun : !books.charges.contains { $0.intent.id == intent }
            hasBegun = hasBegun || !isForeign
            let outcome = try await node.reconciliation.entry(for: transaction.id)?.outcome
            try require(
                outcome == (isForeign ? .foreign : .booked),
                "\(isForeign ? "foreign" : "our") \(transaction.source) is \(outcome.map { "\($0)" } ?? "not reconciled")"
            )
            if isForeign {
                foreign += transaction.amount - transaction.fee
            } else {
                expected[transaction.currency, default: 0] += (intent == nil ? transaction.amount : 0) - transaction.fee
            }
        }
        if books.transactions.allSatisfy({ $0.rate == nil }) {
            let balance = sandbox.balance(PaymentNode.currency) - foreign
            let clearing = -books.balance(of: .gatewayClearing)
            try require(clearing == balance, "the gateway has \(balance), the ledger has \(clearing)")
        }
        for (code, amount) in expected.sorted(by: { $0.key < $1.key }) {
            let clearing = Currency(code).map { -books.balance(of: .gatewayClearing, $0) }
            try require(
                clearing == amount,
                "the gateway has moved \(amount) \(code), the ledger has \(clearing ?? 0)"
            )
        }
        try require(books.balance(of: .suspense) == 0, "\(books.balance(of: .suspense)) remain in the suspense account")
    }

    /// Between card and wallet, a payer gets back at most what they paid, and all that they are owed. An excess on the
    /// card must have been taken from the wallet, where ``checkDebts(_:_:)`` follows it.
    private func checkPayers(_ books: Books, _ node: PaymentNode) async throws {
        let paymentIDs = Set(books.payments.map(\.id.rawValue))
        var credited: [UInt64: Int64] = [:]
        for transfer in books.transfers.map(\.record) where [.refund, .dispute, .disputeWon].contains(transfer.kind) {
            let sign: Int64 =
                users.contains { .wallet($0) == transfer.credit }
                ? 1 : users.contains { .wallet($0) == transfer.debit } ? -1 : 0
            // The settlement of a debt belongs to no payment.
            guard sign != 0, ![.writeOff, .writeOffReversal, .repayment].contains(transfer.label) else { continue }
            var payment: UInt64? = transfer.reference
            if !paymentIDs.contains(transfer.reference) {
                let id = RefundID(transfer.reference)
                payment = try await node.refunds.refund(id, for: EventStaff.admin, isPrivileged: true).refund.payment?
                    .rawValue
            }
            if let payment { credited[payment, default: 0] += sign * transfer.money.amount }
        }
        let cancelled = try await reservationsOfCancelledEvents(books, node)
        for payment in books.payments {
            guard let charge = books.charges.first(where: { $0.intent.id == payment.intent }) else { continue }
            let paid = charge.intent.amount
            let wallet = credited[payment.id.rawValue] ?? 0
            let received = charge.returned + wallet
            let facts =
                "\(payment.purpose.kind) payment \(payment.id) of \(paid) has returned \(charge.returned) to the card and \(wallet) to the wallet"
            guard payment.purpose.kind != .topUp else {
                try require(received == 0, "the wallet does not bear what its card got back: \(facts)")
                continue
            }
            try require(received <= paid, "a payer is repaid twice: \(facts)")
            try require(wallet >= 0 || received == paid, "a payer is charged twice: \(facts)")
            try require(received >= min(paid, payment.refunded), "a refund of \(payment.refunded) is lost: \(facts)")
            for refund in sandbox.with({ $0.refunds(of: charge.intent.id, at: 0) })
            where refund.failure == "charge_for_pending_refund_disputed" {
                guard let id = refund.metadata["refund"].flatMap({ RefundID($0) }) else { continue }
                let own = try await node.refunds.refund(id, for: EventStaff.admin, isPrivileged: true).refund
                try require(own.target == .card, "a refund that a dispute overtook went to the wallet: \(facts)")
            }
            if cancelled.contains(payment.purpose.id) {
                let price = paid - (payment.giftPart?.amount ?? 0)
                try require(received >= price, "a buyer of a cancelled event is not repaid: \(facts)")
            }
        }
    }

    private func reservationsOfCancelledEvents(_ books: Books, _ node: PaymentNode) async throws -> Set<UInt64> {
        let events = books.events.map(\.record).filter { $0.status == .cancelled }.map(\.id)
        var ids: Set<UInt64> = []
        for user in users {
            let all = try await MoneyNode.everything { try await node.tickets.reservations.list(of: user, $0) }
            for reservation in all.map(\.reservation) where events.contains(reservation.event) {
                try require(
                    reservation.status != .paid,
                    "reservation \(reservation.id) of a cancelled event is still paid"
                )
                ids.insert(reservation.id.rawValue)
            }
        }
        return ids
    }

    /// Every overdraft is a listed debt, and the platform loses nothing but its write-offs.
    ///
    /// - Returns: The number of debts.
    private func checkDebts(_ books: Books, _ node: PaymentNode) async throws -> Int {
        let debts = try await MoneyNode.everything { try await node.debts.all($0) }
        let wallets: [(Debtor, [LedgerAccount])] = users.map { (.user($0), [.wallet($0)]) }
        for (debtor, accounts) in wallets + events.map({ (.event($0), [.cause($0), .eventSales($0)]) }) {
            let overdraft = max(0, -books.balance(of: accounts))
            let listed = debts.first { $0.debtor == debtor }?.money.amount ?? 0
            try require(listed == overdraft, "\(debtor) is overdrawn by \(overdraft), and has a debt of \(listed)")
        }
        let writtenOff = try await MoneyNode.everything { try await node.debts.settlements($0) }.reduce(0) {
            sum,
            item in
            sum + (item.kind == .writeOff ? item.money.amount : item.kind == .writeOffReversal ? -item.money.amount : 0)
        }
        let loss = -books.balance(of: .disputeLoss)
        try require(loss == writtenOff, "the platform has lost \(loss), and has written off \(writtenOff)")
        return debts.count
    }

    /// Only an admin ends an approved payout, and each was covered at the commit that approved it. If its event lacks
    /// the money later, ``checkDebts(_:_:)`` finds that as a debt.
    ///
    /// - Returns: The figures for coverage.
    private func checkPayouts(_ books: Books, _ node: PaymentNode) async throws -> [(name: String, count: Int)] {
        let approvals = staff.approvals.withLockedValue { $0 }
        var paid = 0
        var paidIntoDebt = 0
        var paidAfterCancellation = 0
        var uncoveredByDispute = 0
        for payout in try await MoneyNode.everything({ try await node.payouts.all($0) }) {
            try require(payout.status != .cancelled || payout.decider == nil, "approved payout \(payout.id) was voided")
            guard let event = books.events.first(where: { $0.record.id == payout.event }),
                let approval = approvals[payout.id]
            else { continue }
            let accounts: [LedgerAccount] = [.cause(payout.event), .eventSales(payout.event)]
            // Nothing changes an event after its cancellation, so its version is the time of that.
            func paysCancelledSales(at time: Timestamp) -> Bool {
                payout.purse == .sales && event.record.status == .cancelled && event.version < time
            }
            let left = books.balance(of: accounts, at: approval.version) - payout.money.amount
            try require(left >= 0, "payout \(payout.id) was approved although its event lacked \(-left)")
            try require(
                !paysCancelledSales(at: approval.version),
                "payout \(payout.id) of sales was approved after its event was cancelled"
            )
            let posted = books.transfers.filter { payout.transfers.contains($0.record.id) }
            let sent = posted.reduce(0) { $0 + $1.record.money.amount }
            try require(sent == (payout.status == .paid ? payout.money.amount : 0), "payout \(payout.id) sent \(sent)")
            guard let time = posted.first?.version else { continue }
            paid += 1
            if books.balance(of: accounts, at: time) < 0 { paidIntoDebt += 1 }
            if paysCancelledSales(at: time) { paidAfterCancellation += 1 }
            let wasUncovered = books.transfers.contains { taken in
                taken.record.kind == .dispute && accounts.contains(taken.record.debit)
                    && approval.version < taken.version && taken.version < time
                    && books.balance(of: accounts, at: taken.version) < payout.money.amount
            }
            if wasUncovered { uncoveredByDispute += 1 }
        }
        return [
            ("payouts paid", paid), ("payouts paid into a debt", paidIntoDebt),
            ("payouts paid after a cancellation", paidAfterCancellation),
            ("approved payouts that a dispute has uncovered", uncoveredByDispute),
        ]
    }
}
