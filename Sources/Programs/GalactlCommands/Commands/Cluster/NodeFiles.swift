import ArgumentParser
import FoundationEssentials
import GalaCertificates
import GalaText
import NIOHTTP1

/// The directory that a new node starts from: its settings, certificate, accounts and keys.
struct NodeFiles: ParsableArguments {
    @Option(help: "The directory to write. Copy it to the new node's machine.")
    var directory: String
    @Option(
        help: ArgumentHelp(
            "The directory with ca.key and ca.pem.",
            valueName: "directory"
        )
    )
    var security: String
    @Option(help: "A host name or IP address for the node's certificate. May be repeated.")
    var host: [String] = []
    @Option(
        help: ArgumentHelp(
            "The cluster's present settings: other-nodes.json, a node's folder, or its node.json.",
            discussion: "Default: /etc/gala on a node of the cluster, or else the copies in the security directory.",
            valueName: "path"
        )
    )
    var settings: String?
    @Flag(help: "Write settings for the package or image: files in /etc/gala, data in /var/lib/gala.")
    var installed = false

    /// The response to an order that adds a node.
    struct NewNode: Decodable {
        let node: String
        let cluster: String
        let peers: [String: String]
        let http: String?
        let zone: String?
        let certificates: Bool
    }

    /// Holds the order and its idempotency key, so that a repetition gets the same number.
    static let orderFile = "order"

    /// Checks the files that are needed, sends the order, and writes the directory.
    ///
    /// - Parameters:
    ///   - order: Describes the order. A directory serves only one.
    ///   - send: Sends the order with an idempotency key.
    func addNode(
        _ connection: ConnectionOptions,
        order: String,
        listen: String? = nil,
        http: String? = nil,
        send: (ClusterConnection, String) async throws -> ClusterConnection.Response
    ) async throws {
        let node: NewNode
        do {
            let authority = try CertificateAuthority.open(in: security)
            let exists = PrivateFile.exists("\(directory)/node.json")
            let shared = exists ? nil : try await connection.withCluster { try await presentSettings(of: $0) }
            let response = try await self.send(order) { key in
                try await connection.withCluster { try await send($0, key) }
            }
            node = try response.decoded(NewNode.self)
            if let shared {
                let usesHTTPS =
                    shared.source.sections["http"] == nil
                    ? response.endpoint.hasPrefix("https:") : shared.source["http", "certificate"] != nil
                try write(node, listen: listen, http: http, usesHTTPS: usesHTTPS, shared, authority)
                for warning in shared.warnings { printError(warning) }
            } else {
                printError(
                    "\(directory)/node.json is kept: to apply --settings, --installed or --host, delete it and repeat"
                )
            }
        } catch let error as CertificateError {
            throw Failure.failed("\(error)")
        }
        guard connection.output == .table else { return try JSONOutput.write(["node": node.node]) }
        let start =
            installed
            ? "copy \(directory) to /etc/gala on its machine, and start gala"
            : "cd \(directory) && gala --config node.json"
        Console.write("node \(node.node) is ready to start: \(start)\n")
        if installed, PrivateFile.exists("\(directory)/\(NodeFolder.stateName)") {
            Console.write(
                "Then repeat `sudo galactl setup`, and its --from on the other machines, for their proxies.\n"
            )
        }
    }

    private func presentSettings(of cluster: ClusterConnection) async throws -> SettingsTemplate {
        let response = try await cluster.request(.GET, "/v1/cluster")
        let shared = try SettingsSource(security: security).read(settings, cluster: ClusterView(response).cluster)
        try await LiveCredentials.fetch(from: response.endpoint, cluster).check(shared)
        return shared
    }

    /// Records the order in the directory before it is sent, because its response may be lost.
    private func send(
        _ order: String,
        _ request: (String) async throws -> ClusterConnection.Response
    ) async throws -> ClusterConnection.Response {
        let path = "\(directory)/\(Self.orderFile)"
        var key = UUID().uuidString
        if let earlier = try? PrivateFile.readText(path).split(separator: "\n"), earlier.count == 2 {
            guard earlier[1] == order || !PrivateFile.exists("\(directory)/node.json") else { throw occupied }
            key = String(earlier[0])
        } else if PrivateFile.exists("\(directory)/node.json") {
            throw occupied
        }
        try PrivateFile.createDirectory(directory)
        try PrivateFile.write("\(key)\n\(order)\n", to: path)
        return try await request(key)
    }

    private var occupied: Failure { .failed("\(directory) holds another node's settings; choose a new directory") }

    func write(
        _ node: NewNode,
        listen: String?,
        http: String?,
        usesHTTPS: Bool,
        _ shared: SettingsTemplate,
        _ authority: CertificateAuthority
    ) throws {
        guard let id = UInt64(node.node), let address = node.peers[node.node].flatMap({ HostAndPort($0) }) else {
            throw Failure.failed("the cluster knows no address for node \(node.node); decommission it, and use `join`")
        }
        guard let http = http ?? node.http else {
            throw Failure.failed("the cluster does not know the HTTP address; repeat the command with --http")
        }
        let issued = try authority.issue(
            node: id,
            hosts: host.contains(address.host) ? host : host + [address.host],
            in: security
        )
        let usualListen = address.isLiteral ? address : HostAndPort(host: "0.0.0.0", port: address.port)
        let identity = NodeIdentity(
            cluster: node.cluster,
            id: id,
            peers: node.peers,
            listen: listen ?? "\(usualListen)",
            http: http,
            certificate: issued,
            usesPeerTLS: node.certificates,
            usesHTTPS: usesHTTPS,
            isInstalled: installed
        )
        var folder = try identity.folder(in: shared)
        folder.settings["node", "join"] = .flag(true)
        folder.settings["node", "zone"] = node.zone.map { .text($0) }
        try folder.write(to: directory)
    }
}
