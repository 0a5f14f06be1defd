public import DomainCore
public import KVStore

/// Charges cards, and drives each ``Payment`` to its outcome. ``PaymentPurpose`` describes how a capability accepts
/// card payments.
///
/// A payment with a card token takes three commits. An *intent* is the gateway's object for one charge.
///
///     commit 1   the request has begun; the payment is processing; the purpose holds its transfers
///     gateway    creates an intent, which takes no money yet
///     commit 2   the intent is attached to the payment
///     gateway    confirms the intent, which takes the money
///     commit 3   the payment has ended; the purpose posts or voids its transfers; the request is concluded
///
/// If the response to the first gateway call is lost, a new intent is created, since no money was taken. If the
/// response to the second call is lost, the intent is fetched. Only the attached intent is ever confirmed, so the card
/// is charged at most once, however many nodes work on the payment or crash.
///
/// A payment on the gateway's hosted page, a ``Checkout``, has the same three commits. Its second commit stores the
/// page's session instead of an intent, and the payer confirms the charge on that page.
///
/// The request waits for the gateway for ``answerTime``, and then reports the payment as processing. Commit 1 also
/// schedules a ``PaymentJob``, so the payment ends even if the node crashes. The request, a callback from the gateway,
/// a reader of the payment and the job can each make commit 3 (``Settlement``). The first decision wins.
///
/// The gateway's idempotency keys cannot replace commit 2, because Stripe expires them after a day, and replays a
/// stored error for a known key. Intents that are never confirmed remain at the gateway, at no cost.
public struct Payments: Sendable {
    /// The maximum number of attempts for a step with an unknown outcome. The stored status makes retries idempotent.
    private static let maxAttempts = 3
    /// The minimum delay before a job first polls a payment that a request is waiting for.
    private static let minPollDelay = Duration.seconds(5)
    /// How long before an order's deadline its checkout is polled.
    private static let lastPollLead = Duration.seconds(5)

    private final class Storage: Sendable {
        let services: Services
        let gateway: (any PaymentGateway)?
        let purposes: [any PaymentPurpose]
        let limits: TopUpLimits
        let monitor = GatewayMonitor()
        let reads = SessionReads()
        let creations = SessionCreations()

        init(_ services: Services, gateway: (any PaymentGateway)?, purposes: [any PaymentPurpose], limits: TopUpLimits)
        {
            self.services = services
            self.gateway = gateway
            self.purposes = purposes
            self.limits = limits
        }
    }

    private let storage: Storage
    package var services: Services { storage.services }
    package var gateway: (any PaymentGateway)? { storage.gateway }
    package var ledger: LedgerIdentity
    package var cardTesting: CardTesting
    private var purposes: [any PaymentPurpose] { storage.purposes }
    private var limits: TopUpLimits { storage.limits }
    /// How long a request waits for the gateway.
    @Adjustable package var answerTime: Duration
    /// See ``PaymentSettings/recipientsBearFees``.
    @Adjustable package var recipientsBearFees = false
    package var monitor: GatewayMonitor { storage.monitor }
    var reads: SessionReads { storage.reads }
    var creations: SessionCreations { storage.creations }
    package var incidents: Incidents

    /// Creates the service.
    ///
    /// - Parameters:
    ///   - gateway: The payment gateway, or nil to refuse cards.
    ///   - purposes: The supported purposes, at most one per kind.
    ///   - answerTime: How long a request waits for the gateway's decision before it reports the payment as processing.
    package init(
        _ services: Services,
        gateway: (any PaymentGateway)?,
        purposes: [any PaymentPurpose],
        answerTime: Duration = .seconds(3),
        limits: TopUpLimits = .usual
    ) {
        precondition(Set(purposes.map(\.kind)).count == purposes.count, "each payment kind must have only one purpose")
        storage = Storage(services, gateway: gateway, purposes: purposes, limits: limits)
        ledger = LedgerIdentity(services, gateway: gateway)
        cardTesting = CardTesting(services, mode: ledger.gatewayMode)
        incidents = Incidents(services)
        self.answerTime = answerTime
    }

    package static let missingGateway = "must not be a card: this cluster has no payment gateway"

    /// Whether a gateway is configured.
    public var hasGateway: Bool { gateway != nil }

    /// Adds a validation error if `money` cannot be paid by card.
    ///
    /// - Parameters:
    ///   - source: The JSON pointer to the request's payment source.
    ///   - amount: The JSON pointer to its amount.
    ///   - currency: The JSON pointer to its currency.
    public func check(
        _ money: Money,
        source: String = "/source",
        amount: String = "/amount",
        currency: String = "/currency",
        _ faults: inout ValidationErrorCollector
    ) {
        guard let gateway else {
            return faults.add(source, "unsupported-source", Self.missingGateway)
        }
        guard let fault = gateway.fault(in: money) else { return }
        add(fault, at: (source, amount, currency), to: &faults)
    }

    /// Charges a card. Call ``check(_:source:amount:currency:_:)`` first.
    ///
    /// - Parameters:
    ///   - begin: The purpose's writes for the first commit.
    ///   - explain: Maps the store's refusal of that commit, and the refused key, to an error.
    ///   - answer: Builds the response for a payment that has succeeded or is still processing.
    /// - Returns: The outcome. Refusals: `payment-declined`, `too-many-unsettled`, and those from `begin` and
    ///   `explain`.
    /// - Throws: A ``DomainError`` that is not recorded as an outcome, ``GatewayUnavailable``, `TooManyDeclines` or
    ///   ``TransactionError``.
    public func take(
        _ order: CardOrder,
        once key: RequestKey,
        begin: (Payment, Transaction) async throws -> Void,
        explaining explain: (TransactionError.Refusal, [UInt8]) async throws -> DomainError?,
        answer: (Payment, Transaction) async throws -> RecordedResponse
    ) async throws -> IdempotentResult {
        precondition(key.caller == order.payer, "the caller must be the payer")
        var payment = try await new(order)
        try await admit(&payment, as: order.guest, once: key)
        // Read the contact before the commit: the request has usually just read these records for the item's text.
        let contact = try await payment.checkout == nil ? nil : PayerContact(order.payer, services.database.snapshot())
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.payment, payment.id)) { txn in
            try await insert(payment, in: txn)
            try await begin(payment, txn)
            return .begun
        } explaining: { reason, refusedKey in
            if reason == .boundReached, let refusal = limits.refusal(at: refusedKey, of: order.payer) { return refusal }
            return try await explain(reason, refusedKey)
        }
        switch runResult.progress {
        case .concluded(let conclusion):
            return IdempotentResult(conclusion, isReplay: runResult.isReplay, at: runResult.at)
        case .begun where !runResult.isReplay:
            return try await end(payment, start(payment, order, contact), once, answer)
        case .begun:
            let known = try await begun(runResult.subject, of: order.payer)
            let report =
                known.status == .processing
                ? await advanceCharge(of: known, timeout: answerTime) : ChargeReport(known.intent, .wait)
            return try await end(known, report, once, answer)
        }
    }

    /// Prepares a payment that no request waits for. Its job is due immediately and makes the charge. The caller
    /// commits the payment with ``insert(_:in:)``. The limits on declined cards do not apply.
    package func prepare(_ order: CardOrder) async throws -> Payment {
        try await ledger.requireMatchingMode()
        return try await new(order, isAwaited: false)
    }

    private func new(_ order: CardOrder, isAwaited: Bool = true) async throws -> Payment {
        let minted = try await services.ids.mint(at: [Home(of: order.payer)])[0]
        let id = PaymentID(services.colocating(minted, with: order.slice))
        // A node that has just started has no estimate of the time, and its payment would seem too old to charge.
        let now =
            services.now.milliseconds > 0 ? services.now : try await services.database.snapshot().timestamp.instant
        let pollTime = isAwaited ? now.advanced(by: max(Self.minPollDelay, answerTime + .seconds(2))) : now
        var payment = Payment(id: id, order, begun: order.begun ?? now, firstPoll: pollTime)
        payment.fees = fees(for: order)
        payment.memo = ChargeMemo(order, begun: payment.begun)
        if let last = order.deadline?.advanced(by: .zero - Self.lastPollLead), last > now {
            payment.checkout?.lastPoll = last
        }
        // Top-ups update the unsettled counter themselves, as they do with the built-in gateway.
        if order.purpose.kind != .topUp { payment.unsettledWeight = limits.weight(of: order.money) }
        return payment
    }

    /// Writes a new payment and the job that drives it to completion.
    package func insert(_ payment: Payment, in txn: Transaction) async throws(TransactionError) {
        if let weight = payment.unsettledWeight {
            // Guest users have no limit, because a stranger could reach it with unpaid checkouts.
            let ceiling = payment.payer.isGuest ? nil : limits.unsettledAmount
            try txn.add(weight, to: WalletKeys.unsettled(payment.payer).bytes, ceiling: ceiling)
        }
        txn.requireNotErased(payment.payer)
        try await txn.insert(payment)
        try txn.schedule(PaymentJob(payment), at: payment.home, due: payment.firstPoll)
        if let due = payment.checkout?.lastPoll {
            try txn.schedule(PaymentJob(payment, poll: 0), at: payment.home, due: due)
        }
    }

    /// Loads the payment of a request that has begun. The request has had an effect, so read errors become `unknown`.
    private func begun(_ subject: RequestSubject?, of payer: UserID) async throws(TransactionError) -> Payment {
        guard let id: PaymentID = subject?.id(of: .payment) else {
            throw .unreadable("another request is recorded as a payment")
        }
        let found: Stored<Payment>?
        do {
            found = try await services.database.snapshot().record(at: PaymentKeys.payment(id, of: payer))
        } catch {
            throw .unknown
        }
        guard let found else { throw .unreadable("a payment was begun and has no record") }
        return found.record
    }

    private func end(
        _ payment: Payment,
        _ report: ChargeReport,
        _ once: IdempotentRequest,
        _ answer: (Payment, Transaction) async throws -> RecordedResponse
    ) async throws -> IdempotentResult {
        let committed = try await settle(payment, report, isNotified: false) {
            payment,
            txn -> Result<(RequestResult, since: Timestamp?), any Error> in
            if let failure = payment.failure, try await once.release(payment, in: txn) { return .failure(failure) }
            let conclusion: RequestResult =
                switch payment.status {
                case .processing, .succeeded: .answered(try await answer(payment, txn))
                case .declined: .refused(payment.refusal)
                }
            return .success(try await once.conclude(conclusion, in: txn))
        }
        let (conclusion, since) = try committed.value.get()
        return IdempotentResult(conclusion, isReplay: since != nil, at: since ?? committed.timestamp)
    }

    // MARK: Settling

    /// Applies the gateway's report to a payment, unless it has already ended, and runs `more` in the same commit.
    ///
    /// - Parameter isNotified: Whether to notify the payer of a decline. False if a response will report it.
    package func settle<Value>(
        _ known: Payment,
        _ report: ChargeReport,
        isNotified: Bool = true,
        and more: (Payment, Transaction) async throws -> Value
    ) async throws -> Committed<Value> {
        let key = PaymentKeys.payment(known.id, of: known.payer)
        var attempts = 1
        while true {
            do {
                ReadScope.expect(keys: [key])
                let settlement = try await Settlement(
                    known,
                    report,
                    purpose: purpose(of: known),
                    isNotified: isNotified,
                    services
                )
                var paidBy: UInt64?
                let committed = try await services.database.transact { txn in
                    guard let old = try await txn.record(Payment.self, at: key)?.record else {
                        throw TransactionError.unreadable("a payment was begun and has no record")
                    }
                    let payment = try await settlement.write(over: old, in: txn)
                    paidBy = payment.status == .succeeded && payment.checkout != nil ? old.screening?.client : nil
                    return try await more(payment, txn)
                }
                if let paidBy { await cardTesting.allowance.recordPayment(from: paidBy, at: services.now) }
                if report.opensSession { await creations.forget(known.id) }
                return committed
            } catch let error as TransactionError {
                if case .unreadable = error { throw error }
                guard attempts < Self.maxAttempts else { throw TransactionError.unknown }
                attempts += 1
            }
        }
    }

    package func purpose(of payment: Payment) throws(TransactionError) -> any PaymentPurpose {
        let main = try purpose(payment.purpose.kind)
        return payment.giftPart == nil ? main : TwoPartPurpose(sale: main, gift: try purpose(.donation))
    }

    func purpose(_ kind: Payment.Purpose.Kind) throws(TransactionError) -> any PaymentPurpose {
        guard let purpose = purposes.first(where: { $0.kind == kind }) else {
            throw .unreadable("a payment has the unsupported purpose \(kind.name)")
        }
        return purpose
    }

    func seller(of purpose: Payment.Purpose) -> (any SellerPurpose)? {
        purposes.first { $0.kind == purpose.kind } as? any SellerPurpose
    }

    /// Queries the gateway for an open payment and settles it if the gateway has decided.
    ///
    /// - Parameter known: The payment's intent, if it has already been fetched.
    func refresh(_ payment: Payment, _ known: PaymentIntent? = nil) async throws -> Payment {
        let report = await advanceCharge(of: payment, known, timeout: answerTime)
        if report.state.isInconclusive { return payment }
        return try await settle(payment, report) { payment, _ in payment }.value
    }

    /// Marks a payment as no longer wanted. The charge is cancelled if still possible. Otherwise the purpose is called
    /// when the money arrives and may return ``MoneyUse/tooLate``.
    public static func abandon(
        _ id: PaymentID,
        of payer: UserID,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        let key = PaymentKeys.payment(id, of: payer)
        guard let old = try await txn.record(Payment.self, at: key)?.record, old.status == .processing,
            !old.isAbandoned
        else { return }
        var payment = old
        payment.isAbandoned = true
        if payment.checkout != nil { payment.nextAction = nil }
        try await txn.save(payment, replacing: old)
        // The job for the last poll is due now and has the same key, so no second job is needed.
        if payment.checkout?.lastPoll == now { return }
        try txn.schedule(PaymentJob(payment, poll: 0), at: Home(namedBy: id), due: now)
    }

    // MARK: Queries

    /// Returns a payment. If it is still processing, the read may query the gateway and settle the payment.
    ///
    /// - Parameter isPrivileged: Whether the caller may see all payments.
    /// - Throws: ``DomainError`` `not-found`, also for another user's payment; or ``TransactionError``.
    public func payment(_ id: PaymentID, for user: UserID, isPrivileged: Bool = false) async throws -> Payment {
        let snapshot = try await services.database.snapshot()
        var payer = user
        if isPrivileged {
            guard let owner: Stored<PayerOf> = try await snapshot.record(at: PaymentKeys.payer(of: id)) else {
                throw DomainError.notFound
            }
            payer = owner.record.payer
        }
        return try await payment(id, of: payer, from: snapshot)
    }

    /// Returns a user's payments, newest first.
    public func history(of user: UserID, _ page: PageRequest) async throws(TransactionError) -> Page<Stored<Payment>> {
        try await services.database.snapshot().records(under: PaymentKeys.history(of: user), page)
    }
}
