import DomainCore
import DomainNotifications
package import DomainPayments

extension StripeGateway {
    /// The maximum number of list requests for one list.
    private static let maxPages = 10

    /// `POST /v1/refunds`. A retry first calls `GET /v1/refunds`, because idempotency keys expire after a day.
    package func createRefund(
        _ refund: CardRefund,
        isRepeated: Bool,
        timeout: Duration
    ) async -> GatewayResponse<GatewayRefund> {
        // A partial refund may be an amount that Stripe cannot represent.
        if let fault = StripeAmount.fault(in: refund.money) {
            return .failure(GatewayError(.rejected, code: fault.code, fault.detail))
        }
        let end = ContinuousClock.now + timeout
        var known: [GatewayRefund] = []
        if isRepeated {
            switch await refunds(ofIntent: refund.intent, timeout: timeout) {
            case .success(let found): known = found
            case .failure(let error) where error.party == .account || error.party == .throttle:
                return .failure(error)
            // A refused lookup is not a refused refund.
            case .failure(let error): return .failure(GatewayError(.unknown, error.message))
            }
        }
        var request = StripeRequest(path: "/v1/refunds")
        switch refund.step(after: known) {
        case .found(let found): return .success(found)
        case .request(let key): request.key = key
        }
        request.add("payment_intent", refund.intent)
        request.add("amount", String(StripeAmount.number(of: refund.money)))
        request.add("metadata[\(StripeMetadata.refund)]", refund.refund.description)
        request.add("metadata[\(StripeMetadata.ledger)]", refund.ledger)
        request.add("metadata[\(StripeMetadata.description)]", refund.description, limit: StripeMetadata.maxLength)
        return await call(request, for: StripeRefund.self, end - .now).map(\.refund).mapError { failure in
            var error = failure.error
            // Stripe may refuse more than the unrefunded rest without a code.
            if error.kind == .rejected, error.code == nil, failure.parameter == "amount" {
                error.kind = .amountTooLarge
            }
            return error
        }
    }

    /// `GET /v1/refunds/{id}`
    package func fetchRefund(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayRefund> {
        await fetch(StripeRefund.self, "refunds", id, timeout).map(\.refund)
    }

    /// `GET /v1/refunds`
    package func refunds(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayRefund]> {
        await list(StripeRefund.self, "refunds", ofIntent: id, timeout).map { $0.map(\.refund) }
    }

    /// `GET /v1/disputes/{id}`
    package func fetchDispute(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayDispute> {
        await fetch(StripeDispute.self, "disputes", id, expanding: ["payment_intent"], timeout).map(\.dispute)
    }

    /// `GET /v1/disputes`
    package func disputes(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayDispute]> {
        await list(StripeDispute.self, "disputes", ofIntent: id, expanding: ["data.payment_intent"], timeout)
            .map { $0.map(\.dispute) }
    }

    /// Reads all pages, and returns the items oldest first.
    func list<Item: Decodable & Sendable & Identifiable<String>>(
        _ type: Item.Type,
        _ collection: String,
        ofIntent intent: String?,
        expanding paths: [String] = [],
        _ timeout: Duration
    ) async -> GatewayResponse<[Item]> {
        let end = ContinuousClock.now + timeout
        var items: [Item] = []
        for _ in 0..<Self.maxPages {
            var request = StripeRequest(method: .get, path: "/v1/\(collection)", fields: Self.expand(paths))
            request.add("payment_intent", intent)
            request.add("limit", "100")
            request.add("starting_after", items.last?.id)
            switch await call(request, for: StripeList<Item>.self, end - .now) {
            case .success(let page):
                items += page.data
                if page.hasMore != true { return .success(items.reversed()) }
            case .failure(let failure): return .failure(failure.error)
            }
        }
        return .failure(GatewayError(.unknown, "there are too many \(collection) to list"))
    }
}
