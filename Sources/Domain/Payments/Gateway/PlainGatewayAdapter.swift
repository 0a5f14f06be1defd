import DomainCore

/// Presents a library user's ``PaymentGateway`` as an ``ExtendedGateway``, so that callers need one code path.
struct PlainGatewayAdapter: ExtendedGateway {
    let base: any PaymentGateway

    private static let unsupported = GatewayError(.unsupported, "The payment gateway does not support this request.")

    var isFullFeatured: Bool { false }
    var mode: GatewayMode? { nil }

    func fault(in money: Money) -> (code: String, detail: String)? { base.fault(in: money) }

    func limits(for currency: Currency) -> AmountLimits { AmountLimits() }

    func account(timeout: Duration) async -> GatewayResponse<GatewayAccount> { .failure(Self.unsupported) }

    func probe(ledger: String?, timeout: Duration) async -> GatewayResponse<GatewayProbe> { .failure(Self.unsupported) }

    func createIntent(_ charge: CardCharge, attempt: UInt64, timeout: Duration) async -> GatewayResponse<PaymentIntent>
    {
        await base.create(charge, attempt: attempt, patience: timeout).response(refusal: .rejected)
    }

    func confirmIntent(
        _ id: String,
        returnURL: String?,
        isUnattended: Bool,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<PaymentIntent> {
        await base.confirm(id, returnURL: returnURL, isUnattended: isUnattended, attempt: attempt, patience: timeout)
            .response(refusal: .rejected)
    }

    func cancelIntent(_ id: String, attempt: UInt64, timeout: Duration) async -> GatewayResponse<PaymentIntent> {
        await base.cancel(id, attempt: attempt, patience: timeout).response(refusal: .rejected)
    }

    func fetchIntent(_ id: String, timeout: Duration) async -> GatewayResponse<PaymentIntent> {
        await base.intent(id, patience: timeout).response(refusal: .notFound)
    }

    func detachCard(_ card: KeptCard, timeout: Duration) async -> GatewayResponse<KeptCard> {
        await base.forget(card, patience: timeout).response(refusal: .notFound)
    }

    func intents(ofCustomer id: String, timeout: Duration) async -> GatewayResponse<[PaymentIntent]> {
        .failure(Self.unsupported)
    }

    func payerAddress(ofIntent id: String, timeout: Duration) async -> GatewayResponse<String?> {
        .failure(Self.unsupported)
    }

    func createSession(
        _ request: CheckoutRequest,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<CheckoutSession> {
        .failure(Self.unsupported)
    }

    func fetchSession(_ id: String, timeout: Duration) async -> GatewayResponse<CheckoutSession> {
        .failure(Self.unsupported)
    }

    func expireSession(_ id: String, attempt: UInt64, timeout: Duration) async -> GatewayResponse<CheckoutSession> {
        .failure(Self.unsupported)
    }

    func createRefund(_ refund: CardRefund, isRepeated: Bool, timeout: Duration) async -> GatewayResponse<GatewayRefund>
    {
        await base.refund(refund, isRepeated: isRepeated, patience: timeout).response(refusal: .rejected)
    }

    func fetchRefund(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayRefund> {
        await base.refund(id, patience: timeout).response(refusal: .notFound)
    }

    func refunds(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayRefund]> {
        .failure(Self.unsupported)
    }

    func fetchDispute(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayDispute> {
        await base.dispute(id, patience: timeout).response(refusal: .notFound)
    }

    func disputes(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayDispute]> {
        .failure(Self.unsupported)
    }

    func fetchPayout(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayPayoutStatus> {
        .failure(Self.unsupported)
    }

    func transactions(
        inPayout id: String?,
        after cursor: String?,
        timeout: Duration
    ) async -> GatewayResponse<BalancePage> {
        .failure(Self.unsupported)
    }

    func balanceTransactions(after cursor: String?, timeout: Duration) async -> GatewayResponse<BalancePage> {
        .failure(Self.unsupported)
    }
}

extension GatewayResult {
    fileprivate func response(refusal: GatewayError.Kind) -> GatewayResponse<Value> {
        switch self {
        case .done(let value): .success(value)
        case .refused(let reason): .failure(GatewayError(refusal, reason))
        case .unknown(let reason): .failure(GatewayError(.unknown, reason))
        }
    }
}
