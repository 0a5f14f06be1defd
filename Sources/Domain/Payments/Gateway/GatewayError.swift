package import DomainNotifications

/// Why a gateway request failed.
package struct GatewayError: Error, Hashable, Sendable {
    package var kind: Kind
    /// The gateway's error code, such as `charge_already_refunded`.
    package var code: String?
    /// The explanation. It is meant for the payer if the kind is `card` or an amount limit, and otherwise for the
    /// operator.
    package var message: String
    /// Whether a refused key is valid, but lacks the permission for this request.
    package private(set) var lacksPermission = false

    package enum Kind: Hashable, Sendable {
        /// The card cannot be used.
        case card(CardDecline)
        case amountTooSmall
        case amountTooLarge
        /// The key is wrong, has expired or lacks a permission, or the account is not activated.
        case keyRefused
        /// The gateway has paused or closed the account. Its objects can still be read.
        case accountRefused
        /// A test card or test object was used with a live key, or the reverse.
        case wrongMode
        /// The request was not processed because of a rate limit or a full queue. It can be retried.
        case rateLimited
        /// The gateway has no such object.
        case notFound
        /// The gateway rejected the request for another reason; see ``GatewayError/code``.
        case rejected
        /// This node has no gateway that can serve the request.
        case unsupported
        /// The request may have had an effect.
        case unknown
    }

    package init(_ kind: Kind, code: String? = nil, _ message: String) {
        self.kind = kind
        self.code = code
        self.message = message
    }

    /// Whether this request certainly had no effect. It says nothing about earlier attempts.
    package var hadNoEffect: Bool { kind != .unknown }

    /// The party that caused the error, or nil if that depends on the request.
    package var party: FailureParty? {
        switch kind {
        case .card, .amountTooSmall, .amountTooLarge: .payer
        case .keyRefused, .accountRefused, .wrongMode: .account
        case .rateLimited: .throttle
        case .unknown: .outage
        case .rejected: lacksFunds ? .account : nil
        case .notFound, .unsupported: nil
        }
    }

    /// Whether the account's balance does not cover the request.
    var lacksFunds: Bool { code == "balance_insufficient" }

    /// Whether the gateway has rejected a request without objecting to its card or to the state of its object.
    var isUnexplained: Bool {
        guard kind == .rejected, code?.hasPrefix("parameter") ?? true else { return false }
        return !message.contains("PaymentMethod")
    }

    /// Whether a refund was refused because the payer already has all or part of the money, by a refund or a
    /// chargeback.
    package var isAlreadyRepaid: Bool { kind == .amountTooLarge || Self.meansAlreadyRepaid(code) }

    static func meansAlreadyRepaid(_ code: String?) -> Bool {
        switch code {
        case "charge_already_refunded", "charge_disputed", "charge_for_pending_refund_disputed",
            "refund_disputed_payment":
            true
        default: false
        }
    }
}

extension GatewayError {
    /// Classifies an error response in Stripe's format.
    ///
    /// - Parameter decline: Set if the error's type is `card_error`.
    package init(status: Int, code: String?, message: String, decline: CardDecline? = nil) {
        let kind: Kind
        switch (status, code) {
        case (401, _), (403, _): kind = .keyRefused
        case (429, _), (400, "rate_limit"): kind = .rateLimited
        // An earlier request with this key may have had an effect.
        case (_, "idempotency_error"), (_, "idempotency_key_in_use"): kind = .unknown
        case _ where ![400, 402, 404].contains(status): kind = .unknown
        case (_, "api_key_expired"), (_, "secret_key_required"), (_, "testmode_charges_only"): kind = .keyRefused
        case (_, "livemode_mismatch"): kind = .wrongMode
        case (_, "amount_too_small"): kind = .amountTooSmall
        case (_, "amount_too_large"): kind = .amountTooLarge
        case (400, "account_invalid"), (400, "account_closed"): kind = .accountRefused
        // Stripe has no codes for these cases.
        case (400, nil) where message.contains("account cannot currently"): kind = .accountRefused
        case _ where message.contains("a similar object exists in"): kind = .wrongMode
        default: kind = decline.map { .card($0) } ?? (status == 404 ? .notFound : .rejected)
        }
        self.init(kind, code: code, message)
        lacksPermission = status == 403
    }
}

/// Why a card was declined.
package struct CardDecline: Hashable, Sendable {
    /// The error code, such as `card_declined` or `expired_card`.
    package var code: String?
    /// The issuer's reason, such as `insufficient_funds`.
    package var declineCode: String?
    /// The issuer's advice, such as `do_not_try_again`.
    package var advice: String?

    package init(code: String? = nil, declineCode: String? = nil, advice: String? = nil) {
        self.code = code
        self.declineCode = declineCode
        self.advice = advice
    }

    /// Whether the card must not be charged again without its owner.
    package var forbidsRetry: Bool {
        !Self.finalCodes.isDisjoint(with: [advice, declineCode, code].compactMap(\.self))
    }

    private static let finalCodes: Set = [
        "do_not_try_again", "lost_card", "stolen_card", "pickup_card", "revocation_of_authorization",
        "revocation_of_all_authorizations", "stop_payment_order", "authentication_required", "incorrect_number",
        "transaction_not_allowed", "highest_risk_level",
    ]
}

/// A gateway's response, for callers that only need to know whether a retry could succeed.
package enum GatewayResult<Value: Hashable & Sendable>: Hashable, Sendable {
    /// The request succeeded.
    case done(Value)
    /// The gateway rejected the request, which had no effect.
    case refused(reason: String)
    /// The request may or may not have had an effect: no response, a full queue or a gateway error.
    case unknown(reason: String)

    /// Converts a response, and drops the class of its error. A refused key or account, a rate limit and an unknown
    /// outcome become `unknown`. Every other error becomes `refused`, including a wrong mode and a lack of funds.
    package init(_ response: GatewayResponse<Value>) {
        switch response {
        case .success(let value): self = .done(value)
        case .failure(let error):
            switch error.kind {
            case .keyRefused, .accountRefused, .rateLimited, .unknown: self = .unknown(reason: error.message)
            case .card, .amountTooSmall, .amountTooLarge, .wrongMode, .notFound, .rejected, .unsupported:
                self = .refused(reason: error.message)
            }
        }
    }
}
