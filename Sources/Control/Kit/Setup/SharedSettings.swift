/// The result of a set-up as one file, which `galactl setup --from` applies on the other nodes.
struct SharedSettings: Codable {
    static let file = Installation.folder + "/other-nodes.json"

    private static let names: [String: [String]] = [
        "site": ["url", "enabled"], "http": ["trustedProxies", "metrics"],
        "mail": ["url", "from", "tls", "authority", "connections"],
        "notifications": ["secrets"], "gateway": ["url", "secrets", "currencies"], "payments": ["feesBorneBy"],
        "security": ["secondFactor"] + Array(NewSiteSettings.values.keys),
    ]
    private static let paths = [StripeAccess.secretsFile, MailStep.secretsFile, MailStep.authorityFile]

    private let settings: SettingsFile
    private var files: [String: String] = [:]
    private let move: LiveMove?
    /// Nil in a file from a release whose Caddy ran on one machine only.
    private let state: Installation.State?

    init(of installation: Installation) throws {
        settings = try installation.settings()
        state = try installation.state()
        move = state?.move
        for path in Self.paths { files[path] = try installation.text(path) }
    }

    /// Returns the site that this machine's Caddy serves from now on.
    @discardableResult
    func apply(to installation: Installation, say: (String) -> Void = { _ in }) throws -> Caddy.Site? {
        try move?.switchNode(installation)
        guard try installation.settings()["cluster", "id"] == settings["cluster", "id"] else {
            throw Failure.failed("the file is from another cluster, \(settings["cluster", "id"]?.argument ?? "")")
        }
        for path in Self.paths { if let text = files[path] { try installation.write(text, to: path) } }
        try installation.changeSettings { own in
            for (section, names) in Self.names { for name in names { own[section, name] = settings[section, name] } }
        }
        let site = state?.published
        if let state, let chosen = Machines.chosenProxies(settings, added: state.addedProxies) {
            // With the answers, the set-up can be repeated here if the first machine is lost.
            try installation.changeState {
                ($0.hosts, $0.https, $0.email, $0.admin) = (state.hosts, state.https, state.email, state.admin)
                $0.webhookEndpoint = state.webhookEndpoint
            }
            try Machines(installation).trust(chosen, isServed: site != nil, say: say)
        }
        try installation.restart("gala")
        guard state != nil else { return nil }
        let caddy = Caddy(installation: installation)
        if let site, !caddy.isInstalled {
            say("!! This machine cannot serve \(site.url). Run `sudo apt install caddy`, and repeat this command.")
            return nil
        }
        try caddy.publish(site)
        return site
    }
}
