import DomainCore
import DomainNotifications
import KVStore

/// The state of a charge, as reported by the gateway.
enum ChargeState: Hashable {
    /// There was no usable response, so the state is unknown.
    case unknown(reason: String)
    /// The gateway has not decided yet.
    case wait
    /// The payer must go to this URL, to confirm with their bank or to enter a card on the gateway's page.
    case action(String)
    /// The money was taken. The fee is nil until the gateway reports it.
    case succeeded(fee: Int64?)
    /// The money was not taken, and never will be.
    case declined(reason: String)

    /// Whether there is neither an outcome nor a URL to store in the payment.
    var isInconclusive: Bool {
        switch self {
        case .unknown, .wait: true
        case .action, .succeeded, .declined: false
        }
    }
}

/// A charge state and the intent that it applies to. If another node has meanwhile attached a different intent to the
/// payment, the report must be ignored.
package struct ChargeReport: Hashable {
    /// The gateway's intent id, or nil if no intent was created.
    var intent: String?
    var state: ChargeState
    /// Why the charge was declined.
    var cause: DeclineCause?
    /// The party that caused an unknown state, if a request to the gateway has failed.
    var party: FailureParty?
    /// Whether the decline holds only if no second confirmation has been claimed.
    var assumesOneConfirmation = false
    /// The checkout session that was created or read.
    var session: String?
    /// The card that the session saved.
    var keptCard: KeptCard?
    /// See ``Checkout/turn``.
    var turn: Instant?
    /// The time before which the payment's first job has nothing to do.
    var firstPoll: Instant?
    /// The payment method of a successful charge, or nil for a card.
    var method: GatewayMethod?
    /// When a successful charge was made, by the gateway's clock.
    var charged: Instant?

    init(_ intent: String?, _ state: ChargeState) {
        self.intent = intent
        self.state = state
    }

    init(succeeded intent: PaymentIntent) {
        self.init(intent.id, .succeeded(fee: intent.fee))
        method = intent.method
        charged = intent.charged
    }
}

/// The next step for a payment, given the state of its intent.
///
///     requires confirmation ─▶ confirm ─▶ succeeded │ processing │ requires action │ requires payment method
///               │                                                       │                     │ declined
///               └─ 30 min ─────────────────────▶ cancel ◀─ 30 min, or no return URL ◀─────────┘
///
/// A declined intent is cancelled before the payment ends, because a confirmation still in flight could otherwise
/// charge it. The intent of an *abandoned* payment, whose purchase is no longer wanted, is cancelled too, unless the
/// gateway is processing it or has charged it.
enum ChargeStep: Hashable {
    /// This attempt needs no further call to the gateway. The payment itself may still be processing.
    case end(ChargeReport)
    case confirm
    case cancel(DeclineCause, message: String? = nil)

    /// How long the payer has to confirm with their bank, and how long after its start a payment may be charged.
    static let confirmationTimeout = Duration.minutes(30)

    init(_ intent: PaymentIntent, of payment: Payment, at now: Instant) {
        switch intent.status {
        case .succeeded: self = .end(ChargeReport(succeeded: intent))
        case .processing: self = .end(ChargeReport(intent.id, .wait))
        case .canceled:
            let cause = Self.cause(ofCancelled: intent, payment, at: now)
            self = .end(ChargeReport(intent.id, declined: cause, intent.reason ?? "The payment was cancelled."))
        case .requiresPaymentMethod: self = .cancel(DeclineCause(intent.decline), message: intent.reason)
        case .requiresConfirmation where payment.isAbandoned, .requiresAction where payment.isAbandoned:
            self = .cancel(.cancelled)
        case .requiresConfirmation: self = payment.isTooOldToCharge(at: now) ? .cancel(.timedOut) : .confirm
        case .requiresAction:
            guard payment.returnURL != nil, let url = intent.actionURL else {
                self = .cancel(.card, message: "The bank requires confirmation, which needs a returnUrl.")
                return
            }
            if let since = payment.actionSince, now.duration(since: since) > Self.confirmationTimeout {
                self = .cancel(.expired)
            } else {
                self = .end(ChargeReport(intent.id, .action(url)))
            }
        }
    }

    /// Infers why an intent was cancelled, if the response to the cancellation was lost or staff cancelled the intent.
    private static func cause(ofCancelled intent: PaymentIntent, _ payment: Payment, at now: Instant) -> DeclineCause {
        if intent.decline != nil || intent.reason != nil { return DeclineCause(intent.decline) }
        if payment.isAbandoned { return .cancelled }
        // The gateway reports no decline, so the card is not the cause.
        guard payment.isTooOldToCharge(at: now) else { return payment.isUnattended ? .unavailable : .cancelled }
        return payment.actionSince == nil ? .timedOut : .expired
    }
}

extension Payments {
    /// The maximum number of steps in one attempt to advance a charge. No normal charge needs so many.
    private static let maxSteps = 6

    /// Advances a charge as far as currently possible by creating, confirming, reading or cancelling its intent.
    ///
    /// - Parameter known: The payment's intent, if a callback has caused it to be fetched. Such an intent is not
    ///   confirmed here.
    func advanceCharge(of payment: Payment, _ known: PaymentIntent? = nil, timeout: Duration) async -> ChargeReport {
        let gateway: any PaymentGateway
        do { gateway = try await matchingGateway() } catch {
            return ChargeReport(payment.intent, .unknown(reason: error.reason))
        }
        if let checkout = payment.checkout, payment.intent == nil {
            return await advanceCheckout(of: payment, checkout, at: gateway, timeout: timeout)
        }
        let end = services.now.advanced(by: timeout)
        if let known { return await advance(known, of: payment, .never, at: gateway, until: end) }
        if let id = payment.intent {
            switch await observed(gateway.fetchIntent(id, timeout: timeout)) {
            case .success(let found): return await advance(found, of: payment, .afterClaim, at: gateway, until: end)
            case .failure(let error): return ChargeReport(id, failed: error)
            }
        }
        // Only an intent stored in the payment is ever confirmed, so no money was taken.
        if payment.isAbandoned { return ChargeReport(nil, declined: .cancelled) }
        if payment.isTooOldToCharge(at: services.now) { return ChargeReport(nil, declined: .timedOut) }
        if let report = await reportOfEarlierCharge(for: payment, at: gateway, timeout: timeout) { return report }
        switch await createIntent(for: payment, at: gateway, timeout: timeout) {
        case .failure(let error):
            guard let cause = await cause(of: error, charging: payment) else { return ChargeReport(nil, failed: error) }
            return ChargeReport(nil, declined: cause, error.message)
        case .success(let made):
            guard await attach(made, of: payment) else {
                return ChargeReport(nil, .unknown(reason: "The charge could not be stored, or another node owns it."))
            }
            return await advance(made, of: payment, .first, at: gateway, until: end)
        }
    }

    private func createIntent(
        for payment: Payment,
        at gateway: any PaymentGateway,
        timeout: Duration
    ) async -> GatewayResponse<PaymentIntent> {
        var charge = CardCharge(payment: payment.id, money: payment.money, source: payment.source)
        charge.keepsCard = payment.keepsCard
        charge.keptCard = payment.keptCard
        charge.description = payment.dashboardText
        charge.memo = payment.memo
        if payment.isUnattended { charge.statementName = await statementName(of: payment) }
        do { charge.ledger = try await ledger.id() } catch {
            return .failure(GatewayError(.unknown, "The store cannot be read now."))
        }
        return await send { await gateway.createIntent(charge, attempt: $0, timeout: timeout) }
    }

    /// The caller's right to confirm an intent.
    private enum Confirming {
        /// The caller has just attached the intent, which claimed the first confirmation.
        case first
        /// The caller must first commit a new ``ConfirmationClaim``.
        case afterClaim
        /// The caller only reacts to a callback, and leaves the confirmation to others.
        case never
    }

    private func advance(
        _ start: PaymentIntent,
        of payment: Payment,
        _ right: Confirming,
        at gateway: any PaymentGateway,
        until end: Instant
    ) async -> ChargeReport {
        var intent = start
        let id = start.id
        for round in 0..<Self.maxSteps {
            let step = ChargeStep(intent, of: payment, at: services.now)
            if case .end(let report) = step { return report }
            if step == .confirm, round == 0, right != .first {
                guard right == .afterClaim, await claimConfirmation(of: payment) else { return ChargeReport(id, .wait) }
            }
            let left = end.duration(since: services.now)
            guard left > .zero else { return ChargeReport(id, .unknown(reason: "The gateway timed out.")) }
            if case .cancel(let cause, let message) = step {
                return await cancel(ChargeReport(id, declined: cause, message), id, at: gateway, timeout: left)
            }
            let response = await send {
                await gateway.confirmIntent(
                    id,
                    returnURL: payment.returnURL,
                    isUnattended: payment.isUnattended,
                    attempt: $0,
                    timeout: left
                )
            }
            switch response {
            case .success(let next):
                await recordAcceptedPayment()
                if payment.isUnattended { await incidents.resolve(.renewalRefused) }
                intent = next
            case .failure(let error):
                guard let cause = await cause(of: error, charging: payment) else {
                    return ChargeReport(id, failed: error)
                }
                var decline = ChargeReport(id, declined: cause, error.message)
                if error.kind == .keyRefused {
                    // With a refused key, the intent can be neither read nor cancelled. Declining the payment is safe
                    // only if no other confirmation was sent.
                    guard right == .first, round == 0 else { return ChargeReport(id, failed: error) }
                    decline.assumesOneConfirmation = true
                    return decline
                }
                // An earlier confirmation may have arrived after all. Otherwise the request itself was rejected.
                guard case .success(let next) = await observed(gateway.fetchIntent(id, timeout: left)) else {
                    return ChargeReport(id, failed: error)
                }
                if next.status == .requiresConfirmation || next.status == .requiresPaymentMethod && cause != .rejected {
                    return await cancel(decline, id, at: gateway, timeout: left)
                }
                intent = next
            }
        }
        return ChargeReport(id, .unknown(reason: "The charge made no progress at the gateway."))
    }

    /// Cancels an intent, and returns `decline` once the gateway has done so.
    private func cancel(
        _ decline: ChargeReport,
        _ intent: String,
        at gateway: any PaymentGateway,
        timeout: Duration
    ) async -> ChargeReport {
        switch await send({ await gateway.cancelIntent(intent, attempt: $0, timeout: timeout) }) {
        case .success(let ended): ended.status == .canceled ? decline : ChargeReport(intent, .wait)
        case .failure(let error): ChargeReport(intent, failed: error)
        }
    }

    /// Attaches an intent to a payment and claims its first confirmation. A payment never gets a second intent.
    ///
    /// - Returns: Whether `intent` is the payment's intent and may therefore be confirmed.
    func attach(_ intent: PaymentIntent, of known: Payment) async -> Bool {
        for _ in 0..<3 {
            let noted = try? await services.database.transact { txn in
                let key = PaymentKeys.payment(known.id, of: known.payer)
                guard let old = try await txn.record(Payment.self, at: key)?.record, old.status == .processing
                else { return false }
                var payment = old
                if payment.intent != nil { return payment.intent == intent.id }
                payment.intent = intent.id
                if payment.keepsCard { payment.keptCard = intent.keptCard }
                payment.confirmation = .init(1, at: try await txn.now())
                try await txn.save(payment, replacing: old)
                return true
            }
            if let noted { return noted.value }
        }
        return false
    }
}
