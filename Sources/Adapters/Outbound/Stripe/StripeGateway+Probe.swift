import DomainCore
import DomainNotifications
package import DomainPayments

/// Stripe has no request that lists a key's permissions. It checks them before it looks for an object, so a request
/// about an object that does not exist gets 403 without the permission, and 400 or 404 with it.
extension StripeGateway {
    /// Within the limits of every payment method, in minor units.
    private static let probeAmount: Int64 = 50_000

    package func probe(ledger: String? = nil, timeout: Duration) async -> GatewayResponse<GatewayProbe> {
        let end = ContinuousClock.now + timeout
        let account = await account(timeout: timeout)
        if case .failure(let error) = account, !error.lacksPermission { return .failure(error) }
        let currency = currencies?.min() ?? (try? account.get())?.balances.first?.currency ?? Currency("USD")
        async let denied = missingPermissions(end - .now)
        var probe = GatewayProbe(mode: mode)
        if let currency, let error = await tryCheckout(in: currency, ledger, &probe, until: end) {
            return .failure(error)
        }
        return await denied.map { missing in
            probe.missing = missing
            return probe
        }
    }

    private func missingPermissions(_ timeout: Duration) async -> GatewayResponse<[GatewayPermission]> {
        await withTaskGroup(of: (GatewayPermission, Result<Ignored, StripeFailure>).self) { group in
            for permission in GatewayPermission.allCases {
                group.addTask { (permission, await self.call(permission.request, for: Ignored.self, timeout)) }
            }
            var missing: Set<GatewayPermission> = []
            for await (permission, response) in group {
                guard case .failure(let failure) = response else { continue }
                guard failure.isConclusive else { return .failure(failure.error) }
                if failure.error.lacksPermission { missing.insert(permission) }
            }
            return .success(GatewayPermission.allCases.filter(missing.contains))
        }
    }

    /// Opens a session as for a gift, and expires it. Returns an error that leaves the result open.
    private func tryCheckout(
        in currency: Currency,
        _ ledger: String?,
        _ probe: inout GatewayProbe,
        until end: ContinuousClock.Instant
    ) async -> GatewayError? {
        let money = Money(Self.probeAmount, currency)
        var order = CheckoutRequest(
            .payment(PaymentID(1), money, item: "Set-up check"),
            successURL: "https://example.org/"
        )
        order.ledger = ledger
        let attempt = UInt64.random(in: 0 ... .max)
        var request = request(for: order, attempt: attempt)
        request.fields.removeAll { $0.name.contains(StripeMetadata.payment) }
        switch await openSession(request, end - .now) {
        case .success(let session):
            probe.currency = currency
            probe.methodsRefusal = session.methodsRefusal
            // If this fails, the session expires on its own. Nobody has its URL.
            _ = await expireSession(session.id, attempt: attempt, timeout: end - .now)
        case .failure(let failure):
            guard failure.isConclusive else { return failure.error }
            if failure.error.lacksPermission { probe.checkoutDenial = failure.error.message }
            if failure.status == 400, failure.error.party != .payer { probe.checkoutRefusal = failure.error.message }
        }
        return nil
    }
}

private struct Ignored: Decodable {}

extension StripeFailure {
    /// A compatible server that lacks a route responds with 404 or 405.
    fileprivate var isConclusive: Bool { [400, 403, 404, 405].contains(status) }
}

extension GatewayPermission {
    /// A request that needs the permission and changes nothing.
    fileprivate var request: StripeRequest {
        switch self {
        case .checkout: .init(path: "/v1/checkout/sessions/cs_gala_probe/expire")
        case .intents: .init(path: "/v1/payment_intents/pi_gala_probe/cancel")
        case .refunds: .init(path: "/v1/refunds", fields: [("payment_intent", "pi_gala_probe")])
        case .customers: .init(path: "/v1/customers/cus_gala_probe")
        case .methods: .init(path: "/v1/payment_methods/pm_gala_probe/detach")
        case .setups: .init(method: .get, path: "/v1/setup_intents/seti_gala_probe")
        case .charges: .init(method: .get, path: "/v1/charges/ch_gala_probe")
        case .disputes: .init(method: .get, path: "/v1/disputes/dp_gala_probe")
        case .balance:
            .init(
                method: .get,
                path: "/v1/balance_transactions",
                fields: [("limit", "1"), ("expand[]", "data.source")]
            )
        case .payouts: .init(method: .get, path: "/v1/payouts/po_gala_probe")
        }
    }
}
