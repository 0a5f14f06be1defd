import GalaText

/// Debian's Caddy as the reverse proxy of the nodes. Other sites in its `Caddyfile` are left alone.
struct Caddy {
    struct Site: Codable, Equatable {
        let url: String
        let hasLocalCertificate: Bool

        var host: String { String(url.dropFirst("https://".count).prefix { $0 != ":" }) }
    }

    static let localAuthority = "/var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt"
    private static let mainFile = "/etc/caddy/Caddyfile"
    private static let folder = "/etc/caddy/gala.d"
    private static let siteFile = folder + "/site.caddy"
    private static let optionsFile = folder + "/log.options"
    private static let nodeAuthority = folder + "/ca.pem"
    /// A pattern, so that Caddy still starts after Gala has been purged.
    private static let importLine = "import \(folder)/*.caddy"
    private static let optionsImportLine = "import \(folder)/*.options"
    private static let notice = "# Written by `galactl setup`, which replaces any changes.\n"
    private static let hasSmallBody = "header_regexp Content-Length ^[0-9]{1,5}$"
    /// A failed connection closes the request's body. The placeholder replaces it with a copy that stays open.
    static let keepBody = ["@small \(hasSmallBody)", "vars @small body {http.request.body}"]

    let installation: Installation

    var isInstalled: Bool { installation.exists("/usr/bin/caddy") && installation.exists(Self.mainFile) }
    var isRunning: Bool { installation.isRunning("caddy") }

    /// Where this machine reaches the node.
    static func upstream(_ settings: SettingsFile) -> HostAndPort {
        let listen = settings["http", "listen"]?.argument.flatMap { HostAndPort($0) }
        if let listen, !listen.isWildcard, listen.host != "localhost" { return listen }
        return HostAndPort(host: "127.0.0.1", port: listen?.port ?? 7_001)
    }

    /// Restarts Caddy if its configuration changes, and starts it if it has something to serve.
    ///
    /// - Parameter probe: An address that responds only with a text. The node is not reachable through it.
    func serve(_ site: Site?, probe: (site: Site, text: String)? = nil) throws {
        try installation.createFolder(Self.folder, mode: "755")
        let machines = try Machines(installation)
        var lines: [String] = []
        if let site { lines += block(site, try proxy(machines), machines) }
        if let probe { lines += block(probe.site, ["respond \(probe.text)"], machines) }
        for each in [site, probe?.site.host == site?.host ? nil : probe?.site] where !machines.others.isEmpty {
            if let each { lines += Self.challengeRelay(of: each, to: machines.others) }
        }
        if site != nil { try installRestartRule() }
        let files = [
            Self.siteFile: Self.text(lines), Self.optionsFile: Self.text(site == nil ? [] : Self.logOptions),
            Self.mainFile: Self.addingImports(to: try installation.text(Self.mainFile) ?? ""),
        ]
        try install(files, hasSites: !lines.isEmpty)
    }

    /// Gives the published site this release's configuration. It starts no Caddy that the operator has stopped.
    func update() throws {
        guard let site = try installation.state().published, isInstalled else { return }
        guard isRunning else { throw Failure.failed("Caddy is not running. Run: sudo systemctl start caddy") }
        try serve(site)
    }

    /// Updates Caddy's copy of the nodes' authorities, if it has one.
    func trust(_ authorityFile: String) throws {
        guard let copy = try installation.text(Self.nodeAuthority), let text = try installation.text(authorityFile),
            text != copy
        else { return }
        try installation.write(text, to: Self.nodeAuthority, mode: 0o644)
        // Unlike a restart, a reload keeps the ports open. It needs Caddy's admin endpoint, which may be off.
        guard isRunning, !installation.execute(["systemctl", "reload", "caddy"]).succeeded else { return }
        try installation.restart("caddy")
    }

    /// Serves a site, or ends the one that was served, and records this for the next run.
    func publish(_ site: Site?) throws {
        if try (site ?? installation.state().published) != nil, isInstalled { try serve(site) }
        try installation.changeState { $0.published = site }
    }

    private static func text(_ lines: [String]) -> String { notice + lines.map { $0 + "\n" }.joined() }

    private static func addingImports(to caddyfile: String) -> String {
        let isImported = caddyfile.split(whereSeparator: \.isNewline).contains { $0.trimmed == importLine }
        return addingGlobalOption(optionsImportLine, to: isImported ? caddyfile : caddyfile + "\n\(importLine)\n")
    }

    /// A running Caddy gets its previous files back if it does not start with the new ones.
    private func install(_ files: [String: String], hasSites: Bool) throws {
        let wasRunning = isRunning
        var previous: [String: String] = [:]
        // Caddy refuses to import an empty file.
        for path in files.keys { previous[path] = try installation.text(path) ?? Self.notice }
        if previous == files, wasRunning { return }
        try write(files)
        // Another proxy may have taken the ports of a stopped Caddy.
        guard hasSites || wasRunning else { return }
        do {
            try installation.restart("caddy")
        } catch  where wasRunning {
            try write(previous)
            try installation.restart("caddy")
            throw error
        }
    }

    private func write(_ files: [String: String]) throws {
        for (path, text) in files where path != Self.mainFile { try installation.write(text, to: path, mode: 0o644) }
        guard let main = files[Self.mainFile], try main != installation.text(Self.mainFile) else { return }
        // The operator's file may hold secrets.
        try installation.writeKeepingPermissions(main, to: Self.mainFile)
    }

    /// Debian's unit does not restart Caddy.
    private func installRestartRule() throws {
        let folder = "/etc/systemd/system/caddy.service.d"
        let rule = """
            \(Self.notice)[Unit]
            StartLimitIntervalSec=0

            [Service]
            Restart=always
            RestartSec=1
            # The configuration is wrong, or another program has the ports.
            RestartPreventExitStatus=1

            """
        try installation.createFolder(folder, mode: "755")
        try installation.write(rule, to: folder + "/gala.conf", mode: 0o644)
        try installation.run("systemctl", "daemon-reload")
    }

    private func block(_ site: Site, _ directives: [String], _ machines: Machines) -> [String] {
        // A challenge by TLS cannot be passed on to the machine that waits for it.
        let issuer = machines.others.isEmpty ? [] : Self.block("issuer acme", ["disable_tlsalpn_challenge"])
        let limit = protocolLimit(hasPeers: !machines.others.isEmpty)
        let tls = (site.hasLocalCertificate ? ["issuer internal"] : issuer) + limit.tls
        return Self.block(site.url, (tls.isEmpty ? [] : Self.block("tls", tls)) + limit.directives + directives)
    }

    private func proxy(_ machines: Machines) throws -> [String] {
        // Nodes close idle connections after 60 seconds.
        var transport = ["keepalive 50s", "keepalive_idle_conns_per_host 32"]
        // Otherwise Caddy asks for gzip itself and unpacks it, and the response loses its Content-Length.
        transport.append("compression off")
        let settings = machines.settings
        if settings["http", "certificate"] != nil {
            guard let name = machines.ownHost,
                let file = settings["node", "authority"]?.argument, let authority = try installation.text(file)
            else {
                throw Failure.failed("The node has its own certificate. Remove http.certificate, or use --https own.")
            }
            try trust(file)
            try installation.write(authority, to: Self.nodeAuthority, mode: 0o644)
            transport.append("tls_trusted_ca_certs \(Self.nodeAuthority)")
            // Without a name, each node's certificate must be for the host that Caddy connects to.
            transport += machines.others.isEmpty ? ["tls_server_name \(name)"] : ["dial_timeout 2s", "tls_timeout 5s"]
        }
        // Caddy replaces a client's X-Forwarded-For, but would pass on its Forwarded.
        let common = ["header_up -Forwarded"] + Self.block("transport http", transport)
        guard machines.others.isEmpty else { return Self.failover(between: machines.nodes, common) }
        return Self.waitingProxy(to: Self.upstream(settings), common)
    }

    /// Holds requests while the only node restarts.
    private static func waitingProxy(to node: HostAndPort, _ common: [String]) -> [String] {
        let options = ["lb_try_duration 10s"] + common
        // A body that is too large to copy stays unread until a request without it has reached the node.
        let large = block("@large", ["method POST PUT PATCH", "not \(hasSmallBody)"])
        let probe = ["method GET", "rewrite /livez?"] + block("handle_response", ["vars reached true"])
        let proxies = block("reverse_proxy @large \(node)", probe + options) + block("reverse_proxy \(node)", options)
        return keepBody + large + block("route", proxies)
    }

    static func block(_ head: String, _ lines: [String]) -> [String] { [head + " {"] + lines.map { "\t" + $0 } + ["}"] }
}
