import DomainCore
import DomainLedger
import KVStore

/// The commit that applies a gateway report to a payment. It writes all consequences atomically, or only a late fee if
/// the payment has already ended.
struct Settlement {
    private let known: Payment
    private let report: ChargeReport
    private let purpose: any PaymentPurpose
    private let change: Change
    /// Empty unless the report is a success. The first id is for the fee's transfer. The others are for a payment that
    /// arrives too late: its transfer to `suspense`, its refund, and the refund's transfer.
    private let ids: [UInt64]
    private let now: Instant
    /// Whether to notify the payer of a decline. False if the response to their request reports it.
    private let isNotified: Bool

    /// The purpose's writes.
    private enum Change {
        case none
        case succeeded(@Sendable (Transaction) async throws -> MoneyUse)
        case declined(@Sendable (Transaction) async throws -> Void)
    }

    /// Prepares the commit. Call this just before each attempt.
    init(
        _ known: Payment,
        _ report: ChargeReport,
        purpose: any PaymentPurpose,
        isNotified: Bool,
        _ services: Services
    ) async throws {
        self.known = known
        self.report = report
        self.purpose = purpose
        self.isNotified = isNotified
        now = services.now
        switch report.state {
        case .succeeded:
            var paid = known
            paid.gatewayMethod = report.method
            // The gateway's clock has whole seconds, and may differ from ours.
            if let time = report.charged { paid.charged = max(known.begun, min(time, now)) }
            change = known.status == .processing ? .succeeded(try await purpose.succeeded(paid)) : .none
            let minted = try await services.ids.mint(at: Array(repeating: Home(namedBy: known.id), count: 4))
            ids = [services.colocating(minted[0], with: known.slice)] + minted.dropFirst()
        case .declined:
            change = known.status == .processing ? .declined(try await purpose.declined(known)) : .none
            ids = []
        case .action, .wait, .unknown:
            change = .none
            ids = []
        }
    }

    /// Performs the writes and returns the resulting payment.
    ///
    /// - Parameter old: The payment as read in `txn`.
    func write(over old: Payment, in txn: Transaction) async throws -> Payment {
        var payment = old
        var stored = old
        func save() async throws {
            try await txn.save(payment, replacing: stored)
            stored = payment
        }
        guard payment.adoptSession(of: report) else { return payment }
        if report.assumesOneConfirmation, payment.confirmation?.number != 1 { return payment }
        guard payment.intent == report.intent else { return payment }
        switch report.state {
        case .unknown: return payment
        case .wait:
            guard let turn = report.turn, payment.awaitsCheckout else { return payment }
            payment.checkout?.turn = turn
            try postponeFirstPoll(of: &payment, in: txn)
        case .action(let url):
            guard payment.status == .processing, payment.nextAction != url else { return payment }
            payment.nextAction = url
            payment.actionSince = payment.actionSince ?? now
            try postponeFirstPoll(of: &payment, in: txn)
        case .succeeded(let fee):
            let didEnd = payment.end(by: .succeed)
            guard didEnd || payment.fee == nil && fee != nil && payment.status == .succeeded else { return payment }
            if didEnd { payment.gatewayMethod = report.method }
            // Save first, because the purpose reads the card that the session has saved.
            if didEnd, payment.checkout != nil { try await save() }
            if didEnd, case .succeeded(let write) = change, try await write(txn) == .tooLate {
                try await refundLatePayment(&payment, in: txn)
            }
            try await CardTesting.paymentEnded(&payment, wasCardRefused: false, at: now, in: txn)
            try await passOn(fee, of: &payment, in: txn)
            if let fee { try book(fee, of: &payment, in: txn) }
            if didEnd { try end(payment, in: txn) }
        case .declined(let reason):
            guard payment.end(by: .decline) else { return payment }
            payment.reason = String(reason.prefix(500))
            payment.cause = report.cause
            // Save first, because the purpose reads the cause of the decline.
            try await save()
            if case .declined(let write) = change { try await write(txn) }
            let wasCardRefused = report.cause?.isAboutCard == true
            try await CardTesting.paymentEnded(&payment, wasCardRefused: wasCardRefused, at: now, in: txn)
            // No card was declined if the payer left the gateway's page, or never reached it.
            if isNotified, !payment.isUnattended, payment.checkout == nil {
                try txn.schedule(PaymentDeclined(payment), at: Home(of: payment.payer), due: now)
            }
            try end(payment, in: txn)
        }
        try await save()
        return payment
    }

    /// Postpones the payment's first job if it is not due yet. Most payments then end before the job is due, which
    /// saves the job's two commits.
    private func postponeFirstPoll(of payment: inout Payment, in txn: Transaction) throws(TransactionError) {
        guard let due = report.firstPoll, now < payment.firstPoll, payment.firstPoll < due else { return }
        txn.cancel(PaymentJob(payment), at: payment.home, due: payment.firstPoll)
        payment.firstPoll = due
        try txn.schedule(PaymentJob(payment), at: payment.home, due: due)
    }

    /// Releases the payer's unsettled amount, and cancels the polls that a payment no longer needs once it has ended.
    private func end(_ payment: Payment, in txn: Transaction) throws(TransactionError) {
        if let weight = payment.unsettledWeight { try txn.add(-weight, to: WalletKeys.unsettled(payment.payer).bytes) }
        if let due = payment.checkout?.lastPoll { txn.cancel(PaymentJob(payment, poll: 0), at: payment.home, due: due) }
        guard !payment.isOpen else { return }
        txn.cancel(PaymentJob(payment), at: payment.home, due: payment.firstPoll)
    }

    /// Records the recipients' shares, and the fee if it is known. A payment that came too late has no recipients.
    private func passOn(_ fee: Int64?, of payment: inout Payment, in txn: Transaction) async throws {
        guard var shares = payment.fees?.shares else { return }
        if shares.isEmpty { shares = try await purpose.eventCredits(of: payment, in: txn).map { .init($0) } }
        try await payment.updateFees(in: txn) { fees in
            fees.shares = shares
            if let fee { fees.setChargeFee(fee, of: known.money) }
        }
    }

    private func book(_ fee: Int64, of payment: inout Payment, in txn: Transaction) throws(TransactionError) {
        payment.fee = fee
        guard fee > 0 else { return }
        let home = payment.home
        let transfer = Transfer(
            id: TransferID(ids[0]),
            from: .platform(.gatewayFees, home),
            to: .platform(.gatewayClearing, home),
            Money(fee, payment.money.currency),
            .gatewayFee,
            reference: payment.id.rawValue
        )
        try Ledger.post(transfer, in: txn)
    }

    /// Refunds a payment whose purchase was no longer available when the money arrived. The money is held in `suspense`
    /// until the gateway decides.
    private func refundLatePayment(_ payment: inout Payment, in txn: Transaction) async throws(TransactionError) {
        payment.refunded = payment.money.amount
        let home = Home(namedBy: payment.id)
        let clearing = LedgerAccount.platform(.gatewayClearing, home)
        let suspense = LedgerAccount.platform(.suspense, home)
        let arrival = Transfer(
            id: TransferID(ids[1]),
            from: clearing,
            to: suspense,
            payment.money,
            .unmatched,
            reference: payment.id.rawValue
        )
        try Ledger.post(arrival, in: txn)
        let refund = Refund(ofLate: payment, id: RefundID(ids[2]), transfer: TransferID(ids[3]), begun: now)
        var departure = Transfer(
            id: TransferID(ids[3]),
            from: suspense,
            to: clearing,
            payment.money,
            .refund,
            reference: refund.id.rawValue
        )
        departure.giver = payment.payer
        try Ledger.hold(departure, since: now, in: txn)
        try await Refunds.write(refund, in: txn)
    }
}
