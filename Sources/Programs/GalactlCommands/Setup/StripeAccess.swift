/// The settings and secrets with which nodes reach Stripe.
struct StripeAccess: Codable, Equatable {
    struct Secrets: Codable, Equatable {
        var apiKey: String
        var callbackSecrets: [String] = []
    }

    static let secretsFile = "/etc/gala/gateway.json"

    let url: String
    var secrets: Secrets
    /// Nil for all.
    var currencies: String?
    /// Nil if the operator has created the endpoint.
    var endpoint: String?
    /// Whether the ledger has no real money yet.
    var isNewLedger = false

    var isLive: Bool { secrets.apiKey.dropFirst(2).hasPrefix("_live_") }

    static func saved(in installation: Installation) throws -> Self? {
        let settings = try installation.settings()
        guard let url = settings["gateway", "url"]?.argument, let file = settings["gateway", "secrets"]?.argument,
            let secrets: Secrets = try installation.read(file)
        else { return nil }
        let currencies = settings["gateway", "currencies"]?.argument
        let endpoint = try installation.state().webhookEndpoint
        return Self(url: url, secrets: secrets, currencies: currencies, endpoint: endpoint)
    }

    func save(in installation: Installation) throws {
        try installation.write(json: secrets, to: Self.secretsFile)
        try installation.changeState { $0.webhookEndpoint = endpoint }
        try installation.changeSettings { settings in
            settings["gateway", "url"] = .text(url)
            settings["gateway", "secrets"] = .text(Self.secretsFile)
            settings["gateway", "currencies"] = currencies.map { .text($0) }
        }
    }
}
