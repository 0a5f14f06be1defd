import Domain
import FoundationEssentials
import Outbound

extension Configuration {
    /// Payment gateway settings.
    struct Gateway: Equatable {
        /// The base URL, without a trailing slash.
        let url: String
        /// The file of ``GatewaySecrets``.
        let secretsFile: String
        /// Currencies accepted for cards; nil for all.
        let currencies: Set<Currency>?
        /// How long a request waits for the gateway's decision.
        let answerSeconds: Int
        /// The URL of the card entry page, if any.
        let cardPage: String?
        /// The payment methods of one-time payments.
        var methods = [StripeMethod.card]
    }
}

extension Configuration.Gateway {
    /// Reads the secrets before startup, appending any validation errors.
    func readSecrets(_ violations: inout [Settings.Violation]) -> GatewaySecrets {
        do throws(SecretFile.Unusable) { return try GatewaySecrets(path: secretsFile) } catch {
            let source = Settings.Source.file(SettingName.gatewaySecrets.rawValue)
            violations.append(.init(source: source, rule: "\(secretsFile) \(error.rule)"))
            return GatewaySecrets()
        }
    }
}

extension SettingsValidator {
    /// Validates the gateway settings; nil if no gateway is configured.
    mutating func gateway() -> Configuration.Gateway? {
        let currencies = gatewayCurrencies()
        let methods = gatewayMethods() ?? [.card]
        let seconds = int(.gatewayAnswerSeconds)
        let secrets = text(.gatewaySecrets)
        let cardPage = provider(.gatewayCardPage)
        guard var url = provider(.gatewayURL) else { return nil }
        while url.last == "/" { url.removeLast() }
        guard let secrets else {
            if settings.value(.gatewaySecrets) == nil {
                reject(.gatewaySecrets, "must be set together with gateway.url")
            }
            return nil
        }
        return Configuration.Gateway(
            url: url,
            secretsFile: secrets,
            currencies: currencies,
            answerSeconds: seconds,
            cardPage: cardPage,
            methods: methods
        )
    }

    private mutating func gatewayMethods() -> [StripeMethod]? {
        guard let text = text(.gatewayMethods) else { return nil }
        var methods: [StripeMethod] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let name = part.filter { $0 != " " }.lowercased()
            guard let method = StripeMethod(rawValue: name) else {
                let rule =
                    StripeMethod.delayed.contains(name)
                    ? "must not include \(name): it is confirmed only days later, and tickets and receipts cannot wait"
                    : "must be a list of: " + StripeMethod.allCases.map(\.rawValue).joined(separator: ", ")
                reject(.gatewayMethods, rule)
                return nil
            }
            if !methods.contains(method) { methods.append(method) }
        }
        if !methods.contains(.card) { reject(.gatewayMethods, "must include card, which recurring gifts use") }
        return methods
    }

    private mutating func gatewayCurrencies() -> Set<Currency>? {
        guard let text = text(.gatewayCurrencies) else { return nil }
        var currencies: Set<Currency> = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            guard let currency = Currency(part.filter { $0 != " " }.uppercased()) else {
                reject(.gatewayCurrencies, "must be ISO 4217 codes, such as USD,EUR")
                return nil
            }
            currencies.insert(currency)
        }
        return currencies
    }
}

/// Keys for the payment gateway, the same on every node:
///
///     {"apiKey": "sk_…", "callbackSecrets": ["whsec_…"]}
struct GatewaySecrets: Equatable {
    /// Authenticates requests to the gateway.
    var apiKey = ""
    /// Any of these may sign a callback, which allows rotation.
    var callbackSecrets: [String] = []

    init() {}

    /// Reads the file, which must be accessible only to its owner.
    init(path: String) throws(SecretFile.Unusable) {
        try self.init(text: SecretFile.read(path))
    }

    init(text: Data) throws(SecretFile.Unusable) {
        guard let file = try? JSONDecoder().decode(File.self, from: text), !file.apiKey.isEmpty,
            !file.callbackSecrets.isEmpty, !file.callbackSecrets.contains(""),
            file.apiKey.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else {
            throw .init(rule: #"must be like {"apiKey": "sk_…", "callbackSecrets": ["whsec_…"]}"#)
        }
        apiKey = file.apiKey
        callbackSecrets = file.callbackSecrets
    }

    private struct File: Decodable {
        let apiKey: String
        let callbackSecrets: [String]
    }
}
