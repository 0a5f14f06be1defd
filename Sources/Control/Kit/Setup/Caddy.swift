/// Debian's Caddy as the reverse proxy of this machine's node. Other sites in its `Caddyfile` are left alone.
struct Caddy {
    struct Site: Codable, Equatable {
        let url: String
        let hasLocalCertificate: Bool

        fileprivate func block(_ directives: [String]) -> String {
            let lines = (hasLocalCertificate ? ["tls internal"] : []) + directives
            return "\(url) {\n" + lines.map { "\t\($0)\n" }.joined() + "}\n"
        }
    }

    static let localAuthority = "/var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt"
    private static let mainFile = "/etc/caddy/Caddyfile"
    private static let folder = "/etc/caddy/gala.d"
    private static let siteFile = folder + "/site.caddy"
    private static let nodeAuthority = folder + "/ca.pem"
    /// A pattern, so that Caddy still starts after Gala has been purged.
    private static let importLine = "import \(folder)/*.caddy"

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
        var text = "# Written by `galactl setup`, which replaces any changes.\n"
        if let site { text += site.block(try proxyDirectives()) }
        if let probe { text += probe.site.block(["respond \(probe.text)"]) }
        let main = try installation.text(Self.mainFile) ?? ""
        let isImported = main.split(separator: "\n").contains { $0.trimmed == Self.importLine }
        let isCurrent = try isImported && installation.text(Self.siteFile) == text
        if isCurrent, isRunning { return }
        try installation.write(text, to: Self.siteFile, mode: 0o644)
        // Appending keeps the owner and the mode of a file that may hold secrets.
        if !isImported { try installation.append("\n\(Self.importLine)\n", to: Self.mainFile) }
        // Another proxy may have taken the ports of a stopped Caddy.
        if site != nil || probe != nil || isRunning { try installation.restart("caddy") }
    }

    private func proxyDirectives() throws -> [String] {
        let settings = try installation.settings()
        // Nodes close idle connections after 60 seconds.
        var transport = ["keepalive 50s"]
        if settings["http", "certificate"] != nil {
            let own = settings["cluster", "peers"]?.members[settings["node", "id"]?.argument ?? ""]
            guard let name = own?.argument.flatMap({ HostAndPort($0) })?.host,
                let authority = try settings["node", "authority"]?.argument.flatMap(installation.text)
            else {
                throw Failure.failed("The node has its own certificate. Remove http.certificate, or use --https own.")
            }
            try installation.write(authority, to: Self.nodeAuthority, mode: 0o644)
            transport += ["tls_server_name \(name)", "tls_trusted_ca_certs \(Self.nodeAuthority)"]
        }
        return ["reverse_proxy \(Self.upstream(settings)) {", "\theader_up -Forwarded", "\tlb_try_duration 10s"]
            + ["\ttransport http {"] + transport.map { "\t\t" + $0 } + ["\t}", "}"]
    }
}
