package import DomainCore
package import DomainPayments
import FoundationEssentials
import NIOConcurrencyHelpers

/// Charges cards through Stripe's HTTP API or a compatible server such as `gala sandbox` or `localstripe`.
///
/// The status determines whether a request took effect:
///
///     2xx             succeeded
///     400, 402, 404   rejected, with no effect
///     401, 403, 429   not processed: a refused key or a rate limit
///     all others      unknown
package final class StripeGateway: PaymentGateway {
    static let apiVersion = "2024-06-20"

    private let calls: StripeCalls
    let currencies: Set<Currency>?
    /// The methods of one-time payments on the hosted page. They include cards.
    let methods: [StripeMethod]
    private let isLive: Bool
    /// False for a test server, which charges a card token any amount.
    private let hasAmountLimits: Bool

    /// Starts the threads. Call ``shutDown()`` before releasing the instance.
    ///
    /// - Parameters:
    ///   - url: The base URL without a trailing slash, such as `https://api.stripe.com`.
    ///   - apiKey: A restricted key, `rk_…`, or a secret key, `sk_…`.
    ///   - currencies: The accepted currencies; nil for all.
    package convenience init(url: String, apiKey: String, currencies: Set<Currency>? = nil) {
        self.init(url: url, apiKey: apiKey, currencies: currencies, methods: [.card])
    }

    package init(
        url: String,
        apiKey: String,
        currencies: Set<Currency>? = nil,
        methods: [StripeMethod],
        proxy: OutboundProxy? = nil
    ) {
        let isStripe = URL(string: url)?.host()?.lowercased() == "api.stripe.com"
        isLive = apiKey.hasPrefix("sk_live_") || apiKey.hasPrefix("rk_live_")
        hasAmountLimits = isStripe || isLive
        calls = StripeCalls(
            url: url,
            apiKey: apiKey,
            rate: isStripe ? .stripe(isLive: isLive) : RequestRate(standard: 0),
            proxy: proxy
        )
        self.currencies = currencies
        self.methods = methods
    }

    /// Stops all requests. The outcomes of their payments are reconciled later.
    package func shutDown() async { await calls.shutDown() }

    /// Validates an amount against Stripe's rules and the account's currencies.
    package func fault(in money: Money) -> (code: String, detail: String)? {
        if let currencies, !currencies.contains(money.currency) {
            let names = currencies.sorted().map(\.code).joined(separator: ", ")
            return ("unsupported-currency", "must be one that cards can pay here: \(names)")
        }
        return StripeAmount.fault(in: money) ?? (hasAmountLimits ? limits(for: money.currency).fault(in: money) : nil)
    }

    package var mode: GatewayMode { isLive ? .live : .test }

    package func limits(for currency: Currency) -> AmountLimits { StripeAmount.limits(for: currency) }

    // MARK: Rate

    package var callInterval: Duration { calls.queue.rate.withLockedValue { $0.interval } }

    /// Sets the rate of the whole cluster. With 0, it depends on the gateway's host and the key.
    package func setRate(callsPerSecond: Int) { calls.queue.rate.withLockedValue { $0.configured = callsPerSecond } }

    package func shareRate(among liveNodes: Int) { calls.queue.rate.withLockedValue { $0.liveNodes = liveNodes } }

    // MARK: Requests

    /// Sends a request and decodes its response.
    func call<Value: Decodable & Sendable>(
        _ request: StripeRequest,
        for type: Value.Type,
        _ timeout: Duration
    ) async -> Result<Value, StripeFailure> {
        switch await calls.sendRetrying(request, timeout: timeout) {
        case .notSent(let reason): return .failure(StripeFailure(GatewayError(.rateLimited, reason)))
        case .noResponse(let reason): return .failure(StripeFailure(GatewayError(.unknown, reason)))
        case .response(let status, let body, let wasResent, _):
            guard 200..<300 ~= status else {
                return .failure(StripeFailure(status: status, body: body, wasResent: wasResent))
            }
            guard let value = try? JSONDecoder().decode(Value.self, from: Data(body)) else {
                return .failure(StripeFailure(GatewayError(.unknown, "the payment gateway's response cannot be read")))
            }
            return .success(value)
        }
    }

    /// `GET /v1/{collection}/{id}`
    func fetch<Value: Decodable & Sendable>(
        _ type: Value.Type,
        _ collection: String,
        _ id: String,
        expanding paths: [String] = [],
        _ timeout: Duration
    ) async -> GatewayResponse<Value> {
        guard Self.isID(id) else { return .failure(Self.invalidID) }
        let request = StripeRequest(method: .get, path: "/v1/\(collection)/\(id)", fields: Self.expand(paths))
        return await call(request, for: type, timeout).mapError(\.error)
    }

    static func expand(_ paths: [String]) -> [(name: String, value: String)] { paths.map { ("expand[]", $0) } }

    static let invalidID = GatewayError(.notFound, "That is not an id of the payment gateway.")

    /// IDs also come from callbacks and become part of a URL, so they are validated.
    static func isID(_ text: String) -> Bool {
        (1...255).contains(text.utf8.count)
            && text.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
                    true
                default: false
                }
            }
    }

    /// Clusters that share an account can mint the same attempt number, so the key includes the ledger id.
    static func key(_ attempt: UInt64, _ scope: String?) -> String { "gala-\(scope.map { "\($0)-" } ?? "")\(attempt)" }
}
