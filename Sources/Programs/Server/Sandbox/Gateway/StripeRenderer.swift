import PaymentSandbox

/// Renders sandbox objects in Stripe's format: the members that its types require, and those that payment clients read.
///
/// An intent's charge and a dispute's intent are always expanded. Other references are expanded on request.
struct StripeRenderer: Sendable {
    /// The sandbox's base URL.
    let site: String
    let isLive: Bool

    private static let cardOnly = StripeView.list(["card"])

    func intent(_ intent: SandboxIntent) -> StripeView {
        var action = StripeView.null
        if intent.status == .requiresAction {
            let redirect: StripeView = [
                "url": .text("\(site)/pay/\(intent.id)"), "return_url": .optional(intent.returnURL),
            ]
            action = ["type": "redirect_to_url", "redirect_to_url": redirect]
        }
        let error: StripeView? = intent.failure.map { failure in
            [
                "type": "card_error", "code": "card_declined", "decline_code": .optional(intent.declineCode),
                "message": .text(failure),
            ]
        }
        let received: Int64 = intent.status == .succeeded ? intent.amount : 0
        let usage: StripeView = intent.keepsCard ? "off_session" : .null
        let charge = intent.transaction.map { self.charge(intent, .text(intent.id), transaction($0)) }
        return [
            "id": .text(intent.id), "object": "payment_intent", "amount": .number(intent.amount),
            "amount_capturable": .number(0), "amount_received": .number(received), "capture_method": "automatic",
            "confirmation_method": "automatic", "currency": .text(intent.currency), "created": .time(intent.created),
            "description": .optional(intent.description), "livemode": .flag(isLive),
            "metadata": .metadata(intent.metadata), "status": .text(intent.status.rawValue), "next_action": action,
            "last_payment_error": error ?? .null, "payment_method": .text(intent.method),
            "payment_method_types": Self.cardOnly, "customer": .optional(intent.customer), "setup_future_usage": usage,
            "latest_charge": charge ?? .null,
        ]
    }

    private func charge(_ intent: SandboxIntent, _ intentView: StripeView, _ transaction: StripeView) -> StripeView {
        [
            "id": .text("ch_\(intent.id)"), "object": "charge", "amount": .number(intent.amount),
            "amount_captured": .number(intent.amount), "amount_refunded": .number(intent.refunded),
            "billing_details": [:], "captured": .flag(true),
            "created": .time(intent.transaction?.created ?? intent.created),
            "currency": .text(intent.currency), "disputed": .flag(intent.isDisputed), "livemode": .flag(isLive),
            "metadata": .metadata(intent.metadata), "paid": .flag(true), "payment_intent": intentView,
            "refunded": .flag(intent.refunded == intent.amount), "status": "succeeded",
            "balance_transaction": transaction, "payment_method_details": ["type": .text(intent.methodType ?? "card")],
        ]
    }

    func refund(_ refund: SandboxRefund, intent: StripeView? = nil) -> StripeView {
        [
            "id": .text(refund.id), "object": "refund", "amount": .number(refund.amount),
            "balance_transaction": .text("txn_\(refund.id)"), "charge": .text("ch_\(refund.intent)"),
            "currency": .text(refund.currency), "created": .time(refund.created),
            "metadata": .metadata(refund.metadata),
            "payment_intent": intent ?? .text(refund.intent), "status": .text(refund.status.rawValue),
            "failure_reason": .optional(refund.failure),
            "pending_reason": .optional(refund.awaitsFunds ? "insufficient_funds" : nil),
        ]
    }

    func dispute(_ dispute: SandboxDispute) -> StripeView {
        let details: StripeView = [
            "has_evidence": .flag(false), "past_due": .flag(false), "submission_count": .number(0),
            "due_by": .time(dispute.dueBy),
        ]
        return [
            "id": .text(dispute.id), "object": "dispute", "amount": .number(dispute.amount),
            "currency": .text(dispute.intent.currency), "created": .time(dispute.created),
            "charge": .text("ch_\(dispute.intent.id)"), "evidence": [:], "evidence_details": details,
            "is_charge_refundable": .flag(dispute.status == .won), "livemode": .flag(isLive), "metadata": [:],
            "payment_intent": intent(dispute.intent), "status": .text(dispute.status.rawValue), "reason": "fraudulent",
            "balance_transactions": .list(dispute.movements.map { transaction($0) }),
        ]
    }

    func payout(_ payout: SandboxPayout) -> StripeView {
        let reconciliation = payout.isReconciled ? "completed" : payout.isAutomatic ? "in_progress" : "not_applicable"
        let status = payout.hasFailed ? "failed" : payout.hasArrived ? "paid" : "in_transit"
        return [
            "id": .text(payout.id), "object": "payout", "amount": .number(payout.amount),
            "arrival_date": .time(payout.arrival), "automatic": .flag(payout.isAutomatic),
            "created": .time(payout.created),
            "currency": .text(payout.currency), "livemode": .flag(isLive), "method": "standard",
            "reconciliation_status": .text(reconciliation), "source_type": "card",
            "status": .text(status), "type": "bank_account", "failure_code": .optional(payout.failure?.code),
            "failure_message": .optional(payout.failure?.message),
        ]
    }

    // MARK: Checkout

    /// - Parameters:
    ///   - expanded: The session's intent, if it is to be expanded.
    ///   - expandsSetup: Whether to expand the setup intent.
    func session(
        _ session: SandboxSession,
        intent expanded: SandboxIntent? = nil,
        expandsSetup: Bool = false
    ) -> StripeView {
        let parameters = session.parameters
        let isSetup = parameters.amount == nil
        let paymentStatus = isSetup ? "no_payment_required" : session.status == .complete ? "paid" : "unpaid"
        let amount: StripeView = parameters.amount.map { .number($0) } ?? .null
        let intent: StripeView = expanded.map { self.intent($0) } ?? .optional(session.intent)
        let setup: StripeView = !isSetup ? .null : expandsSetup ? setupIntent(session) : .text("seti_\(session.id)")
        let methods: StripeView = parameters.methods.map { .list($0.map(StripeView.text)) } ?? Self.cardOnly
        let url: String? = session.status == .open ? "\(site)/checkout/\(session.id)" : nil
        return [
            "id": .text(session.id), "object": "checkout.session", "amount_subtotal": amount, "amount_total": amount,
            "automatic_tax": ["enabled": .flag(false)], "cancel_url": .optional(parameters.cancelURL),
            "created": .time(session.created), "currency": .text(parameters.currency), "custom_fields": .list([]),
            "custom_text": [:], "customer": .optional(session.customer),
            "customer_email": .optional(parameters.customerEmail), "expires_at": .time(parameters.expiresAt),
            "livemode": .flag(isLive), "locale": .optional(parameters.locale),
            "metadata": .metadata(parameters.metadata),
            "mode": .text(isSetup ? "setup" : "payment"), "payment_intent": intent,
            "payment_method_types": methods,
            "payment_status": .text(paymentStatus), "setup_intent": setup, "shipping_options": .list([]),
            "status": .text(session.status.rawValue), "submit_type": .optional(parameters.submitType),
            "success_url": .text(parameters.successURL), "url": .optional(url),
        ]
    }

    func setupIntent(_ session: SandboxSession) -> StripeView {
        let status =
            switch session.status {
            case .open: "requires_payment_method"
            case .complete: "succeeded"
            case .expired: "canceled"
            }
        return [
            "id": .text("seti_\(session.id)"), "object": "setup_intent", "created": .time(session.created),
            "customer": .optional(session.customer), "description": .optional(session.parameters.description),
            "livemode": .flag(isLive), "metadata": .metadata(session.parameters.intentMetadata),
            "payment_method": .optional(session.savedMethod), "payment_method_types": Self.cardOnly,
            "status": .text(status), "usage": "off_session",
        ]
    }

    // MARK: Balance

    func balance(of book: inout SandboxBook, at now: Int64) -> StripeView {
        var available = [StripeView]()
        var pending = [StripeView]()
        for (currency, amount) in book.balance(at: now) {
            let part = book.pendingFunds(in: currency)
            available.append(["currency": .text(currency), "amount": .number(amount &- part)])
            if part != 0 { pending.append(["currency": .text(currency), "amount": .number(part)]) }
        }
        return [
            "object": "balance", "available": .list(available), "pending": .list(pending), "livemode": .flag(isLive),
        ]
    }

    /// - Parameters:
    ///   - expanded: The source, if it is to be expanded.
    ///   - now: The time of the status; nil for the transaction's creation.
    func transaction(
        _ transaction: SandboxTransaction,
        source expanded: StripeView? = nil,
        at now: Int64? = nil
    ) -> StripeView {
        let (type, category, source): (String, String, String?) =
            switch transaction.source {
            case .charge(let id): ("charge", "charge", "ch_\(id)")
            case .refund(let id): ("refund", "refund", id)
            case .refundFailure(let id): ("refund_failure", "refund_failure", id)
            case .dispute(let id): ("adjustment", transaction.amount < 0 ? "dispute" : "dispute_reversal", id)
            case .payout(let id): ("payout", "payout", id)
            case .payoutFailure(let id): ("payout_failure", "payout_reversal", id)
            case .fee: ("stripe_fee", "fee", nil)
            case .adjustment: ("adjustment", "other_adjustment", nil)
            case .topUp: ("topup", "topup", nil)
            case .contribution: ("contribution", "contribution", nil)
            case .minimumBalance where transaction.amount < 0:
                ("payout_minimum_balance_hold", "payout_minimum_balance_hold", nil)
            case .minimumBalance: ("payout_minimum_balance_release", "payout_minimum_balance_release", nil)
            case .reserve: ("reserved_funds", "risk_reserved_funds", nil)
            case .advance where transaction.amount < 0: ("advance_funding", "advance_funding", nil)
            case .advance: ("advance", "advance", nil)
            }
        let fee: StripeView = [
            "amount": .number(transaction.fee), "currency": .text(transaction.currency), "type": "stripe_fee",
        ]
        let fees: [StripeView] = transaction.fee == 0 ? [] : [fee]
        let rate: StripeView = transaction.rate.map { .decimal(Double($0) / 1_000_000) } ?? .null
        let status = transaction.availableAt > now ?? transaction.created ? "pending" : "available"
        return [
            "id": .text(transaction.id), "object": "balance_transaction", "amount": .number(transaction.amount),
            "available_on": .time(transaction.availableAt), "created": .time(transaction.created),
            "currency": .text(transaction.currency), "exchange_rate": rate, "fee": .number(transaction.fee),
            "fee_details": .list(fees), "net": .number(transaction.amount - transaction.fee),
            "reporting_category": .text(category), "source": expanded ?? .optional(source), "status": .text(status),
            "type": .text(type),
        ]
    }

    /// Renders the current state of a transaction's source, or nil if it has none.
    func source(of transaction: SandboxTransaction, expandsIntent: Bool, in book: inout SandboxBook) -> StripeView? {
        switch transaction.source {
        case .charge(let id):
            return book.intent(id, at: 0).map {
                charge($0, expandsIntent ? intent($0) : .text(id), .text(transaction.id))
            }
        case .refund(let id), .refundFailure(let id):
            guard let found = book.refund(id, at: 0) else { return nil }
            return refund(found, intent: expandsIntent ? book.intent(found.intent, at: 0).map { intent($0) } : nil)
        case .dispute(let id): return book.dispute(id, at: 0).map { dispute($0) }
        case .payout(let id), .payoutFailure(let id): return book.payout(id, at: 0).map { payout($0) }
        case .fee, .adjustment, .topUp, .contribution, .minimumBalance, .reserve, .advance: return nil
        }
    }

    // MARK: Other objects

    func customer(_ id: String, created: Int64) -> StripeView {
        ["id": .text(id), "object": "customer", "created": .time(created), "livemode": .flag(isLive)]
    }

    func detachedMethod(_ id: String, created: Int64) -> StripeView {
        [
            "id": .text(id), "object": "payment_method", "billing_details": [:], "created": .time(created),
            "customer": .null, "livemode": .flag(isLive), "type": "card",
        ]
    }

    func endpoint(_ endpoint: SandboxEndpoint, secret: String? = nil) -> StripeView {
        [
            "id": .text(endpoint.id), "object": "webhook_endpoint", "api_version": "2024-06-20",
            "created": .time(endpoint.created), "enabled_events": .list(endpoint.events.map(StripeView.text)),
            "livemode": .flag(isLive), "metadata": [:], "secret": .optional(secret),
            "status": .text(endpoint.isEnabled ? "enabled" : "disabled"), "url": .text(endpoint.url),
        ]
    }

    func event(_ event: SandboxEvent) -> StripeView {
        let object =
            switch event.object {
            case .intent(let found): intent(found)
            case .refund(let found): refund(found)
            case .dispute(let found): dispute(found)
            case .session(let found): session(found)
            case .payout(let found): payout(found)
            }
        return [
            "id": .text(event.id), "object": "event", "api_version": "2024-06-20", "created": .time(event.due),
            "livemode": .flag(isLive), "pending_webhooks": .number(1), "type": .text(event.type),
            "data": ["object": object], "request": .null,
        ]
    }
}
