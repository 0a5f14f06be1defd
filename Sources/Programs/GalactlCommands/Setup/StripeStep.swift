import ArgumentParser
import DomainCore
import DomainPayments
import Outbound

/// Tries the key, and gives the site one webhook endpoint whose signing secret is known.
struct StripeStep: ParsableArguments {
    @Option(help: ArgumentHelp("A restricted Stripe key: a test key to rehearse, or a live key.", valueName: "file"))
    var stripeKeyFile: String?
    @Option(help: ArgumentHelp("The currencies that cards may pay, or all. Default: the account's.", valueName: "list"))
    var currencies: String?
    @Option(help: ArgumentHelp("The signing secret of a webhook endpoint that you have created.", valueName: "file"))
    var webhookSecretFile: String?
    @Option(help: ArgumentHelp("A server to use in place of Stripe, such as `gala sandbox`.", valueName: "url"))
    var stripeUrl: String?
    @Flag(help: "With a live key after a rehearsal: set its data aside without asking.")
    var goLive = false

    private static let timeout = Duration.seconds(30)
    private static let callbackPath = "/v1/gateway/callbacks"

    func validate() throws {
        guard stripeUrl?.mayReceiveSecrets != false else {
            throw ValidationError("--stripe-url must be https://HOST, or http: to a loopback address")
        }
    }

    /// Saves nothing: a live key must not reach the rehearsal's node.
    func run(
        site: String,
        _ dialogue: Dialogue,
        _ installation: Installation
    ) async throws -> (access: StripeAccess, endsRehearsal: Bool) {
        let saved = try StripeAccess.saved(in: installation)
        if stripeKeyFile == nil, dialogue.hasTerminal { dialogue.say(Self.keyInstructions) }
        let key = try dialogue.secret(
            "Restricted key (a test key to rehearse, or a live key)",
            "--stripe-key-file",
            file: stripeKeyFile,
            saved: saved?.secrets.apiKey
        ).trimmed
        try Self.checkForm(of: key)
        let url = (stripeUrl ?? saved?.url ?? "https://api.stripe.com").replacing(#//+$/#, with: "")
        var access = StripeAccess(url: url, secrets: .init(apiKey: key))
        // A node without the site does not report its ledger, which has no payment.
        let ledger =
            try await installation.settings().hasSite
            ? installation.withCluster { try await LedgerMode.fetch($0) }
            : LedgerMode(mode: "test", fixed: false, gatewayMode: "test", hasMoney: false, testMoney: nil)
        var endsRehearsal = try Self.endsRehearsal(isLiveKey: access.isLive, ledger)
        access.isNewLedger = ledger.mode != "live" || !ledger.fixed
        let proxy = try installation.settings().outboundProxy
        try await Self.withGateway(access, proxy) { stripe in
            let probe = try Self.value(await stripe.probe(timeout: Self.timeout))
            guard probe.problems.isEmpty else { throw Failure.failed(probe.problems.joined(separator: "\n")) }
            dialogue.say("ok Stripe accepts the \(access.isLive ? "live" : "test") key.")
            for caution in Self.cautions(for: key) { dialogue.say(caution) }
            access.currencies = try await askCurrencies(saved, stripe, dialogue)
            if endsRehearsal || access.isLive && saved?.isLive == false && access.isNewLedger {
                endsRehearsal = try choosesNewLedger(hasTestMoney: endsRehearsal, dialogue)
            }
            if endsRehearsal { try await LiveMove.checkMembers(installation) }
            let known = saved?.isLive == access.isLive ? saved : nil
            let exposed = try installation.state().exposedSecrets
            try await connect(&access, to: site + Self.callbackPath, known: known, exposed: exposed, stripe, dialogue)
        }
        if let saved, saved.isLive != access.isLive, let id = saved.endpoint {
            // Its callbacks would be refused, and reported as a wrong signing secret.
            let result = try await Self.withGateway(saved, proxy) {
                await $0.deleteWebhookEndpoint(id, timeout: Self.timeout)
            }
            if case .failure(let error) = result, error.kind != .notFound {
                dialogue.say("Delete the former key's webhook endpoint \(id) in Stripe's dashboard: \(error.message)")
            }
        }
        return (access, endsRehearsal)
    }

    // MARK: The key

    static var keyInstructions: String {
        let permissions = GatewayPermission.allCases.map(\.title) + ["Webhook Endpoints (write)"]
        return "Under \"API keys\" in Stripe's dashboard, create a restricted key with these permissions:"
            + permissions.map { "\n  \($0)" }.joined()
    }

    /// Returns the risks that Gala cannot remove.
    static func cautions(for key: String) -> [String] {
        let unrestricted =
            "This is a secret key, which can do anything with the account. Stripe requires a restricted key (rk_) for "
            + "third-party software: create one, and run the set-up again."
        return (key.hasPrefix("sk_") ? [unrestricted] : []) + [
            "Stripe's dashboard shows who has paid, even if a donor hides their name. Give few people access to it.",
            "If Stripe moves the account to standalone fees, as it may with custom prices or fee credits, Gala cannot "
                + "charge the fees to causes. It then reports the incident gateway-fees.",
        ]
    }

    static func checkForm(of key: String) throws {
        if key.wholeMatch(of: #/[sr]k_(test|live)_[!-~]+/#) != nil { return }
        let kind =
            key.hasPrefix("pk_") ? "the publishable key" : key.hasPrefix("whsec_") ? "a signing secret" : "not a key"
        throw Failure.usage(
            "This is \(kind). Gala needs a restricted key from \"API keys\" in Stripe's dashboard, which begins with "
                + "rk_test_ or rk_live_."
        )
    }

    static func endsRehearsal(isLiveKey: Bool, _ ledger: LedgerMode) throws -> Bool {
        if isLiveKey == (ledger.mode == "live") || !ledger.fixed { return false }
        guard isLiveKey else {
            throw Failure.failed("This is a test key, but the ledger holds real money. Use a live key.")
        }
        return true
    }

    /// Even without a payment, a rehearsal may have left free tickets, offline gifts and their receipts.
    func choosesNewLedger(hasTestMoney: Bool, _ dialogue: Dialogue) throws -> Bool {
        dialogue.say(hasTestMoney ? "The ledger holds test money." : "Nobody has paid yet, so all data may also stay.")
        dialogue.say(LiveMove.explanation)
        if try goLive || dialogue.confirm("Go live with a new ledger?") { return true }
        guard !hasTestMoney else {
            throw Failure.failed("The rehearsal continues with its key. To end it, answer yes or add --go-live.")
        }
        dialogue.say("All data stay.")
        return false
    }

    private func askCurrencies(
        _ saved: StripeAccess?,
        _ stripe: StripeGateway,
        _ dialogue: Dialogue
    ) async throws -> String? {
        var usual = saved?.currencies
        if saved == nil {
            let account = try Self.value(await stripe.account(timeout: Self.timeout))
            usual = account.balances.map(\.currency.code).joined(separator: ",").nonEmpty
        }
        return try dialogue.ask(
            "Currencies that cards may pay",
            "--currencies",
            currencies,
            default: usual ?? "all",
            rule: "ISO 4217 codes such as GBP,EUR, or all"
        ) { answer -> String? in
            if answer == "all" { return "" }
            let codes = answer.uppercased().split(separator: ",").map(\.trimmed)
            return codes.allSatisfy { Currency($0) != nil } ? codes.joined(separator: ",").nonEmpty : nil
        }.nonEmpty
    }

    // MARK: The webhook endpoint

    /// - Parameters:
    ///   - known: The saved access, if it has the same mode.
    ///   - exposed: An endpoint whose signing secret is among these is replaced.
    private func connect(
        _ access: inout StripeAccess,
        to url: String,
        known: StripeAccess?,
        exposed: ExposedSecrets?,
        _ stripe: StripeGateway,
        _ dialogue: Dialogue
    ) async throws {
        let listing = webhookSecretFile == nil ? await stripe.webhookEndpoints(timeout: Self.timeout) : nil
        guard let listing, !listing.lacksPermission else {
            return try askSecret(&access, of: url, known: known, dialogue)
        }
        let endpoints = try Self.value(listing)
        let own = known.flatMap { known in
            endpoints.first { known.endpoint == nil ? $0.url == url : $0.id == known.endpoint }
        }
        let isExposed = known?.secrets.callbackSecrets.contains { exposed?.contains($0) == true } == true
        // An interrupted run may have replaced the exposed endpoint without saving its successor.
        let hasEndpoint = own != nil || isExposed && endpoints.contains { $0.url == url }
        if !hasEndpoint, !access.isNewLedger, let known, known.secrets.apiKey != access.secrets.apiKey {
            throw Failure.failed(
                "This key's account lacks the site's webhook endpoint, so it may not be the account that holds the "
                    + "payments. If it is, create the endpoint there and use --webhook-secret-file."
            )
        }
        if own == nil, access.isLive { try Self.checkSharing(with: endpoints.map(\.url), as: url, dialogue) }
        let kept = isExposed ? nil : own
        let response =
            if let kept { await stripe.updateWebhookEndpoint(kept.id, url: url, timeout: Self.timeout) } else {
                await stripe.createWebhookEndpoint(url: url, timeout: Self.timeout)
            }
        if response.lacksPermission { return try askSecret(&access, of: url, known: known, dialogue) }
        let endpoint = try Self.value(response)
        guard let secrets = kept == nil ? endpoint.secret.map({ [$0] }) : known?.secrets.callbackSecrets else {
            throw Failure.failed("Stripe has returned no signing secret. Use --webhook-secret-file.")
        }
        access.endpoint = endpoint.id
        access.secrets.callbackSecrets = secrets
        // Stripe shows a secret only once, so the endpoint of an interrupted run is of no use.
        for other in endpoints where other.id != endpoint.id && (kept == nil || known?.endpoint != nil) {
            guard other.url == url || other.id == own?.id else { continue }
            try Self.value(await stripe.deleteWebhookEndpoint(other.id, timeout: Self.timeout))
        }
        dialogue.say("ok Stripe reports payments to \(url).")
    }

    /// A payout does not say which site's it is. The other site may have closed, so a script only gets the warning.
    static func checkSharing(with endpoints: [String], as own: String, _ dialogue: Dialogue) throws {
        guard let other = endpoints.first(where: { $0 != own && $0.hasSuffix(callbackPath) }) else { return }
        dialogue.say(
            "Warning: This Stripe account also reports to \(other.dropLast(callbackPath.count)). Two sites on one "
                + "account both book all of its payouts. If that site still takes payments, use another account's key."
        )
        guard dialogue.hasTerminal, try !dialogue.confirm("Use this account all the same?") else { return }
        throw Failure.failed("This site needs the key of a Stripe account of its own.")
    }

    private func askSecret(
        _ access: inout StripeAccess,
        of url: String,
        known: StripeAccess?,
        _ dialogue: Dialogue
    ) throws {
        if webhookSecretFile == nil {
            dialogue.say(
                "The key lacks the permission \"Webhook Endpoints: write\". Grant it, or create this endpoint:"
            )
            dialogue.say("  \(url)\n  with the events \(StripeWebhookEndpoint.events.joined(separator: ", "))")
        }
        let saved = known?.secrets.callbackSecrets ?? []
        let secret = try dialogue.secret(
            "Signing secret",
            "--webhook-secret-file",
            file: webhookSecretFile,
            saved: saved.first
        ).trimmed
        guard secret.hasPrefix("whsec_") else { throw Failure.usage("A signing secret begins with whsec_.") }
        access.secrets.callbackSecrets = saved.contains(secret) ? saved : [secret]
    }

    // MARK: Requests

    private static func withGateway<Value>(
        _ access: StripeAccess,
        _ proxy: OutboundProxy?,
        _ body: (StripeGateway) async throws -> Value
    ) async throws -> Value {
        let stripe = StripeGateway(url: access.url, apiKey: access.secrets.apiKey, methods: [.card], proxy: proxy)
        let result: Result<Value, any Error>
        do { result = .success(try await body(stripe)) } catch { result = .failure(error) }
        await stripe.shutDown()
        return try result.get()
    }

    private static func value<Value: Sendable>(_ response: GatewayResponse<Value>) throws -> Value {
        try response.mapError { error -> Failure in
            switch error.kind {
            case .unknown, .rateLimited: .failed("Stripe is not available from this machine: \(error.message)")
            case .keyRefused: .failed("Stripe refuses the key: \(error.message)")
            default: .failed("Stripe refuses the request: \(error.message)")
            }
        }.get()
    }
}

extension Result where Failure == GatewayError {
    fileprivate var lacksPermission: Bool {
        guard case .failure(let error) = self else { return false }
        return error.lacksPermission
    }
}
