package import Domain
package import PaymentSandbox

/// One node's client of the sandbox gateway.
package struct SandboxClient: PaymentGateway {
    /// The fault, if any, to inject into a request.
    package enum Behavior: Sendable {
        case healthy
        /// The request is delayed.
        case slow(Duration)
        case requestLost
        /// The request takes effect, and its response is lost.
        case responseLost
        /// It is refused with this error, and has no effect.
        case refusing(GatewayError)
    }

    /// Small, so that tests cross page boundaries.
    private static let pageSize = 7
    private static let noResponse = GatewayError(.unknown, "no answer")
    private static let missing = GatewayError(.notFound, code: "resource_missing", "There is no such object.")
    private static let expiredKey = GatewayError(
        status: 401,
        code: "api_key_expired",
        message: "Expired API Key provided."
    )

    package let world: SandboxWorld
    private let now: @Sendable () -> Int64
    private let behavior: @Sendable () -> Behavior
    private let sleep: @Sendable (Duration) async throws -> Void
    private let callBack: @Sendable (SandboxEvent) async -> Void

    /// - Parameters:
    ///   - now: Milliseconds since 1970.
    ///   - behavior: Chooses the behavior of the next request.
    ///   - sleep: Waits out delays and timeouts.
    ///   - callBack: Delivers a callback that must precede a response.
    package init(
        _ world: SandboxWorld,
        now: @escaping @Sendable () -> Int64,
        behavior: @escaping @Sendable () -> Behavior = { .healthy },
        sleep: @escaping @Sendable (Duration) async throws -> Void = { _ in },
        callBack: @escaping @Sendable (SandboxEvent) async -> Void = { _ in }
    ) {
        self.world = world
        self.now = now
        self.behavior = behavior
        self.sleep = sleep
        self.callBack = callBack
    }

    // MARK: Account

    package var mode: GatewayMode { world.mode }
    package var callInterval: Duration { world.callInterval }

    package func limits(for currency: Currency) -> AmountLimits {
        world.limits ?? AmountLimits(step: currency.code == "KWD" ? 10 : 1)
    }

    package func fault(in money: Money) -> (code: String, detail: String)? {
        limits(for: money.currency).fault(in: money)
    }

    package func account(timeout: Duration) async -> GatewayResponse<GatewayAccount> {
        let mode = world.mode
        return await read(timeout) { book, now in
            let balances = book.balance(at: now).compactMap { entry in Money(entry.amount, code: entry.currency) }
            return GatewayAccount(mode: mode, balances: balances)
        }
    }

    /// Works on a copy of the book, so that it leaves no session behind.
    package func probe(ledger: String?, timeout: Duration) async -> GatewayResponse<GatewayProbe> {
        await read(timeout) { [mode = world.mode] book, now in
            var probe = GatewayProbe(mode: mode)
            var copy = book
            probe.missing = book.conditions.denied.compactMap(GatewayPermission.init(rawValue:))
            let session = SandboxSession.Parameters(amount: 100, currency: "USD", successURL: "", expiresAt: now)
            if case .refused(_, let message) = copy.perform(.createSession(session), at: now) {
                probe.checkoutRefusal = message
            }
            return probe
        }
    }

    package func balanceTransactions(after cursor: String?, timeout: Duration) async -> GatewayResponse<BalancePage> {
        let cursor = BalanceCursor(cursor)
        return await read(timeout) { book, now in
            let listed =
                switch cursor.query {
                case .newest: book.listTransactions(limit: Self.pageSize, at: now)
                case .olderThan(let id): book.listTransactions(startingAfter: id, limit: Self.pageSize, at: now)
                case .newerThan(let id): book.listTransactions(endingBefore: id, limit: Self.pageSize, at: now)
                }
            guard let listed else { return nil }
            let transactions = listed.items.map { BalanceTransaction($0, in: &book) }
            return cursor.page(transactions, hasMore: listed.hasMore, now: Instant(milliseconds: UInt64(now)))
        }
    }

    package func fetchPayout(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayPayoutStatus> {
        await read(timeout) { book, now in
            book.payout(id, at: now).map { payout in
                GatewayPayoutStatus(
                    listing: payout.isReconciled ? .available : payout.isAutomatic ? .inProgress : .unavailable,
                    arrival: Instant(milliseconds: UInt64(payout.arrival))
                )
            }
        }
    }

    package func transactions(
        inPayout id: String?,
        after cursor: String?,
        timeout: Duration
    ) async -> GatewayResponse<BalancePage> {
        await read(timeout) { book, now in
            guard let id else {
                guard let listed = book.listTransactions(startingAfter: cursor, limit: Self.pageSize, at: now) else {
                    return nil
                }
                let page = listed.items.map { BalanceTransaction($0, in: &book) }
                return BalancePage(newestFirst: page, hasMore: listed.hasMore)
            }
            guard let payout = book.payout(id, at: now), payout.isAutomatic else { return nil }
            var listed = book.transactions(in: payout)[...]
            if let cursor { listed = listed.drop { $0.id != cursor }.dropFirst() }
            let page = listed.prefix(Self.pageSize).map { BalanceTransaction($0, in: &book) }
            return BalancePage(newestFirst: page, hasMore: listed.count > page.count)
        }
    }

    // MARK: Intents

    package func createIntent(
        _ charge: CardCharge,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<PaymentIntent> {
        // As at Stripe, a card token is single-use.
        if charge.keptCard == nil, world.isUsed(charge.payment) {
            return .failure(GatewayError(.rejected, code: "token_already_used", "The card was used before."))
        }
        var customer = charge.keptCard?.customer
        if charge.keepsCard {
            switch await request(.makeCustomer, "customer-\(attempt)", timeout) {
            case .success(.customer(let id)): customer = id
            case .success: return .failure(Self.noResponse)
            case .failure(let error): return .failure(error)
            }
        }
        let command = SandboxCommand.create(
            amount: charge.money.amount,
            currency: charge.money.currency.code,
            source: charge.source,
            metadata: ["payment": charge.payment.description, "ledger": charge.ledger].compactMapValues { $0 }
                .adding(charge.memo),
            customer: customer,
            keepsCard: charge.keepsCard,
            description: charge.description
        )
        return await requestIntent(command, attempt, timeout)
    }

    package func confirmIntent(
        _ id: String,
        returnURL: String?,
        isUnattended: Bool,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<PaymentIntent> {
        await requestIntent(.confirm(intent: id, returnURL: returnURL, isOffSession: isUnattended), attempt, timeout)
    }

    package func cancelIntent(_ id: String, attempt: UInt64, timeout: Duration) async -> GatewayResponse<PaymentIntent>
    {
        await requestIntent(.cancel(intent: id), attempt, timeout)
    }

    package func fetchIntent(_ id: String, timeout: Duration) async -> GatewayResponse<PaymentIntent> {
        let mode = world.mode
        return await read(timeout) { book, now in book.intent(id, at: now).map { PaymentIntent($0, mode) } }
    }

    package func intents(ofCustomer id: String, timeout: Duration) async -> GatewayResponse<[PaymentIntent]> {
        let mode = world.mode
        return await read(timeout) { book, now in
            book.allIntents(at: now).filter { $0.customer == id }.suffix(100).reversed().map { listed in
                var intent = PaymentIntent(listed, mode)
                intent.fee = nil
                intent.settled = nil
                return intent
            }
        }
    }

    package func deleteAddress(ofCustomer id: String, timeout: Duration) async -> GatewayResponse<Void> {
        await read(timeout) { book, _ in book.customers.contains(id) ? () : nil }
    }

    package func payerAddress(ofIntent id: String, timeout: Duration) async -> GatewayResponse<String?> {
        await read(timeout) { book, now in book.allSessions(at: now).filter { $0.intent == id } }
            .map { $0.first?.parameters.customerEmail }
    }

    package func detachCard(_ card: KeptCard, timeout: Duration) async -> GatewayResponse<KeptCard> {
        await request(.detach(method: card.method), "detach-\(card.method)", timeout).map { _ in card }
    }

    private func requestIntent(
        _ command: SandboxCommand,
        _ attempt: UInt64,
        _ timeout: Duration
    ) async -> GatewayResponse<PaymentIntent> {
        await request(command, "\(attempt)", timeout).flatMap { response in
            response.intent.map { .success(PaymentIntent($0, world.mode)) } ?? .failure(Self.noResponse)
        }
    }

    // MARK: Hosted checkout

    package func createSession(
        _ request: CheckoutRequest,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<CheckoutSession> {
        let lifetime = min(max(request.lifetime, .seconds(30 * 60)), .seconds(24 * 3_600))
        var parameters = SandboxSession.Parameters(
            amount: nil,
            currency: "",
            successURL: request.successURL,
            expiresAt: now() + lifetime.components.seconds * 1_000
        )
        switch request.mode {
        case .payment(let payment, let money, let item):
            parameters.amount = money.amount
            parameters.currency = money.currency.code
            parameters.item = item
            parameters.metadata["payment"] = payment.description
            parameters.submitType = request.submitType.rawValue
            parameters.keepsCard = request.keepsCard
            parameters.statementSuffix = request.statementName
        case .setup(let reference, let currency):
            parameters.currency = currency.code
            parameters.metadata["reference"] = reference
        }
        parameters.metadata["ledger"] = request.ledger
        parameters.intentMetadata = parameters.metadata.adding(request.memo)
        parameters.cancelURL = request.cancelURL
        parameters.description = request.description
        parameters.locale = request.locale
        parameters.customer = request.customer
        parameters.customerEmail = request.customer == nil ? request.customerEmail : nil
        parameters.createsCustomer = request.keepsCard || parameters.amount == nil
        return await requestSession(.createSession(parameters), attempt, timeout)
    }

    package func fetchSession(_ id: String, timeout: Duration) async -> GatewayResponse<CheckoutSession> {
        let mode = world.mode
        return await read(timeout) { book, now in book.session(id, at: now).map { CheckoutSession($0, mode, in: &book) }
        }
    }

    package func expireSession(
        _ id: String,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<CheckoutSession> {
        let response = await requestSession(.expireSession(id), attempt, timeout)
        guard case .failure(let error) = response, error.kind == .rejected else { return response }
        return await fetchSession(id, timeout: timeout)
    }

    private func requestSession(
        _ command: SandboxCommand,
        _ attempt: UInt64,
        _ timeout: Duration
    ) async -> GatewayResponse<CheckoutSession> {
        let mode = world.mode
        return await request(command, "\(attempt)", timeout).flatMap { response in
            guard case .session(let session) = response else { return .failure(Self.noResponse) }
            return .success(world.with { CheckoutSession(session, mode, in: &$0) })
        }
    }

    // MARK: Refunds and disputes

    package func createRefund(
        _ refund: CardRefund,
        isRepeated: Bool,
        timeout: Duration
    ) async -> GatewayResponse<GatewayRefund> {
        var known: [GatewayRefund] = []
        if isRepeated {
            switch await refunds(ofIntent: refund.intent, timeout: timeout) {
            case .success(let found): known = found
            case .failure(let error): return .failure(error)
            }
        }
        let key: String
        switch refund.step(after: known) {
        case .found(let found): return .success(found)
        case .request(let next): key = next
        }
        let command = SandboxCommand.refund(
            intent: refund.intent,
            amount: refund.money.amount,
            metadata: ["refund": refund.refund.description, "ledger": refund.ledger].compactMapValues { $0 }
        )
        return await request(command, key, timeout).flatMap { response in
            guard case .refund(let made) = response else { return .failure(Self.noResponse) }
            return .success(GatewayRefund(made))
        }
    }

    package func fetchRefund(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayRefund> {
        await read(timeout) { book, now in book.refund(id, at: now).map { GatewayRefund($0) } }
    }

    /// Oldest first, which booking relies on to find the failure that a refund repeats.
    package func refunds(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayRefund]> {
        await read(timeout) { book, now in book.refunds(of: id, at: now).reversed().map { GatewayRefund($0) } }
    }

    package func fetchDispute(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayDispute> {
        await read(timeout) { book, now in book.dispute(id, at: now).map { GatewayDispute($0) } }
    }

    package func disputes(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayDispute]> {
        await read(timeout) { book, now in book.disputes(of: id, at: now).reversed().map { GatewayDispute($0) } }
    }

    // MARK: Requests

    private func read<Value>(
        _ timeout: Duration,
        _ body: (inout SandboxBook, Int64) -> Value?
    ) async -> GatewayResponse<Value> {
        switch await behaviorAfterDelay(timeout) {
        case .healthy: break
        case .refusing(let error): return .failure(error)
        case .slow, .requestLost, .responseLost: return await noResponse(for: timeout)
        }
        if world.with({ $0.isKeyExpired }) { return .failure(Self.expiredKey) }
        return world.with { body(&$0, now()) }.map { .success($0) } ?? .failure(Self.missing)
    }

    /// Waits out a delay, and returns the resulting behavior.
    private func behaviorAfterDelay(_ timeout: Duration) async -> Behavior {
        world.recordCall()
        let behavior = behavior()
        guard case .slow(let time) = behavior else { return behavior }
        try? await sleep(min(time, timeout))
        return time < timeout ? .healthy : .responseLost
    }

    private func noResponse<Value>(for timeout: Duration) async -> GatewayResponse<Value> {
        try? await sleep(timeout)
        return .failure(Self.noResponse)
    }

    /// A denied permission leaves read access.
    private func keyError(for command: SandboxCommand) -> GatewayError? {
        if world.with({ $0.isKeyExpired }) { return Self.expiredKey }
        let needed: GatewayPermission =
            switch command {
            case .createSession, .expireSession: .checkout
            case .refund: .refunds
            case .makeCustomer: .customers
            case .detach: .methods
            default: .intents
            }
        guard world.with({ $0.conditions.denied.contains(needed.rawValue) }) else { return nil }
        return GatewayError(status: 403, code: nil, message: "The key needs \(needed.title).")
    }

    private func request(
        _ command: SandboxCommand,
        _ key: String,
        _ timeout: Duration
    ) async -> GatewayResponse<SandboxResponse> {
        let behavior = await behaviorAfterDelay(timeout)
        if case .refusing(let error) = behavior { return .failure(error) }
        if case .requestLost = behavior { return await noResponse(for: timeout) }
        if let error = keyError(for: command) {
            guard case .healthy = behavior else { return await noResponse(for: timeout) }
            return .failure(error)
        }
        let response = world.with { $0.perform(command, key: key, at: now()) }
        if case .confirm = command, let payment = response.intent?.metadata["payment"] { world.use(payment) }
        if case .intentAfterCallback(_, let id) = response,
            let event = world.with({ book in book.events.first { $0.id == id } })
        {
            await callBack(event)
        }
        guard case .healthy = behavior, response != .silence else { return await noResponse(for: timeout) }
        switch response {
        case .refused(let code, let message):
            return .failure(GatewayError(status: 400, code: code.isEmpty ? nil : code, message: message))
        case .serverError: return .failure(GatewayError(status: 500, code: nil, message: "HTTP 500"))
        case .missing: return .failure(Self.missing)
        default: return .success(response)
        }
    }
}

extension [String: String] {
    fileprivate func adding(_ memo: ChargeMemo?) -> Self {
        merging((memo?.metadata ?? []).map { ($0.name, $0.value) }) { first, _ in first }
    }
}

extension SandboxResponse {
    fileprivate var intent: SandboxIntent? {
        switch self {
        case .intent(let intent), .intentAfterCallback(let intent, _), .declined(let intent): intent
        default: nil
        }
    }
}
