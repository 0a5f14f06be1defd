public import DomainAccounts
public import DomainCore
import DomainEvents
import DomainLedger
public import KVStore

/// Issues refunds, and books the refunds that the gateway reports. ``Refund`` shows the states.
///
/// The calling capability adds its own writes to the refund's first commit:
///
///     try await refunds.give(order, once: key) { refund, txn in
///         // Checks that the amount is refundable and records the refund. A `DomainError` refuses the request.
///     } answer: { refund, txn in
///         // Builds the response. It sees the writes of the same commit.
///     }
///
/// The first commit deducts the money from the events, which completes a refund to a wallet. A refund to a card goes
/// on:
///
///     commit 1   the refund is processing; its transfers are held; a `RefundJob` is scheduled
///     gateway    makes the refund, once however often it is requested
///     commit 2   the transfers are posted; the refund has succeeded; the request is concluded
///
/// The request waits a few seconds for the gateway's decision, and then ``RefundJob`` takes over. If the card cannot
/// take the money, it is owed to the payer (``RefundLiabilities``), and does not go back to the events.
///
/// ``Withdrawal`` finds the money in the events' accounts before commit 1. An event that lacks the money refuses the
/// refund, unless the payer has a right to it (``RefundOrder/isOwed``) or only the event's fees are missing. In those
/// two cases, the event goes into debt. A voluntary refund to a card is also refused if it needs money that
/// `flaggedMoney(of:)` holds back.
///
/// A refund that staff make in the gateway's dashboard is an ``ExternalRefund``. A callback or ``Reconciliation`` books
/// it afterwards.
public struct Refunds: Sendable {
    /// The attempts to commit the gateway's decision. This does not limit the requests to the gateway.
    package static let maxAttempts = 3
    /// The minimum delay before a job first polls a new refund.
    private static let minPollDelay = Duration.seconds(5)

    package let services: Services
    @Boxed package var payments: Payments
    package let organizers: any Organizers

    public init(_ services: Services, payments: Payments, organizers: any Organizers) {
        self.services = services
        _payments = Boxed(wrappedValue: payments)
        self.organizers = organizers
    }

    /// Issues a refund, once per request key. The caller must check that the user may request it.
    ///
    /// - Parameters:
    ///   - claim: The capability's writes for the first commit.
    ///   - answer: Builds the response for a refund that has succeeded or is still processing. An earlier attempt of
    ///     the request may have begun it.
    /// - Returns: The outcome. Refusals: `insufficient-funds`, `refund-too-large`, `not-paid`, `disputed`, and those
    ///   from `claim`.
    public func give(
        _ order: RefundOrder,
        once key: RequestKey,
        claim: (Refund, Transaction) async throws -> Void,
        answer: (Refund, Transaction) async throws -> RecordedResponse
    ) async throws -> IdempotentResult {
        var withdrawal = try await Withdrawal(for: order, services)
        let once = IdempotentRequest(database: services.database, key: key)
        let id = try await newID(of: order)
        let runResult = try await once.run(.init(.refund, id)) { txn in
            let refund = try await begin(order, id, withdrawal, claim: claim, in: txn)
            if key.caller != order.payer { try await txn.recordAction(of: key.caller, on: order.shares.map(\.event)) }
            try await recordActivity(of: order, id, by: key.caller, in: txn)
            for part in order.further { try await recordActivity(of: part.order, part.id, by: key.caller, in: txn) }
            guard refund.status == .succeeded else { return .begun }
            return .concluded(.answered(try await answer(refund, txn)))
        } explaining: { reason, _ in
            guard reason == .boundReached else { return nil }
            // A concurrent transaction withdrew money from the account.
            withdrawal = try await Withdrawal(for: order, services)
            return withdrawal == nil ? .refundUnfunded : nil
        }
        if case .begun = runResult.progress, !runResult.isReplay { try await sendFurtherRefunds(of: order) }
        return try await finish(runResult, once, answer: answer)
    }

    /// Sends the ``RefundOrder/further`` refunds to the gateway. If this is interrupted, their jobs complete them.
    private func sendFurtherRefunds(of order: RefundOrder) async throws {
        for part in order.further {
            guard let refund = try await begun(part.id), refund.status == .processing else { continue }
            let report = await submit(refund, isRepeated: false, timeout: payments.answerTime)
            _ = try await settle(refund, report) { _, _ in }
        }
    }

    /// Returns the outcome of a request after its first commit, sending the refund to the gateway if necessary.
    func finish(
        _ runResult: IdempotentRequest.RunResult,
        _ once: IdempotentRequest,
        answer: (Refund, Transaction) async throws -> RecordedResponse
    ) async throws -> IdempotentResult {
        switch runResult.progress {
        case .concluded(let conclusion):
            return IdempotentResult(conclusion, isReplay: runResult.isReplay, at: runResult.at)
        case .begun:
            guard let id: RefundID = runResult.subject?.id(of: .refund), let refund = try await begun(id) else {
                throw TransactionError.unreadable("a refund was begun and has no record")
            }
            let report = await submit(refund, isRepeated: runResult.isReplay, timeout: payments.answerTime)
            let committed = try await settle(refund, report) { refund, txn in
                try await once.conclude(.answered(answer(refund, txn)), in: txn)
            }
            let (conclusion, since) = committed.value
            return IdempotentResult(conclusion, isReplay: since != nil, at: since ?? committed.timestamp)
        }
    }

    /// Prepares a refund that is not tied to a request, for the caller to commit.
    ///
    /// - Parameter claim: The capability's writes for that commit.
    /// - Returns: The writes. For a card refund they include the job that completes it.
    /// - Throws: ``DomainError`` `insufficient-funds`, or ``TransactionError``.
    package func give(
        _ order: RefundOrder,
        claim: @escaping @Sendable (Refund, Transaction) async throws -> Void
    ) async throws -> JobChanges {
        guard let withdrawal = try await Withdrawal(for: order, services)
        else {
            throw DomainError.refundUnfunded
        }
        let id = try await newID(of: order)
        return { txn in _ = try await begin(order, id, withdrawal, claim: claim, in: txn) }
    }

    func newID(of order: RefundOrder) async throws -> RefundID {
        // Organizers see the id, so it must not reveal an anonymous donor's home.
        let home = order.shares.first.map { Home(of: $0.event) } ?? Home(of: order.payer)
        return RefundID(try await services.ids.mint(at: [home])[0])
    }

    /// Loads the refund of a request that has begun. The request has had an effect, so read errors become `unknown`.
    private func begun(_ id: RefundID) async throws(TransactionError) -> Refund? {
        do { return try await find(id, in: services.database.snapshot()) } catch { throw .unknown }
    }

    package func find(_ id: RefundID, in snapshot: Snapshot) async throws(TransactionError) -> Refund? {
        guard let owner = try await snapshot.record(PayerOf.self, at: RefundKeys.payer(of: id)) else { return nil }
        return try await snapshot.record(Refund.self, at: RefundKeys.refund(id, of: owner.record.payer))?.record
    }

    // MARK: Withdrawing the money

    func begin(
        _ order: RefundOrder,
        _ id: RefundID,
        _ withdrawal: Withdrawal?,
        claim: (Refund, Transaction) async throws -> Void,
        in txn: Transaction
    ) async throws -> Refund {
        guard Set(order.shares.map(\.event)).count == order.shares.count else {
            throw DomainError.invalid("/shares", "duplicate", "must name each event once")
        }
        let charge = try await self.charge(order, in: txn)
        let now = services.now
        let shares = order.shares.enumerated().map { index, share in
            let transfers = withdrawal?.ids(of: index) ?? []
            return Refund.Share(event: share.event, purse: share.purse, amount: share.amount, transfers: transfers)
        }
        let refund = Refund(order, id: id, charge, shares: shares, begun: now, firstPoll: firstPoll(after: now))
        // Errors in the request take precedence over insufficient funds.
        try await claim(refund, txn)
        guard let withdrawal else { throw DomainError.refundUnfunded }
        for (index, share) in order.shares.enumerated() {
            let transfers = try withdrawal.transfers(
                of: index,
                .refund,
                reference: id.rawValue,
                isAnonymous: order.isAnonymous,
                in: txn
            ) { id in
                refund.target == .card ? .platform(.gatewayClearing, Home(namedBy: id)) : .wallet(refund.payer)
            }
            for transfer in transfers { try Self.move(transfer, for: refund, in: txn) }
            try txn.add(
                share.amount,
                to: EventFunds.spent(.refunded, from: share.purse, of: share.event).bytes
            )
            if refund.status == .processing { try txn.add(1, to: EventFunds.openRefunds(of: share.event).bytes) }
        }
        if refund.isRedirected || refund.target == .wallet && refund.payer.isGuest {
            try await txn.announceRedirection(of: refund, at: now)
        }
        // Ticket refunds send their own notification, which also covers the tickets.
        try await Self.write(refund, isNotified: order.purpose.kind != .reservation, in: txn)
        for (index, part) in order.further.enumerated() {
            let funds = withdrawal.part(forFurtherRefund: index)
            let further = try await begin(part.order, part.id, funds, claim: { _, _ in }, in: txn)
            precondition(refund.status == .processing || further.status == .succeeded, "refunds to cards come first")
        }
        return refund
    }

    func firstPoll(after now: Instant) -> Instant {
        now.advanced(by: max(Self.minPollDelay, payments.answerTime + .seconds(2)))
    }

    /// Adds the refund to its card payment and returns the payment, or nil if a wallet paid.
    private func charge(_ order: RefundOrder, in txn: Transaction) async throws -> Payment? {
        guard let id = order.payment else { return nil }
        return try await addRefund(order.total.amount, to: id, of: order.payer, in: txn) { disputed in
            order.isExternal || order.knownChargeback == disputed
        }
    }

    /// Adds an amount to a payment's refunds, and returns the payment.
    ///
    /// - Parameter allowsChargeback: Whether the refund may proceed although the given amount is charged back.
    func addRefund(
        _ amount: Int64,
        to id: PaymentID,
        of payer: UserID,
        in txn: Transaction,
        allowsChargeback: (Int64) -> Bool
    ) async throws -> Payment {
        let key = PaymentKeys.payment(id, of: payer)
        guard let old = try await txn.record(Payment.self, at: key)?.record, old.status == .succeeded else {
            throw DomainError.notPaid
        }
        var payment = old
        guard payment.disputed == 0 || allowsChargeback(payment.disputed) else { throw DomainError.disputed }
        payment.refunded += amount
        guard payment.refunded <= payment.money.amount else { throw DomainError.refundTooLarge }
        try await txn.save(payment, replacing: old)
        return payment
    }

    /// Posts a refund's transfer, or holds it while the refund is processing.
    static func move(_ transfer: Transfer, for refund: Refund, in txn: Transaction) throws(TransactionError) {
        guard refund.status == .processing else { return try Ledger.post(transfer, in: txn) }
        var transfer = transfer
        transfer.giver = refund.payer
        try Ledger.hold(transfer, since: refund.begun, in: txn)
    }

    /// Writes a refund whose transfers are held or posted, and schedules its follow-up jobs.
    ///
    /// - Parameter isNotified: Whether to notify the payer. False if the caller does so itself.
    package static func write(
        _ refund: Refund,
        isNotified: Bool = true,
        in txn: Transaction
    ) async throws(TransactionError) {
        try await txn.insert(refund)
        if isNotified { try txn.schedule(RefundBegun(refund), at: Home(of: refund.payer), due: refund.begun) }
        guard refund.status == .processing else { return }
        try txn.schedule(RefundJob(refund), at: Home(namedBy: refund.id), due: refund.firstPoll)
    }
}
