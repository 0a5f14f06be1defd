import DomainCore
import DomainNotifications
package import DomainPayments
import FoundationEssentials

extension StripeGateway {
    private static let sessionPaths = ["payment_intent.\(feePath)", "setup_intent"]
    /// Stripe's range is 30 minutes to 24 hours by its own clock. The margins allow for latency and a small skew.
    private static let lifetimes: ClosedRange<Int64> = (31 * 60)...(24 * 3_600 - 60)
    /// Fields that are not worth a failed payment: Stripe refuses them if this node's clock is wrong, or if its
    /// syntax is stricter than Gala's.
    private static let dispensableFields = ["expires_at", "customer_email", suffixField, captureField]
    /// By default Stripe captures in the background, and the fee would need a second read.
    private static let captureField = "payment_intent_data[capture_method]"
    private static let suffixField = "payment_intent_data[statement_descriptor_suffix]"
    private static let methodField = "payment_method_types[]"
    /// Some accounts make Stripe the merchant of record unless a session opts out, and then refuse this API version.
    private static let managedPayments = "managed_payments[enabled]"
    private static let locales: Set = [
        "bg", "cs", "da", "de", "el", "en", "en-GB", "es", "es-419", "et", "fi", "fil", "fr", "fr-CA", "hr", "hu", "id",
        "it", "ja", "ko", "lt", "lv", "ms", "mt", "nb", "nl", "pl", "pt", "pt-BR", "ro", "ru", "sk", "sl", "sv", "th",
        "tr", "vi", "zh", "zh-HK", "zh-TW",
    ]

    /// `POST /v1/checkout/sessions`
    ///
    /// The request is repeated without a field, under a new key, only after a rejection, which creates no session. An
    /// unknown outcome is returned as such: its session may exist, but nobody has the URL to pay it.
    package func createSession(
        _ order: CheckoutRequest,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<CheckoutSession> {
        await openSession(request(for: order, attempt: attempt), timeout).mapError(\.error)
    }

    func openSession(_ first: StripeRequest, _ timeout: Duration) async -> Result<CheckoutSession, StripeFailure> {
        let end = ContinuousClock.now + timeout
        var request = first
        var methodsRefusal: String?
        while true {
            let failure: StripeFailure
            switch await call(request, for: StripeSession.self, end - .now) {
            case .failure(let found): failure = found
            case .success(let found):
                var session = found.session
                session.methodsRefusal = methodsRefusal
                return .success(session)
            }
            if let name = Self.fieldToOmit(after: failure),
                let index = request.fields.firstIndex(where: { $0.name == name })
            {
                request.fields.remove(at: index)
                request.key?.append("-\(index)")
                continue
            }
            // A method that is not activated, or cannot pay this amount, must not keep cards from paying.
            let cardsOnly = request.fields.filter { $0.name != Self.methodField || $0.value == "card" }
            let isRejection = failure.error.kind == .rejected
            guard cardsOnly.count < request.fields.count, isRejection || failure.error.party == .payer else {
                return .failure(failure)
            }
            if isRejection { methodsRefusal = failure.error.message }
            request.fields = cardsOnly
            request.key?.append("-card")
        }
    }

    private static func fieldToOmit(after failure: StripeFailure) -> String? {
        guard failure.error.kind == .rejected, let name = failure.parameter else { return nil }
        if dispensableFields.contains(name) { return name }
        // Any other objection to the opt-out must not lead to a session that Stripe manages.
        return failure.error.code == "parameter_unknown" && name.hasPrefix("managed_payments") ? managedPayments : nil
    }

    func request(for order: CheckoutRequest, attempt: UInt64) -> StripeRequest {
        var request = StripeRequest(path: "/v1/checkout/sessions", key: Self.key(attempt, order.ledger))
        // Only cards are charged again later.
        var offered = [StripeMethod.card]
        var metadata = [(StripeMetadata.ledger, order.ledger)]
        let intentData: String
        var savesCard = true
        switch order.mode {
        case .payment(let payment, let money, let item):
            intentData = "payment_intent_data"
            savesCard = order.keepsCard
            metadata.append((StripeMetadata.payment, payment.description))
            request.add("mode", "payment")
            request.add("submit_type", order.submitType.rawValue)
            request.add("line_items[0][quantity]", "1")
            request.add("line_items[0][price_data][currency]", money.currency.code.lowercased())
            request.add("line_items[0][price_data][unit_amount]", String(StripeAmount.number(of: money)))
            request.add("line_items[0][price_data][product_data][name]", item.isEmpty ? "Payment" : item, limit: 250)
            request.add("payment_intent_data[setup_future_usage]", savesCard ? "off_session" : nil)
            request.add(Self.captureField, "automatic")
            request.add(Self.suffixField, StatementSuffix.text(for: order.statementName))
            if !savesCard { offered = methods.filter { $0.supports(money.currency) } }
        case .setup(let reference, let currency):
            intentData = "setup_intent_data"
            metadata.append((StripeMetadata.reference, reference))
            request.add("mode", "setup")
            request.add("currency", currency.code.lowercased())
        }
        for (name, value) in metadata {
            request.add("metadata[\(name)]", value)
            request.add("\(intentData)[metadata][\(name)]", value)
        }
        for (name, value) in order.memo?.metadata ?? [] { request.add("\(intentData)[metadata][\(name)]", value) }
        request.add("\(intentData)[description]", order.description, limit: StripeMetadata.maxLength)
        for method in offered { request.add(Self.methodField, method.rawValue) }
        request.add(Self.managedPayments, "false")
        request.add("success_url", order.successURL)
        request.add("cancel_url", order.cancelURL)
        let tags = [order.locale, order.locale.map { String($0.prefix { $0 != "-" }) }].compactMap { $0 }
        request.add("locale", tags.first(where: Self.locales.contains) ?? "auto")
        if let customer = order.customer {
            request.add("customer", customer)
        } else {
            request.add("customer_email", order.customerEmail)
            request.add("customer_creation", savesCard ? "always" : nil)
        }
        let lifetime = min(max(order.lifetime.components.seconds, Self.lifetimes.lowerBound), Self.lifetimes.upperBound)
        request.add("expires_at", String(Int64(Date().timeIntervalSince1970) + lifetime))
        return request
    }

    /// `GET /v1/checkout/sessions/{id}`
    package func fetchSession(_ id: String, timeout: Duration) async -> GatewayResponse<CheckoutSession> {
        await fetch(StripeSession.self, "checkout/sessions", id, expanding: Self.sessionPaths, timeout).map(\.session)
    }

    /// `GET /v1/checkout/sessions?payment_intent=`
    package func payerAddress(ofIntent id: String, timeout: Duration) async -> GatewayResponse<String?> {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        let request = StripeRequest(method: .get, path: "/v1/checkout/sessions", fields: [("payment_intent", id)])
        return await call(request, for: StripeList<StripePayer>.self, timeout)
            .map { $0.data.first { $0.intent == id }?.address }.mapError(\.error)
    }

    /// `POST /v1/checkout/sessions/{id}/expire`
    package func expireSession(
        _ id: String,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<CheckoutSession> {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        let end = ContinuousClock.now + timeout
        let request = StripeRequest(
            path: "/v1/checkout/sessions/\(id)/expire",
            fields: Self.expand(Self.sessionPaths),
            key: Self.key(attempt, nil) + "-\(id.suffix(64))"
        )
        let response = await call(request, for: StripeSession.self, timeout).map(\.session).mapError(\.error)
        guard case .failure(let error) = response, error.kind == .rejected else { return response }
        return await fetchSession(id, timeout: end - .now)
    }
}
