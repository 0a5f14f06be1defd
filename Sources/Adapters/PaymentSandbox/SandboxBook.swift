/// The state machine of a test payment gateway, which reproduces real gateways' behaviour on demand.
///
/// It is a deterministic value: responses depend only on the commands and their timestamps. `gala sandbox` can
/// therefore journal the commands, and simulations can run the same rules.
///
///     create ─▶ requires_confirmation ─confirm─▶ succeeded │ processing │ requires_action │ requires_payment_method
///                        └──────cancel──────▶ canceled ◀──────────────────────┴─────────────────┘
public struct SandboxBook: Sendable {
    /// The delay of every deferred outcome, in milliseconds.
    public static let lateness: Int64 = 2_000
    private static let cardGone = "expired_or_canceled_card"
    static let maxAmount: Int64 = 99_999_999_999_999_999

    /// A prefix that distinguishes this instance's IDs from those of others.
    private let name: String
    private var lastNumber = 0
    package private(set) var now: Int64 = 0
    var intents: [String: SandboxIntent] = [:]
    var refunds: [String: SandboxRefund] = [:]
    var disputes: [String: SandboxDispute] = [:]
    var refundsOfIntents: [String: [String]] = [:]
    public internal(set) var customers: Set<String> = []
    /// Saved cards, by payment method ID.
    var savedCards: [String: (card: SandboxCard, customer: String)] = [:]
    var balances: [String: Int64] = [:]
    var disputesOfIntents: [String: [String]] = [:]
    var sessions: [String: SandboxSession] = [:]
    var payouts: [String: SandboxPayout] = [:]
    /// Every change of the balance, oldest first.
    public internal(set) var transactions: [SandboxTransaction] = []
    /// Indexes into `transactions`, by ID.
    var transactionIndexes: [String: Int] = [:]
    /// By currency, the indexes of the `transactions` that are in no automatic payout.
    var unpaid: [String: [Int]] = [:]
    /// By the currency that is converted. The rate is in millionths.
    var conversions: [String: (currency: String, rate: Int64)] = [:]
    /// Whether API requests must be refused. The book itself checks no key.
    public private(set) var isKeyExpired = false
    public private(set) var areCallbacksLost = false
    public internal(set) var conditions = SandboxConditions()
    /// Oldest first.
    public internal(set) var endpoints: [SandboxEndpoint] = []
    private var responses = ResponseCache()
    /// Scheduled changes, in due order.
    private var changes: [(due: Int64, change: Change)] = []
    /// Events whose callbacks are not yet delivered, in due order.
    public private(set) var events: [SandboxEvent] = []

    enum Change {
        case pay(String)
        case decline(String)
        case finishRefund(String, failure: String?)
        case arrive(payout: String)
        case expireSession(String)
        case openDispute(String)
        case closeDispute(String)
    }

    public init(name: String) { self.name = name }

    // MARK: Reading

    /// Advances to `timestamp` and returns the payment intent, if it exists.
    public mutating func intent(_ id: String, at timestamp: Int64) -> SandboxIntent? {
        advance(to: timestamp)
        return intents[id]
    }

    /// Advances to `timestamp` and returns the refund, if it exists.
    public mutating func refund(_ id: String, at timestamp: Int64) -> SandboxRefund? {
        advance(to: timestamp)
        return refunds[id]
    }

    /// Advances to `timestamp` and returns the dispute, if it exists.
    public mutating func dispute(_ id: String, at timestamp: Int64) -> SandboxDispute? {
        advance(to: timestamp)
        return disputes[id]
    }

    /// Returns the refunds of a payment intent, newest first.
    public mutating func refunds(of intent: String, at timestamp: Int64) -> [SandboxRefund] {
        advance(to: timestamp)
        return (refundsOfIntents[intent] ?? []).reversed().compactMap { refunds[$0] }
    }

    /// Returns the merchant's balance by currency, including pending funds.
    public mutating func balance(at timestamp: Int64) -> [(currency: String, amount: Int64)] {
        advance(to: timestamp)
        return balances.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// Returns the undelivered events that are due at `timestamp`.
    public mutating func dueEvents(at timestamp: Int64) -> [SandboxEvent] {
        advance(to: timestamp)
        return Array(events.prefix { $0.due <= now })
    }

    // MARK: Commands

    /// Applies a command.
    ///
    /// - Parameters:
    ///   - key: The `Idempotency-Key`. Repeating a command with the same key returns the original response, even an
    ///     error.
    ///   - timestamp: Milliseconds since 1970. An earlier value does not move the clock back.
    public mutating func perform(_ command: SandboxCommand, key: String? = nil, at timestamp: Int64) -> SandboxResponse
    {
        advance(to: timestamp)
        if let key, let earlier = responses.find(key) {
            guard earlier.command == command else {
                return .refused("idempotency_error", "The idempotency key was used with other parameters.")
            }
            return earlier.response
        }
        let response = refusal(of: command) ?? apply(command)
        if let key { responses.keep(command, response, under: key) }
        return response
    }

    private mutating func apply(_ command: SandboxCommand) -> SandboxResponse {
        switch command {
        case .create(let amount, let currency, let source, let metadata, let customer, let keepsCard, let description):
            return create(amount, currency, source, metadata, customer, keepsCard: keepsCard ?? false, description)
        case .confirm(let id, let returnURL, let isOffSession):
            return confirm(id, returnURL, isOffSession: isOffSession ?? false)
        case .cancel(let id): return cancel(id)
        case .act(let id, let isWilling): return act(id, isWilling)
        case .refund(let id, let amount, let metadata): return refund(id, amount, metadata)
        case .makeCustomer: return .customer(newCustomer())
        case .deleteCustomer(let id):
            savedCards = savedCards.filter { $0.value.customer != id }
            return customers.remove(id) == nil ? .missing : .customerDeleted(id)
        case .detach(let method):
            return savedCards.removeValue(forKey: method) == nil ? .missing : .detached(method: method)
        case .delivered(let event):
            events.removeAll { $0.id == event }
            return .done
        case .createSession(let parameters): return createSession(parameters)
        case .submitCard(let id, let card, let method): return submit(card, as: method, to: id)
        case .expireSession(let id): return expireSession(id)
        case .openDispute(let id, let amount): return openDispute(of: id, amount)
        case .closeDispute(let id, let isWon, let returned): return closeDispute(id, isWon: isWon, returned: returned)
        case .failRefund(let id):
            finishRefund(id, failure: Self.cardGone)
            return refunds[id].map { .refund($0) } ?? .missing
        case .payOut(let currency, let amount):
            return payOut(amount, currency, arrivingAfter: conditions.delays.arrival)
        case .payOutInstantly(let currency): return payOutInstantly(currency)
        case .payOutAutomatically(let currency, let isReconciled):
            return payOutAutomatically(currency, isReconciled: isReconciled)
        case .reconcilePayout(let id): return reconcilePayout(id)
        case .failPayout(let id): return failPayout(id)
        case .chargeFee(let currency, let amount): return adjust(.fee, by: 0 &- amount, currency)
        case .adjust(let currency, let amount): return adjust(.adjustment, by: amount, currency)
        case .receiveOtherIncome(let currency, let amount):
            let response = create(amount, currency, SandboxCard.ok.rawValue, [:], nil, keepsCard: false, "Other income")
            guard case .intent(let intent) = response else { return response }
            return .intent(pay(intent))
        case .reserve(let currency, let amount): return adjust(.reserve, by: 0 &- amount, currency)
        case .convert(let currency, let target, let rate): return convert(currency, to: target, rate: rate)
        case .set(let change): return apply(change)
        case .expireRefunds:
            endWaitingRefunds(failure: "insufficient_funds")
            return .done
        case .expireErrors:
            responses.removeServerErrors()
            return .done
        case .topUp(let currency, let amount):
            let response = adjust(.topUp, by: max(0, amount), currency)
            return response == .done ? apply(.lacksFunds(false)) : response
        case .contribute(let currency, let amount): return adjust(.contribution, by: -max(0, amount), currency)
        case .createEndpoint(let url, let events): return createEndpoint(url, events)
        case .updateEndpoint(let id, let url, let events, let isEnabled):
            return updateEndpoint(id, url, events, isEnabled)
        case .deleteEndpoint(let id): return deleteEndpoint(id)
        case .setKey(let isExpired):
            isKeyExpired = isExpired
            return .done
        case .setCallbacks(let areLost):
            areCallbacksLost = areLost
            return .done
        }
    }

    mutating func newCustomer() -> String {
        let id = newID("cus")
        customers.insert(id)
        return id
    }

    private mutating func create(
        _ amount: Int64,
        _ currency: String,
        _ source: String,
        _ metadata: [String: String],
        _ customer: String?,
        keepsCard: Bool,
        _ description: String?
    ) -> SandboxResponse {
        guard amount > 0 else { return .refused("parameter_invalid_integer", "The amount must be greater than 0.") }
        guard amount <= Self.maxAmount else { return .refused("amount_too_large", "The amount is too large.") }
        if let customer, !customers.contains(customer) {
            return .refused("resource_missing", "There is no customer \(customer).")
        }
        let known = savedCards[source]
        guard let card = known?.card ?? SandboxCard(source: source), known.map({ $0.customer == customer }) ?? true
        else {
            return .refused("resource_missing", "The sandbox has no card \(source), or it is another customer's.")
        }
        guard card != .wrongMode else {
            return .refused(
                "resource_missing",
                "No such token: '\(source)'; a similar object exists in test mode, but a live mode key was used to make this request."
            )
        }
        let id = newID("pi")
        let intent = SandboxIntent(
            id: id,
            amount: amount,
            currency: currency,
            card: card,
            metadata: metadata,
            created: now,
            method: known == nil ? "pm" + id.dropFirst(2) : source,
            customer: customer,
            keepsCard: keepsCard,
            description: description
        )
        intents[intent.id] = intent
        return .intent(intent)
    }

    private mutating func confirm(_ id: String, _ returnURL: String?, isOffSession: Bool) -> SandboxResponse {
        guard var intent = intents[id] else { return .missing }
        guard intent.session == nil else { return Self.ownedBySession }
        guard intent.status == .requiresConfirmation else { return Self.unexpected(intent) }
        intent.returnURL = returnURL
        intents[id] = intent
        switch intent.card {
        case .customerFails where isOffSession: return .declined(decline(intent))
        case .doNotTryAgain where isOffSession: return .declined(decline(intent, code: "do_not_try_again"))
        case .authenticationRequired where isOffSession:
            return .declined(decline(intent, code: "authentication_required"))
        case .action where isOffSession:
            // A saved card is already authorized and needs no further confirmation.
            return savedCards[intent.method] == nil ? .declined(decline(intent)) : .intent(pay(intent))
        case .ok, .refundLate, .refundFails, .disputeWon, .disputeLost, .customerFails, .doNotTryAgain,
            .authenticationRequired:
            return .intent(pay(intent))
        case .declined, .wrongMode: return .declined(decline(intent))
        case .late, .twice: return .intent(wait(intent, for: .pay(id)))
        case .lateDeclined: return .intent(wait(intent, for: .decline(id)))
        case .timeout:
            _ = pay(intent, callbackDelay: Self.lateness)
            return .silence
        case .early:
            let paid = pay(intent)
            return .intentAfterCallback(paid, event: events.last { $0.object == .intent(paid) }?.id ?? "")
        case .reordered:
            let paid = pay(intent)
            var earlier = intent
            earlier.status = .processing
            emit("payment_intent.processing", .intent(earlier))
            return .intent(paid)
        case .action:
            intent.status = .requiresAction
            intents[id] = intent
            emit("payment_intent.requires_action", .intent(intent))
            return .intent(intent)
        }
    }

    private mutating func cancel(_ id: String) -> SandboxResponse {
        guard var intent = intents[id] else { return .missing }
        guard intent.session == nil else { return Self.ownedBySession }
        switch intent.status {
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction: break
        case .processing, .succeeded, .canceled: return Self.unexpected(intent)
        }
        intent.status = .canceled
        intents[id] = intent
        emit("payment_intent.canceled", .intent(intent))
        return .intent(intent)
    }

    private mutating func act(_ id: String, _ isWilling: Bool) -> SandboxResponse {
        guard let intent = intents[id] else { return .missing }
        guard intent.status == .requiresAction else { return Self.unexpected(intent) }
        return .intent(isWilling ? pay(intent) : decline(intent))
    }

    private mutating func refund(_ id: String, _ amount: Int64?, _ metadata: [String: String]) -> SandboxResponse {
        guard var intent = intents[id] else { return .missing }
        guard intent.status == .succeeded else { return Self.unexpected(intent) }
        guard (disputesOfIntents[id] ?? []).allSatisfy({ disputes[$0]?.status == .won }) else {
            return .refused("charge_disputed", "The charge is disputed.")
        }
        let left = intent.amount - intent.refunded
        guard left > 0 else { return .refused("charge_already_refunded", "The charge has already been refunded.") }
        let amount = amount ?? left
        guard (1...left).contains(amount) else {
            return .refused("amount_too_large", "The refund is greater than what is left of the charge (\(left)).")
        }
        let refund = SandboxRefund(
            id: newID("re"),
            intent: id,
            amount: amount,
            currency: intent.currency,
            metadata: metadata,
            created: now,
            status: intent.card == .refundLate || conditions.lacksFunds ? .pending : .succeeded,
            awaitsFunds: conditions.lacksFunds
        )
        refunds[refund.id] = refund
        refundsOfIntents[id, default: []].append(refund.id)
        intent.refunded += amount
        intents[id] = intent
        record("txn_\(refund.id)", .refund(refund.id), -amount, intent.currency)
        emit("refund.created", .refund(refund))
        switch intent.card {
        case _ where refund.awaitsFunds: break
        case .refundLate: schedule(.finishRefund(refund.id, failure: nil))
        case .refundFails: schedule(.finishRefund(refund.id, failure: Self.cardGone))
        default: break
        }
        return .refund(refund)
    }

    // MARK: Outcomes

    mutating func pay(_ intent: SandboxIntent, callbackDelay delay: Int64 = 0) -> SandboxIntent {
        var intent = intent
        intent.status = .succeeded
        intent.failure = nil
        intent.declineCode = nil
        // The ID is derived, so that journals of earlier releases are replayed with the same IDs.
        let isStandalone = conditions.hasStandaloneFees
        intent.transaction = record(
            "txn_\(intent.id)",
            .charge(intent.id),
            intent.amount,
            intent.currency,
            availableAt: now + conditions.delays.pending,
            fee: { isStandalone ? 0 : $0 / 100 }
        )
        intents[intent.id] = intent
        if intent.keepsCard, let customer = intent.customer { savedCards[intent.method] = (intent.card, customer) }
        emit("payment_intent.succeeded", .intent(intent), after: delay)
        if intent.card == .twice { emit("payment_intent.succeeded", .intent(intent)) }
        if intent.card == .disputeWon || intent.card == .disputeLost { schedule(.openDispute(intent.id)) }
        return intent
    }

    mutating func decline(_ intent: SandboxIntent, code: String = "generic_decline") -> SandboxIntent {
        var intent = intent
        intent.status = .requiresPaymentMethod
        intent.failure = "Your card was declined."
        intent.declineCode = code
        intents[intent.id] = intent
        emit("payment_intent.payment_failed", .intent(intent))
        return intent
    }

    private mutating func wait(_ intent: SandboxIntent, for change: Change) -> SandboxIntent {
        var intent = intent
        intent.status = .processing
        intents[intent.id] = intent
        emit("payment_intent.processing", .intent(intent))
        schedule(change)
        return intent
    }

    /// Changes that are due at the same time keep the order in which they were scheduled.
    mutating func schedule(_ change: Change, at time: Int64? = nil) {
        let due = time ?? now + Self.lateness
        changes.insert((due, change), at: changes.lastIndex { $0.due <= due }.map { $0 + 1 } ?? 0)
    }

    mutating func advance(to timestamp: Int64) {
        while let next = changes.first, next.due <= timestamp {
            now = max(now, next.due)
            changes.removeFirst()
            switch next.change {
            case .pay(let id): if let intent = intents[id] { _ = pay(intent) }
            case .decline(let id): if let intent = intents[id] { _ = decline(intent) }
            case .finishRefund(let id, let failure): finishRefund(id, failure: failure)
            case .arrive(let id): arrive(id)
            case .expireSession(let id): _ = expireSession(id)
            case .openDispute(let id):
                if case .dispute(let dispute) = openDispute(of: id, nil) { schedule(.closeDispute(dispute.id)) }
            case .closeDispute(let id):
                guard disputes[id]?.status == .needsResponse else { break }
                _ = closeDispute(id, isWon: disputes[id]?.intent.card == .disputeWon, returned: 0)
            }
        }
        now = max(now, timestamp)
    }

    /// Ends a refund, unless it has failed already.
    mutating func finishRefund(_ id: String, failure: String?) {
        guard var refund = refunds[id], refund.status != .failed else { return }
        refund.status = failure == nil ? .succeeded : .failed
        refund.failure = failure
        refund.awaitsFunds = false
        refunds[id] = refund
        if failure != nil {
            record("txn_\(id)_failure", .refundFailure(id), refund.amount, refund.currency)
            intents[refund.intent]?.refunded -= refund.amount
        }
        emit(failure == nil ? "refund.updated" : "charge.refund.updated", .refund(refund))
    }

    mutating func emit(_ type: String, _ object: SandboxEvent.Object, after delay: Int64 = 0) {
        let event = SandboxEvent(id: newID("evt"), type: type, object: object, due: now + delay)
        if areCallbacksLost { return }
        let index = events.lastIndex { $0.due <= event.due }.map { $0 + 1 } ?? 0
        events.insert(event, at: index)
    }

    mutating func newID(_ kind: String) -> String {
        lastNumber += 1
        return "\(kind)_\(name)\(lastNumber)"
    }

    private static let ownedBySession = SandboxResponse.refused(
        "payment_intent_unexpected_state",
        "The PaymentIntent belongs to a Checkout Session. Expire the session instead."
    )

    static func unexpected(_ intent: SandboxIntent) -> SandboxResponse {
        .refused(
            "payment_intent_unexpected_state",
            "The PaymentIntent has the status \(intent.status.rawValue), which does not allow this."
        )
    }
}

/// Recent responses by idempotency key. Once full, holds between one and two times ``capacity``.
private struct ResponseCache {
    typealias Entry = (command: SandboxCommand, response: SandboxResponse)

    private static let capacity = 10_000

    private var newer: [String: Entry] = [:]
    private var older: [String: Entry] = [:]

    func find(_ key: String) -> Entry? { newer[key] ?? older[key] }

    mutating func removeServerErrors() {
        newer = newer.filter { $0.value.response != .serverError }
        older = older.filter { $0.value.response != .serverError }
    }

    mutating func keep(_ command: SandboxCommand, _ response: SandboxResponse, under key: String) {
        if newer.count >= Self.capacity {
            older = newer
            newer = [:]
        }
        newer[key] = (command, response)
    }
}
