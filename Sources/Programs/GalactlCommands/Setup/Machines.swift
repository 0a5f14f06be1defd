import FoundationEssentials
import GalaText
import Glibc
import NIOHTTP1

/// The machines of the cluster as the set-up has last seen them. Each one's Caddy forwards to all their nodes.
struct Machines {
    let settings: SettingsFile
    let ownHost: String?
    /// Empty unless this node serves HTTPS with the cluster's certificate: requests cross a network only with TLS.
    let others: [String]
    private let hasUnusedPeers: Bool
    private let installation: Installation

    init(_ installation: Installation) throws {
        let settings = try installation.settings()
        let id = settings["node", "id"]?.argument ?? ""
        let own = settings["cluster", "peers"]?.members[id]?.argument.flatMap { HostAndPort($0) }?.host
        let hosts = try installation.state().hosts ?? [:]
        let peers = Set(hosts.values).subtracting([hosts[id] ?? ""]).sorted()
        let certificate = settings["http", "certificate"]
        let hasTLS = certificate != nil && certificate == settings["node", "certificate"]
        self.installation = installation
        self.settings = settings
        ownHost = own
        others = hasTLS ? peers : []
        hasUnusedPeers = !hasTLS && !peers.isEmpty
    }

    /// Returns the members' hosts by node id. They are safe to put into Caddy's configuration.
    ///
    /// - Parameter endpoint: Where the view is from. That node gives its own listen address, such as 0.0.0.0.
    static func hosts(in view: ClusterView, from endpoint: String, _ settings: SettingsFile) -> [String: String] {
        let listed = settings["cluster", "peers"]?.members[view.answeredBy]?.argument.flatMap { HostAndPort($0) }
        let answering = listed?.host ?? URLComponents(string: endpoint)?.host?.filter { !"[]".contains($0) }
        var hosts: [String: String] = [:]
        for node in view.nodes where node.state != "gone" {
            let host = node.id == view.answeredBy ? answering : HostAndPort(node.address)?.host
            if let host, host.wholeMatch(of: #/[A-Za-z0-9._:-]+/#) != nil { hosts[node.id] = host }
        }
        return hosts
    }

    /// This machine's node comes first. Its certificate is for 127.0.0.1 and for its host, but for no other address.
    var nodes: [HostAndPort] {
        let own = Caddy.upstream(settings)
        let first = own.host == "127.0.0.1" ? own.host : ownHost ?? own.host
        return ([first] + others).map { HostAndPort(host: $0, port: own.port) }
    }

    /// Sets `http.trustedProxies` to the operator's choice and, if Caddy serves the site, the machines' addresses.
    func trust(_ chosen: [String], isServed: Bool, say: (String) -> Void) throws {
        var machines = isServed ? Set([Caddy.upstream(settings).host]) : []
        for host in others where isServed {
            let addresses = Self.addresses(of: host)
            if addresses.isEmpty { say("!! \(host) has no address in the DNS, so its Caddy cannot use this node.") }
            machines.formUnion(addresses)
        }
        let added = machines.subtracting(chosen).sorted()
        try installation.changeSettings { $0["http", "trustedProxies"] = .list((chosen + added).map { .text($0) }) }
        try installation.changeState { $0.addedProxies = added }
    }

    /// Returns `http.trustedProxies` without what `trust` has added, so that a former member is no longer trusted.
    static func chosenProxies(_ settings: SettingsFile, added: [String]?) -> [String]? {
        settings["http", "trustedProxies"]?.argument?.split(separator: ",").map(\.trimmed)
            .filter { added?.contains($0) != true }
    }

    /// Asks each other node what Caddy's health check asks, and describes the result.
    func report() async -> [String] {
        if hasUnusedPeers {
            return [
                "!! Caddy forwards only to this machine's node. To use the others, set http.certificate and http.key "
                    + "to node.certificate and node.key on every node, and repeat the set-up."
            ]
        }
        let file = settings["node", "authority"]?.argument
        let roots = file.map { installation.root + $0 }
        let client = ClusterConnection(endpoints: [], token: nil, authorities: roots, timeoutSeconds: 10)
        let path = "/livez?client=\(Caddy.checkedClient)"
        let headers = [("X-Forwarded-For", Caddy.checkedClient)]
        var lines: [String] = []
        for node in nodes.dropFirst() {
            do {
                let response = try await client.request("https://\(node)", .GET, path, headers: headers)
                let reason = String(decoding: response.body.prefix(200), as: UTF8.self).trimmed
                lines.append(
                    response.status == 200
                        ? "ok Caddy also forwards to \(node)."
                        : "Caddy will use \(node) once the set-up has made it trust this machine (\(reason))."
                )
            } catch {
                lines.append("!! Caddy cannot use \(node) until it responds: \(ClusterConnection.text(error))")
            }
        }
        await client.close()
        return lines
    }

    private static func addresses(of host: String) -> [String] {
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, nil, &list) == 0, let first = list else { return [] }
        defer { freeaddrinfo(first) }
        return sequence(first: first) { $0.pointee.ai_next }.compactMap { entry in
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let address = entry.pointee.ai_addr
            let length = entry.pointee.ai_addrlen
            guard getnameinfo(address, length, &text, socklen_t(NI_MAXHOST), nil, 0, NI_NUMERICHOST) == 0 else {
                return nil
            }
            // A link-local address ends with its interface.
            return String(
                decoding: text.map { UInt8(bitPattern: $0) }.prefix { $0 != 0 && $0 != UInt8(ascii: "%") },
                as: UTF8.self
            )
        }
    }
}
