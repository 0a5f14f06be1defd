/// The card payment gateway and its settings.
public struct CardSettings: Sendable {
    package var gateway: any PaymentGateway
    /// The secrets accepted for callback signatures. Several allow rotation.
    public var callbackSecrets: [String]
    /// How long a request waits for the gateway's decision.
    public var answerTime: Duration
    /// The URL of the page where payers enter their card. It is opened with `?return=` and redirects there with the
    /// token in `card=`. If nil, the pages use the gateway's hosted checkout.
    public var page: String?
    /// Returns what the hosted checkout offers besides cards, for a single payment.
    package var otherMethods: @Sendable (Currency) -> [GatewayMethod] = { _ in [] }

    package init(
        gateway: any PaymentGateway,
        callbackSecrets: [String],
        answerTime: Duration = .seconds(3),
        page: String? = nil
    ) {
        self.gateway = gateway
        self.callbackSecrets = callbackSecrets
        self.answerTime = answerTime
        self.page = page
    }
}
