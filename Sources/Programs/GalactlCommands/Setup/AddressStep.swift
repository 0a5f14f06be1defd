import ArgumentParser
import FoundationEssentials
import GalaText
import NIOCore
import NIOHTTP1
import NIOSSL

enum HTTPSProvider: String, Codable {
    /// Caddy, with a certificate from a public authority.
    case caddy
    /// Caddy, with a certificate from its own authority.
    case local
    /// A proxy or load balancer that the operator runs.
    case own
}

/// Finds out whether the site's address leads to this machine, with a valid certificate.
struct AddressStep: ParsableArguments {
    @Option(help: ArgumentHelp("The site's public address.", valueName: "url"))
    var site: String?
    @Option(
        help: "Who serves HTTPS: caddy (the default), local for Caddy with its own authority, or own for your proxy."
    )
    var https: String?
    @Option(help: ArgumentHelp("With --https own, the proxies' IP addresses or networks, or none.", valueName: "list"))
    var trustedProxies: String?
    @Flag(help: "Do not open the address, because this machine cannot reach it.")
    var skipAddressCheck = false

    private static let certificateTimeout = Duration.seconds(60)

    /// Returns the site's URL, and what Caddy must serve once the node has its settings.
    func run(_ dialogue: Dialogue, _ installation: Installation) async throws -> (url: String, caddy: Caddy.Site?) {
        let settings = try installation.settings()
        let state = try installation.state()
        let url = try dialogue.ask(
            "Address of the site",
            "--site",
            site,
            default: settings["site", "url"]?.argument,
            rule: "a host name such as give.example.org, or https://HOST[:PORT] without a path",
            parse: Self.url
        )
        let savedProxies = Machines.chosenProxies(settings, added: state.addedProxies)
        let provider = try dialogue.ask(
            "HTTPS by caddy, local (a test certificate) or own (your proxy)",
            "--https",
            https,
            default: (state.https ?? (savedProxies == nil ? .caddy : .own)).rawValue,
            rule: "caddy, local or own"
        ) { HTTPSProvider(rawValue: $0) }
        let served = provider == .own ? nil : Caddy.Site(url: url, hasLocalCertificate: provider == .local)
        var proxies = savedProxies ?? []
        if let served {
            try await probe(served, besides: state.published, dialogue, installation)
            let address = Caddy.upstream(settings).host
            if !proxies.contains(address) { proxies.append(address) }
        } else {
            proxies = try dialogue.ask(
                "IP addresses of your proxies",
                "--trusted-proxies",
                trustedProxies,
                default: savedProxies.map { $0.joined(separator: ",").nonEmpty ?? "none" } ?? "127.0.0.1",
                rule: "IP addresses or networks such as 10.0.0.0/24, separated by commas, or none",
                parse: Self.proxies
            )
            try await checkProxy(at: url, replacing: state.published, dialogue, installation)
        }
        try installation.changeState { $0.https = provider }
        try Machines(installation).trust(proxies, isServed: served != nil, say: dialogue.say)
        try installation.changeSettings { $0["site", "url"] = .text(url) }
        dialogue.say(skipAddressCheck ? "\(url) was not checked." : "ok \(url) responds, with a valid certificate.")
        return (url, served)
    }

    /// Caddy's site is about to be removed, so it must not be what responds.
    private func checkProxy(
        at url: String,
        replacing published: Caddy.Site?,
        _ dialogue: Dialogue,
        _ installation: Installation
    ) async throws {
        if skipAddressCheck { return }
        let caddy = Caddy(installation: installation)
        let isServed = published != nil && caddy.isRunning
        defer { if isServed { do { try caddy.serve(published) } catch { dialogue.say("!! \(error)") } } }
        if isServed { try caddy.serve(nil) }
        guard let problem = await Self.problem(of: url) else { return }
        let node = Caddy.upstream(try installation.settings())
        throw Failure.failed("\(url) \(problem). Your proxy must forward to \(node).")
    }

    /// Lets Caddy obtain the certificate. A site at another address stays online.
    private func probe(
        _ site: Caddy.Site,
        besides published: Caddy.Site?,
        _ dialogue: Dialogue,
        _ installation: Installation
    ) async throws {
        let caddy = Caddy(installation: installation)
        guard caddy.isInstalled else { throw Failure.failed("Caddy is not installed. Run: sudo apt install caddy") }
        if skipAddressCheck { return }
        guard (try? SocketAddress.makeAddressResolvingHost(site.host, port: 443)) != nil else {
            throw Failure.failed("\(site.host) has no address in the DNS. Add an A or AAAA record for this machine.")
        }
        defer { do { try caddy.serve(published) } catch { dialogue.say("!! \(error)") } }
        let start = Date()
        let text = site.url == published?.url ? nil : UUID().uuidString
        if let text { try caddy.serve(published, probe: (site, text)) } else { try caddy.serve(site) }
        if site != published { dialogue.say("Caddy is obtaining the certificate, for up to a minute.") }
        let alone = try Machines(installation).others.isEmpty ? "" : ", and to no other that is not set up yet"
        try await Self.awaitCertificate(
            of: site,
            expecting: text,
            since: start,
            installation,
            advice: "The name must lead to this machine, with ports 80 and 443 open\(alone). If only this machine "
                + "cannot reach it, use --skip-address-check."
        )
    }

    /// Waits until the site responds with a valid certificate.
    ///
    /// - Parameter address: Where to ask, if not where the DNS leads.
    static func awaitCertificate(
        of site: Caddy.Site,
        at address: String? = nil,
        expecting text: String? = nil,
        since start: Date,
        _ installation: Installation,
        advice: String
    ) async throws {
        let deadline = ContinuousClock.now + certificateTimeout
        let authority = site.hasLocalCertificate ? installation.root + Caddy.localAuthority : nil
        let addresses = address.map { [site.host: $0] } ?? [:]
        while let problem = await problem(of: site.url, expecting: text, authority: authority, addresses: addresses) {
            guard ContinuousClock.now < deadline else {
                let error = installation.log(of: "caddy", since: start)
                    .last { $0.contains(#""level":"error""#) && $0.contains(site.host) }
                throw Failure.failed("\(site.url) \(problem). \(advice)" + (error.map { "\nCaddy: \($0)" } ?? ""))
            }
            try await Task.sleep(for: .seconds(1))
        }
    }

    private static func problem(
        of url: String,
        expecting text: String? = nil,
        authority: String? = nil,
        addresses: [String: String] = [:]
    ) async -> String? {
        let client = ClusterConnection(
            endpoints: [url],
            token: nil,
            authorities: authority,
            addresses: addresses,
            timeoutSeconds: 10
        )
        var problem: String?
        do {
            let response = try await client.request(url, .GET, "/livez")
            if response.status != 200 { problem = "responds with status \(response.status)" }
            if let text, response.body != Array(text.utf8) { problem = "leads to another server" }
        } catch NIOSSLError.handshakeFailed {
            problem = "has no certificate that browsers trust"
        } catch {
            problem = ClusterConnection.text(error)
        }
        await client.close()
        return problem
    }

    /// The result is safe to put into Caddy's configuration.
    static func url(_ answer: String) -> String? {
        let pattern = #/(?:https://)?([a-z0-9-]+(?:\.[a-z0-9-]+)*)(?::([0-9]{1,5}))?/?/#
        guard answer.utf8.count <= 250, let match = answer.lowercased().wholeMatch(of: pattern),
            let port = UInt16(match.2 ?? "443"), port > 0
        else { return nil }
        return "https://\(match.1)" + (port == 443 ? "" : ":\(port)")
    }

    static func proxies(_ answer: String) -> [String]? {
        if answer == "none" { return [] }
        let entries = answer.split(separator: ",").map(\.trimmed)
        for entry in entries {
            let parts = entry.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            guard (try? SocketAddress(ipAddress: String(parts[0]), port: 0)) != nil,
                parts.count == 1 || 1...(entry.contains(":") ? 128 : 32) ~= Int(parts[1]) ?? 0
            else { return nil }
        }
        return entries
    }
}
