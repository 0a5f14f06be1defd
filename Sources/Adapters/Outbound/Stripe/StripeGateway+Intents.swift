import DomainCore
import DomainNotifications
package import DomainPayments

extension StripeGateway {
    /// Expands an intent to include Stripe's fee.
    static let feePath = "latest_charge.balance_transaction"
    /// Some implementations of Stripe's API, such as localstripe, lack these fields. A payment needs none of them.
    private static let optionalIntentFields = ["description", "statement_descriptor_suffix", "capture_method"]

    /// `POST /v1/payment_intents`
    package func createIntent(
        _ charge: CardCharge,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<PaymentIntent> {
        let end = ContinuousClock.now + timeout
        var request = StripeRequest(path: "/v1/payment_intents", key: Self.key(attempt, charge.ledger))
        request.add("amount", String(StripeAmount.number(of: charge.money)))
        request.add("currency", charge.money.currency.code.lowercased())
        request.add("payment_method_types[]", "card")
        // By default Stripe captures in the background, and may take an hour to create the balance transaction.
        request.add("capture_method", "automatic")
        request.add("metadata[\(StripeMetadata.payment)]", charge.payment.description)
        request.add("metadata[\(StripeMetadata.ledger)]", charge.ledger)
        for (name, value) in charge.memo?.metadata ?? [] { request.add("metadata[\(name)]", value) }
        request.add("description", charge.description, limit: StripeMetadata.maxLength)
        request.add("statement_descriptor_suffix", StatementSuffix.text(for: charge.statementName))
        if charge.source.hasPrefix("tok_") {
            request.add("payment_method_data[type]", "card")
            request.add("payment_method_data[card][token]", charge.source)
        } else {
            request.add("payment_method", charge.source)
        }
        request.add("customer", charge.keptCard?.customer)
        // An account can have Stripe send receipts to the customer's address, which may be a former one.
        // A failure must not decide the charge. The next renewal deletes the address again.
        if let card = charge.keptCard { _ = await deleteAddress(ofCustomer: card.customer, timeout: timeout / 4) }
        if charge.keepsCard {
            // Stripe saves cards on customers. This customer has only this card and no personal data.
            let customer = StripeRequest(path: "/v1/customers", key: Self.key(attempt, charge.ledger) + "-customer")
            switch await call(customer, for: StripeObjectID.self, timeout) {
            case .success(let made): request.fields += [("customer", made.id), ("setup_future_usage", "off_session")]
            case .failure(let failure): return .failure(failure.error)
            }
        }
        let response = await changeIntent(request, end - .now)
        guard case .failure(let error) = response, error.kind == .rejected,
            ["description", "descriptor", "capture_method"].contains(where: { error.message.contains($0) })
        else { return response }
        var plain = StripeRequest(path: "/v1/payment_intents", key: Self.key(attempt, charge.ledger) + "-plain")
        plain.fields = request.fields.filter { !Self.optionalIntentFields.contains($0.name) }
        return await changeIntent(plain, end - .now)
    }

    /// `POST /v1/payment_intents/{id}/confirm`
    package func confirmIntent(
        _ id: String,
        returnURL: String?,
        isUnattended: Bool,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<PaymentIntent> {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        var request = StripeRequest(path: "/v1/payment_intents/\(id)/confirm", key: Self.key(attempt, id))
        request.add("return_url", returnURL)
        request.add("off_session", isUnattended ? "true" : nil)
        request.add("expand[]", Self.feePath)
        return await changeIntent(request, timeout)
    }

    /// `POST /v1/payment_intents/{id}/cancel`
    package func cancelIntent(_ id: String, attempt: UInt64, timeout: Duration) async -> GatewayResponse<PaymentIntent>
    {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        return await changeIntent(
            StripeRequest(path: "/v1/payment_intents/\(id)/cancel", key: Self.key(attempt, id)),
            timeout
        )
    }

    /// `GET /v1/payment_intents/{id}`
    package func fetchIntent(_ id: String, timeout: Duration) async -> GatewayResponse<PaymentIntent> {
        await fetch(StripeIntent.self, "payment_intents", id, expanding: [Self.feePath], timeout).map(\.intent)
    }

    /// `GET /v1/payment_intents?customer=`
    package func intents(ofCustomer id: String, timeout: Duration) async -> GatewayResponse<[PaymentIntent]> {
        // Without its filter, the list would be that of all customers.
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        let request = StripeRequest(
            method: .get,
            path: "/v1/payment_intents",
            fields: [("customer", id), ("limit", "100")]
        )
        return await call(request, for: StripeList<StripeIntent>.self, timeout)
            .map { $0.data.filter { $0.customer == id }.map(\.intent) }.mapError(\.error)
    }

    /// `POST /v1/customers/{id}`
    package func deleteAddress(ofCustomer id: String, timeout: Duration) async -> GatewayResponse<Void> {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        let request = StripeRequest(path: "/v1/customers/\(id)", fields: [("email", "")])
        return await call(request, for: StripeObjectID.self, timeout).map { _ in () }.mapError(\.error)
    }

    /// `POST /v1/payment_methods/{id}/detach`
    package func detachCard(_ card: KeptCard, timeout: Duration) async -> GatewayResponse<KeptCard> {
        guard Self.isID(card.method) else { return .failure(Self.invalidID) }
        let request = StripeRequest(path: "/v1/payment_methods/\(card.method)/detach")
        return await call(request, for: StripeObjectID.self, timeout).map { _ in card }.mapError(\.error)
    }

    private func changeIntent(_ request: StripeRequest, _ timeout: Duration) async -> GatewayResponse<PaymentIntent> {
        await call(request, for: StripeIntent.self, timeout).map(\.intent).flatMapError { failure in
            // A declined card and an unexpected state come with the intent. Other errors leave it as it was.
            guard let intent = failure.intent?.intent, intent.status != .requiresConfirmation,
                failure.error.party != .account
            else { return .failure(failure.error) }
            return .success(intent)
        }
    }
}
