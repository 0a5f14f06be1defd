public import DomainCore
package import DomainLedger
package import KVStore

/// Moves money from gateways into wallets. If a ``PaymentGateway`` is configured, a top-up is a ``Payment`` with
/// ``TopUpPurpose``. Otherwise the ``BuiltInGateway`` charges it, as follows:
///
///     commit 1    the request has begun, the top-up is processing, the transfer is pending
///     gateway     takes the money, once per top-up however often it is called
///     commit 2    the transfer is posted or voided, the top-up has ended, the request is concluded
///
/// After a crash between the commits, a retry of the request, a read of the top-up or a background scan
/// (``reconcile(from:since:until:limit:)``) resumes after commit 1 with the same charge. Only the gateway's decision
/// ends a top-up: without a response it stays processing.
public struct TopUps: Sendable {
    /// The maximum number of attempts for a step with an unknown outcome. The stored status makes retries idempotent.
    private static let maxAttempts = 3

    package let services: Services
    package let gateway: any BuiltInGateway
    @Boxed package var payments: Payments?
    package let limits: TopUpLimits

    /// Creates the service.
    ///
    /// - Parameters:
    ///   - gateway: The fallback if no real gateway is configured. ``SandboxGateway`` moves no real money.
    ///   - payments: Used instead of `gateway` if it has a real gateway.
    public init(
        _ services: Services,
        gateway: any BuiltInGateway,
        payments: Payments? = nil,
        limits: TopUpLimits = .usual
    ) {
        self.services = services
        self.gateway = gateway
        _payments = Boxed(wrappedValue: payments)
        self.limits = limits
    }

    /// Tops up the caller's wallet.
    ///
    /// - Parameters:
    ///   - returnURL: The URL to which the payer returns after confirming the payment with their bank.
    ///   - answer: Builds the response for a top-up that has succeeded or is still processing.
    /// - Returns: The outcome. Refusals: `payment-declined`, `too-many-unsettled`, `balance-limit`.
    /// - Throws: ``DomainError`` `invalid`, or ``TransactionError``.
    public func take(
        _ money: Money,
        from source: String,
        returnURL: String? = nil,
        once key: RequestKey,
        answer: @Sendable (TopUp) -> RecordedResponse
    ) async throws -> IdempotentResult {
        if let payments, payments.hasGateway {
            return try await pay(money, from: .token(source, returnURL: returnURL), payments, once: key, answer: answer)
        }
        var faults = ValidationErrorCollector()
        if !(1...Money.greatestAmount).contains(money.amount) {
            faults.add("/amount", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
        }
        if !gateway.accepts(source) {
            faults.add("/source", "unsupported-source", "must be one of \(gateway.sources)")
        }
        try faults.finish()
        try await services.unlessReplay(of: key) { try await payments?.ledger.requireMatchingMode() }
        let user = key.caller
        let id = TransferID(try await services.ids.mint(at: [Home(of: user)])[0])
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.topUp, id)) { txn in
            try await begin(id, user, money, source, in: txn)
            return .begun
        } explaining: { reason, refusedKey in
            guard reason == .boundReached else { return nil }
            return limits.refusal(at: refusedKey, of: user)
                ?? DomainError(.conflict, "balance-limit", "The amount exceeds the gateway account's limit.")
        }
        switch runResult.progress {
        case .concluded(let conclusion):
            return IdempotentResult(conclusion, isReplay: runResult.isReplay, at: runResult.at)
        case .begun:
            let topUp = try await begun(runResult.subject, of: user)
            return try await end(topUp, await gateway.charge(topUp.charge), once, answer)
        }
    }

    /// Loads the top-up of a request that has begun. The request has had an effect, so read errors become `unknown`.
    private func begun(_ subject: RequestSubject?, of user: UserID) async throws(TransactionError) -> TopUp {
        guard let id: TransferID = subject?.id(of: .topUp) else {
            throw .unreadable("another request is recorded as a top-up")
        }
        let found: Stored<TopUp>?
        do {
            found = try await services.database.snapshot().record(at: WalletKeys.topUp(id, of: user))
        } catch {
            throw .unknown
        }
        guard let found else { throw .unreadable("a top-up was begun and has no record") }
        return found.record
    }

    /// Returns a user's top-up, querying the gateway if it is still processing.
    ///
    /// - Throws: ``DomainError`` `not-found`, also for another user's top-up; or ``TransactionError``.
    public func look(at id: TransferID, of user: UserID) async throws -> TopUp {
        let snapshot = try await services.database.snapshot()
        guard let found: Stored<TopUp> = try await snapshot.record(at: WalletKeys.topUp(id, of: user)) else {
            throw DomainError.notFound
        }
        if let payment = found.record.payment { return try await look(at: found.record, paidBy: payment) }
        guard found.record.status == .processing else { return found.record }
        let age = snapshot.timestamp.instant.duration(since: found.record.begun)
        let answer = await gateway.status(of: found.record.charge, age: age)
        if answer == .processing { return found.record }
        return try await transactWithRetries { txn, entry in try await settle(found.record, answer, as: entry, in: txn)
        }.value
    }

    /// Writes a new top-up and holds its money until the gateway decides.
    package func begin(
        _ id: TransferID,
        _ user: UserID,
        _ money: Money,
        _ source: String,
        payment: PaymentID? = nil,
        in txn: Transaction
    ) async throws(TransactionError) {
        let now = try await txn.now()
        var topUp = TopUp(id: id, user: user, money: money, source: source, begun: now)
        topUp.payment = payment
        let transfer = Transfer(
            id: id,
            from: .platform(.gatewayClearing, Home(namedBy: id)),
            to: .wallet(user),
            money,
            .topUp,
            reference: id.rawValue
        )
        try Ledger.hold(transfer, since: now, in: txn)
        try limits.begin(&topUp, in: txn)
        try txn.insert(topUp, at: WalletKeys.topUp(id, of: user))
    }

    private func end(
        _ topUp: TopUp,
        _ chargeStatus: ChargeResult,
        _ once: IdempotentRequest,
        _ answer: @Sendable (TopUp) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let committed = try await transactWithRetries { txn, entry in
            let ended = try await settle(topUp, chargeStatus, as: entry, in: txn)
            let conclusion: RequestResult =
                switch ended.status {
                case .processing, .succeeded: .answered(answer(ended))
                case .declined: .refused(ended.refusal)
                }
            return try await once.conclude(conclusion, in: txn)
        }
        let (conclusion, since) = committed.value
        return IdempotentResult(conclusion, isReplay: since != nil, at: since ?? committed.timestamp)
    }

    /// Applies the gateway's decision to a top-up, unless it has already ended.
    ///
    /// - Parameter entry: The id for the ledger entries if the charge succeeded.
    package func settle(
        _ known: TopUp,
        _ chargeStatus: ChargeResult,
        as entry: EntryID,
        in txn: Transaction
    ) async throws(TransactionError) -> TopUp {
        let key = WalletKeys.topUp(known.id, of: known.user)
        guard var topUp = try await txn.record(TopUp.self, at: key)?.record else {
            throw .unreadable("a top-up was begun and has no record")
        }
        guard topUp.status == .processing else { return topUp }
        switch chargeStatus {
        case .processing: return topUp
        case .succeeded:
            try await Ledger.resolve(topUp.id, to: .posted(entry), in: txn)
            topUp.status = .succeeded
        case .declined(let reason):
            try await Ledger.resolve(topUp.id, to: .voided, in: txn)
            topUp.status = .declined
            topUp.reason = reason
        }
        try TopUpLimits.end(topUp, in: txn)
        txn.put(topUp, at: key)
        return topUp
    }

    /// Runs an idempotent transaction, retrying a bounded number of times until it is known to have committed.
    ///
    /// - Parameter step: Receives a fresh id for the ledger entries that it posts.
    func transactWithRetries<Value>(
        _ step: (Transaction, EntryID) async throws -> Value
    ) async throws -> Committed<Value> {
        var attempts = 1
        while true {
            do {
                let entry = try await services.mintEntry()
                return try await services.database.transact { txn in try await step(txn, entry) }
            } catch let error as TransactionError {
                if case .unreadable = error { throw error }
                guard attempts < Self.maxAttempts else { throw TransactionError.unknown }
                attempts += 1
            }
        }
    }
}
