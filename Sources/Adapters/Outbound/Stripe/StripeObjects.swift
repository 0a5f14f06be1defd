import DomainCore
import DomainPayments

// The members of Stripe's objects that Gala reads.

/// The keys of Gala's metadata.
enum StripeMetadata {
    static let payment = "gala_payment"
    static let refund = "gala_refund"
    static let ledger = "gala_ledger"
    static let reference = "gala_reference"
    static let description = "gala_description"
    /// Stripe's limit for a value, in characters.
    static let maxLength = 500
}

/// A member that is an ID unless the request expanded it.
struct Expandable<Object: Decodable & Sendable>: Decodable {
    let id: String?
    let object: Object?

    init(from decoder: any Decoder) throws {
        if let id = try? decoder.singleValueContainer().decode(String.self) {
            self.id = id
            object = nil
        } else {
            id = try? StripeObjectID(from: decoder).id
            object = try Object(from: decoder)
        }
    }
}

/// Any Stripe object, decoded only for its ID.
struct StripeObjectID: Decodable { let id: String }

/// An intent, decoded only for its owner.
struct StripeOwner: Decodable {
    let metadata: [String: String]?

    var payment: PaymentID? { metadata?[StripeMetadata.payment].flatMap { PaymentID($0) } }
    var ledger: String? { metadata?[StripeMetadata.ledger] }
}

/// One page of a list.
struct StripeList<Item: Decodable & Sendable>: Decodable {
    let data: [Item]
    let hasMore: Bool?

    private enum CodingKeys: String, CodingKey {
        case data
        case hasMore = "has_more"
    }
}

struct StripeIntent: Decodable {
    let id: String
    let amount: Int64
    let currency: String
    let status: String
    let livemode: Bool?
    let metadata: [String: String]?
    let nextAction: NextAction?
    let lastPaymentError: StripeErrorObject?
    let latestCharge: Expandable<Charge>?
    let customer: String?
    let paymentMethod: String?
    let created: Int64?

    private enum CodingKeys: String, CodingKey {
        case id, amount, currency, status, livemode, metadata, customer, created
        case nextAction = "next_action"
        case lastPaymentError = "last_payment_error"
        case latestCharge = "latest_charge"
        case paymentMethod = "payment_method"
    }

    struct NextAction: Decodable {
        let redirect: Redirect?

        private enum CodingKeys: String, CodingKey { case redirect = "redirect_to_url" }
    }

    struct Redirect: Decodable { let url: String? }

    struct Charge: Decodable {
        let transaction: Expandable<StripeSettlement>?
        let method: MethodDetails?
        let created: Int64?

        private enum CodingKeys: String, CodingKey {
            case created
            case transaction = "balance_transaction"
            case method = "payment_method_details"
        }
    }

    struct MethodDetails: Decodable { let type: String? }

    var intent: PaymentIntent {
        let money = StripeAmount.money(amount, currency)
        let settled = latestCharge?.object?.transaction?.object?.settled
        let owner = StripeOwner(metadata: metadata)
        var intent = PaymentIntent(
            id: id,
            payment: owner.payment,
            money: money,
            status: progress,
            actionURL: nextAction?.redirect?.url,
            reason: lastPaymentError?.message,
            fee: settled?.currency == money?.currency ? settled?.fee : nil,
            keptCard: paymentMethod.flatMap { method in customer.map { KeptCard(method: method, customer: $0) } }
        )
        intent.ledger = owner.ledger
        intent.decline = lastPaymentError?.decline
        intent.settled = settled
        intent.method = GatewayMethod(latestCharge?.object?.method?.type)
        intent.charged = latestCharge?.object?.created.map { Instant(stripeTime: $0) }
        intent.memo = metadata.flatMap { ChargeMemo(metadata: $0) }
        intent.created = created.map { Instant(stripeTime: $0) }
        intent.mode = livemode.map { $0 ? .live : .test }
        return intent
    }

    private var progress: PaymentIntent.Status {
        switch status {
        case "requires_payment_method": .requiresPaymentMethod
        case "requires_confirmation": .requiresConfirmation
        case "requires_action": .requiresAction
        case "succeeded": .succeeded
        case "canceled": .canceled
        // Includes statuses that Stripe may add later: treat them as undecided.
        default: .processing
        }
    }
}

struct StripeSession: Decodable {
    let id: String
    let status: String?
    let mode: String
    let paymentStatus: String
    let url: String?
    let expiresAt: Int64
    let livemode: Bool?
    let metadata: [String: String]?
    let amountTotal: Int64?
    let currency: String?
    let customer: String?
    let intent: Expandable<StripeIntent>?
    let setup: Expandable<Setup>?

    private enum CodingKeys: String, CodingKey {
        case id, status, mode, url, livemode, metadata, currency, customer
        case paymentStatus = "payment_status"
        case expiresAt = "expires_at"
        case amountTotal = "amount_total"
        case intent = "payment_intent"
        case setup = "setup_intent"
    }

    struct Setup: Decodable {
        let status: String
        let customer: String?
        let paymentMethod: String?

        private enum CodingKeys: String, CodingKey {
            case status, customer
            case paymentMethod = "payment_method"
        }
    }

    var session: CheckoutSession {
        var session = CheckoutSession(id: id, status: progress, expiresAt: Instant(stripeTime: expiresAt))
        let owner = StripeOwner(metadata: metadata)
        session.url = url
        session.payment = owner.payment
        session.ledger = owner.ledger
        session.reference = metadata?[StripeMetadata.reference]
        session.money = amountTotal.flatMap { amount in currency.flatMap { StripeAmount.money(amount, $0) } }
        session.intent = intent?.object?.intent
        session.mode = livemode.map { $0 ? .live : .test }
        if session.status == .complete, let customer = customer ?? setup?.object?.customer ?? intent?.object?.customer,
            let method = setup?.object?.paymentMethod ?? intent?.object?.paymentMethod
        {
            session.keptCard = KeptCard(method: method, customer: customer)
        }
        return session
    }

    private var progress: CheckoutSession.Status {
        switch status {
        case "open": .open
        case "expired": .expired
        case "complete" where mode == "setup" ? setup?.object?.status == "succeeded" : paymentStatus == "paid":
            .complete
        // The payment has failed after the payer left the page, which cannot be used again.
        case "complete" where ["requires_payment_method", "canceled"].contains(intent?.object?.status): .expired
        default: .processing
        }
    }
}

/// A session, decoded only for its payer.
struct StripePayer: Decodable {
    let intent: String?
    private let prefilled: String?
    private let details: Details?

    private struct Details: Decodable { let email: String? }

    private enum CodingKeys: String, CodingKey {
        case intent = "payment_intent"
        case prefilled = "customer_email"
        case details = "customer_details"
    }

    var address: String? { prefilled ?? details?.email }
}

struct StripeRefund: Decodable, Identifiable {
    let id: String
    let amount: Int64
    let currency: String
    let status: String?
    let metadata: [String: String]?
    let failureReason: String?
    let pendingReason: String?
    let intent: Expandable<StripeOwner>?

    private enum CodingKeys: String, CodingKey {
        case id, amount, currency, status, metadata
        case failureReason = "failure_reason"
        case pendingReason = "pending_reason"
        case intent = "payment_intent"
    }

    var refund: GatewayRefund {
        let progress: GatewayRefund.Status =
            switch status {
            case "succeeded": .succeeded
            case "failed", "canceled": .failed(reason: failureReason ?? "The card does not take the money.")
            default: .pending
            }
        var refund = GatewayRefund(refund: metadata?[StripeMetadata.refund].flatMap { RefundID($0) }, status: progress)
        refund.id = id
        refund.intent = intent?.id
        refund.money = StripeAmount.money(amount, currency)
        refund.ledger = metadata?[StripeMetadata.ledger]
        refund.failureCode = failureReason
        refund.awaitsFunds = progress == .pending && pendingReason == "insufficient_funds"
        refund.isCanceled = status == "canceled"
        return refund
    }
}

struct StripeDispute: Decodable, Identifiable {
    let id: String
    let amount: Int64
    let currency: String
    let status: String?
    let intent: Expandable<StripeOwner>?
    let transactions: [StripeSettlement]?
    let evidence: Evidence?

    struct Evidence: Decodable {
        let dueBy: Int64?

        private enum CodingKeys: String, CodingKey { case dueBy = "due_by" }
    }

    private enum CodingKeys: String, CodingKey {
        case id, amount, currency, status
        case intent = "payment_intent"
        case transactions = "balance_transactions"
        case evidence = "evidence_details"
    }

    var dispute: GatewayDispute {
        // A prevented dispute is final too. Stripe has either blocked it, which moves no money, or resolved it by
        // repaying the payer. Only its balance transactions tell which, and whatever they have withdrawn stays withdrawn.
        let isLost = status == "lost" || status == "prevented"
        var dispute = GatewayDispute(id: id, payment: intent?.object?.payment, movements: [], isLost: isLost)
        dispute.isWon = status == "won"
        dispute.intent = intent?.id
        dispute.ledger = intent?.object?.ledger
        dispute.money = StripeAmount.money(amount, currency)
        if status == "needs_response" || status == "warning_needs_response" {
            dispute.respondBy = evidence?.dueBy.map { min(Instant(stripeTime: $0), .latest) }
        }
        guard let disputed = dispute.money else { return dispute }
        // Stripe documents no order. Within one second, the withdrawal is the earlier one.
        let ordered = (transactions ?? []).sorted { ($0.created ?? 0, $0.amount) < ($1.created ?? 0, $1.amount) }
        let amounts = ordered.compactMap { transaction in
            transaction.settled.map { settled in
                let scale = StripeAmount.scale(of: disputed.currency) / StripeAmount.scale(of: settled.currency)
                return (settled: settled, rate: transaction.exchangeRate.map { $0 * scale })
            }
        }
        dispute.movements = GatewayDispute.Movement.movements(of: amounts, disputed: disputed, isWon: dispute.isWon)
        return dispute
    }
}

extension Instant {
    init(stripeTime seconds: Int64) { self.init(milliseconds: UInt64(clamping: min(seconds, .max / 1_000)) * 1_000) }
}
