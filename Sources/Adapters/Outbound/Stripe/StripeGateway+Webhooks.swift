package import DomainPayments

/// A URL to which Stripe sends events.
package struct StripeWebhookEndpoint: Decodable, Identifiable, Sendable {
    /// The events that nodes act on.
    package static let events = [
        "charge.dispute.closed", "charge.dispute.created", "charge.dispute.funds_reinstated",
        "charge.dispute.funds_withdrawn", "charge.dispute.updated", "charge.refund.updated", "charge.refunded",
        "checkout.session.async_payment_failed", "checkout.session.async_payment_succeeded",
        "checkout.session.completed", "checkout.session.expired", "payment_intent.canceled",
        "payment_intent.payment_failed", "payment_intent.processing", "payment_intent.requires_action",
        "payment_intent.succeeded", "payout.canceled", "payout.failed", "payout.paid",
        "payout.reconciliation_completed", "refund.created", "refund.updated", "setup_intent.setup_failed",
    ]

    package let id: String
    package let url: String
    package let events: [String]
    /// The signing secret. Stripe returns it only when the endpoint is created.
    package let secret: String?
    private let status: String

    package var isEnabled: Bool { status == "enabled" }

    private enum CodingKeys: String, CodingKey {
        case id, url, secret, status
        case events = "enabled_events"
    }
}

extension StripeGateway {
    /// `GET /v1/webhook_endpoints`
    package func webhookEndpoints(timeout: Duration) async -> GatewayResponse<[StripeWebhookEndpoint]> {
        await list(StripeWebhookEndpoint.self, "webhook_endpoints", ofIntent: nil, timeout)
    }

    /// `POST /v1/webhook_endpoints`
    package func createWebhookEndpoint(url: String, timeout: Duration) async -> GatewayResponse<StripeWebhookEndpoint> {
        let fields = [("api_version", Self.apiVersion), ("description", "Gala")]
        return await saveEndpoint(StripeRequest(path: "/v1/webhook_endpoints", fields: fields), url, timeout)
    }

    /// `POST /v1/webhook_endpoints/{id}`. Sets the URL and the events, and enables the endpoint. Its secret stays.
    package func updateWebhookEndpoint(
        _ id: String,
        url: String,
        timeout: Duration
    ) async -> GatewayResponse<StripeWebhookEndpoint> {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        let request = StripeRequest(path: "/v1/webhook_endpoints/\(id)", fields: [("disabled", "false")])
        return await saveEndpoint(request, url, timeout)
    }

    /// `DELETE /v1/webhook_endpoints/{id}`
    package func deleteWebhookEndpoint(_ id: String, timeout: Duration) async -> GatewayResponse<Void> {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        let request = StripeRequest(method: .delete, path: "/v1/webhook_endpoints/\(id)")
        return await call(request, for: StripeObjectID.self, timeout).map { _ in }.mapError(\.error)
    }

    private func saveEndpoint(
        _ draft: StripeRequest,
        _ url: String,
        _ timeout: Duration
    ) async -> GatewayResponse<StripeWebhookEndpoint> {
        var request = draft
        request.key = Self.key(.random(in: 0 ... .max), "webhook")
        request.add("url", url)
        for event in StripeWebhookEndpoint.events { request.add("enabled_events[]", event) }
        return await call(request, for: StripeWebhookEndpoint.self, timeout).mapError(\.error)
    }
}
