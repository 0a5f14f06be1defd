import DomainCore
import DomainNotifications
import KVStore

/// Turns the gateway's responses into metrics and incidents.
extension Payments {
    /// Sends a gateway request with a fresh attempt number for its idempotency key, and records its error.
    package func send<Value>(_ request: (UInt64) async -> GatewayResponse<Value>) async -> GatewayResponse<Value> {
        guard let number = try? await services.ids.mint(1)[0] else {
            return .failure(GatewayError(.rateLimited, "No ids are currently available."))
        }
        return await observed(request(number))
    }

    /// Records the error of a gateway response, if any. Also renews the request's snapshot, because the response may be
    /// newer than the snapshot.
    package func observed<Value>(_ response: GatewayResponse<Value>) async -> GatewayResponse<Value> {
        ReadScope.renew()
        if case .failure(let error) = response { await record(error) }
        return response
    }

    func record(_ error: GatewayError) async {
        switch error.kind {
        case .keyRefused:
            await record(.keyRefused, error.lacksPermission ? .gatewayPermissions : .gatewayKey, error.message)
        case .accountRefused: await record(.accountRefused, .gatewayAccount, error.message)
        case .wrongMode: await record(.wrongMode, .gatewayMode, error.message)
        case .rateLimited: await monitor.record(.rateLimited)
        case .unknown: await monitor.record(.noResponse)
        case .card, .amountTooSmall, .amountTooLarge, .notFound, .rejected, .unsupported: break
        }
    }

    func record(_ error: GatewayMonitor.ErrorClass, _ kind: Incident.Kind, _ detail: String) async {
        await monitor.record(error)
        await incidents.raise(kind, detail)
    }

    /// Resolves the incidents about the key, the account and the mode, after the gateway has accepted a confirmation or
    /// opened a page.
    func recordAcceptedPayment() async {
        for kind in [Incident.Kind.gatewayKey, .gatewayAccount, .gatewayMode] { await incidents.resolve(kind) }
    }

    /// Returns why an error ends a charge, or nil if the error may go away on a retry.
    ///
    /// In an off-session payment, only the card comes from the payer. A rejection that does not concern the card is
    /// therefore reported to the operator.
    func cause(of error: GatewayError, charging payment: Payment) async -> DeclineCause? {
        guard payment.isUnattended, error.isUnexplained else { return DeclineCause(error) }
        await record(.accountRefused, .renewalRefused, error.message)
        return .unavailable
    }

    // MARK: Probing

    /// Probes the gateway, and raises or resolves the incidents that the result decides.
    package func probe(_ gateway: any PaymentGateway, timeout: Duration) async -> GatewayResponse<GatewayProbe> {
        // Loads the open incidents, so that this node can resolve them.
        await incidents.open()
        let response = await observed(gateway.probe(ledger: try? ledger.id(), timeout: timeout))
        guard case .success(let probe) = response else { return response }
        let findings: [(Incident.Kind, String?)] = [
            (.gatewayKey, nil), (.gatewayPermissions, probe.missingText), (.gatewayAccount, probe.checkoutRefusal),
        ]
        for (kind, detail) in findings {
            if let detail { await incidents.raise(kind, detail) } else { await incidents.resolve(kind) }
        }
        if let currency = probe.currency { await recordMethods(refusal: probe.methodsRefusal, in: currency) }
        return response
    }

    /// Raises the incident that a checkout in this currency offered only cards, or resolves it if `refusal` is nil.
    func recordMethods(refusal: String?, in currency: Currency) async {
        guard let refusal else { return await incidents.resolve(.gatewayMethods, subject: currency.code) }
        await incidents.raise(.gatewayMethods, subject: currency.code, refusal)
    }

    // MARK: Callbacks

    package func recordValidCallback() async {
        await monitor.recordCallback(at: services.now)
        await incidents.resolve(.gatewaySignature)
    }

    /// Records a callback with a bad signature.
    ///
    /// Anybody can send such a callback, so it raises an incident only if it names the ledger id, which no outsider
    /// knows. If valid callbacks arrive too, the bad one comes from a second endpoint and does no harm.
    package func recordRefusedCallback(ledger named: String?) async {
        await monitor.record(.badSignature)
        guard await !monitor.hasCallback(within: .seconds(60), of: services.now),
            (try? await ledger.owns(named)) == true
        else { return }
        let detail = "Their signature is invalid. Payments settle late, and declines on the card page are not limited."
        await incidents.raise(.gatewaySignature, detail)
    }
}
