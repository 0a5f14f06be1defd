import ArgumentParser
import FoundationEssentials
import GalaCertificates

/// The directory that a new node starts from: its settings, certificate, accounts and keys.
struct NodeFiles: ParsableArguments {
    @Option(help: "The directory to write. Copy it to the new node's machine.")
    var directory: String
    @Option(
        help: ArgumentHelp(
            "The directory with ca.key, ca.pem, accounts.json and token-keys.json.",
            valueName: "directory"
        )
    )
    var security: String
    @Option(help: "A host name or IP address for the node's certificate. May be repeated.")
    var host: [String] = []
    @Option(
        help: ArgumentHelp(
            "Another node's settings, from which those for mail, payments and the like are copied.",
            discussion: "Default: node.json in the security directory, if it exists.",
            valueName: "file"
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

    private static let sharedFiles = ["accounts.json", "token-keys.json"]
    /// Holds the order and its idempotency key, so that a repetition gets the same number.
    private static let orderFile = "order"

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
            let template = try readTemplate()
            for name in Self.sharedFiles { _ = try PrivateFile.readText("\(security)/\(name)") }
            let authority = try CertificateAuthority.open(in: security)
            let response = try await self.send(order) { key in
                try await connection.withCluster { try await send($0, key) }
            }
            node = try response.decoded(NewNode.self)
            var settings = template ?? SettingsFile()
            if template == nil, response.endpoint.hasPrefix("https:") { settings["http", "certificate"] = .text("") }
            let exists = PrivateFile.exists("\(directory)/node.json")
            try write(node, listen: listen, http: http, settings, authority)
            if exists {
                printError(
                    "\(directory)/node.json is kept: to apply --settings, --installed or --host, delete it and repeat"
                )
            } else if template == nil {
                printError("node.json has no settings for mail or payments: add the other nodes', or use --settings")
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
    }

    private func readTemplate() throws -> SettingsFile? {
        let path = settings ?? "\(security)/node.json"
        guard settings != nil || PrivateFile.exists(path) else { return nil }
        let text = try PrivateFile.readText(path)
        guard let file = try? JSONDecoder().decode(SettingsFile.self, from: Data(text.utf8)) else {
            throw Failure.failed("\(path) must be a JSON object of objects")
        }
        return file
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

    /// Writes `node.json` last, and leaves one that exists: the operator may have edited it.
    func write(
        _ node: NewNode,
        listen: String?,
        http: String?,
        _ template: SettingsFile,
        _ authority: CertificateAuthority
    ) throws {
        if PrivateFile.exists("\(directory)/node.json") { return }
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
        let sources = [(issued.certificate, "node.pem"), (issued.key, "node.key"), (issued.authority, "ca.pem")]
        for (source, name) in sources + Self.sharedFiles.map({ ("\(security)/\($0)", $0) }) {
            try copy(source, as: name)
        }

        var settings = template
        settings.sections["cluster"] = [
            "id": .text(node.cluster), "peers": .object(node.peers.mapValues { .text($0) }),
        ]
        let usualListen = address.isLiteral ? address : HostAndPort(host: "0.0.0.0", port: address.port)
        settings.sections["node"] = [
            "id": .number(Int(id)), "listen": .text(listen ?? "\(usualListen)"), "join": .flag(true),
        ]
        settings["node", "zone"] = node.zone.map { .text($0) }
        if node.certificates {
            settings["node", "certificate"] = path("node.pem")
            settings["node", "key"] = path("node.key")
            settings["node", "authority"] = path("ca.pem")
        }
        settings["http", "listen"] = .text(http)
        if settings["http", "certificate"] != nil {
            settings["http", "certificate"] = path("node.pem")
            settings["http", "key"] = path("node.key")
        }
        settings["data", "directory"] = .text(installed ? "/var/lib/gala" : "data")
        settings["security", "accounts"] = path("accounts.json")
        settings["security", "tokenKeys"] = path("token-keys.json")
        try copySecrets(&settings)
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let text = String(decoding: try encoder.encode(settings), as: UTF8.self)
        try PrivateFile.write(text + "\n", to: "\(directory)/node.json")
    }

    /// Copies the files of secrets that the settings name, if the security directory has them.
    private func copySecrets(_ settings: inout SettingsFile) throws {
        for (section, values) in settings.sections {
            for (setting, value) in values where setting.lowercased().hasSuffix("secrets") {
                guard case .text(let named) = value, let name = named.split(separator: "/").last else { continue }
                guard PrivateFile.exists("\(security)/\(name)") else {
                    printError("\(section).\(setting) is \(named): copy that file to the new node yourself")
                    continue
                }
                try copy("\(security)/\(name)", as: String(name))
                settings[section, setting] = path(String(name))
            }
        }
    }

    private func copy(_ source: String, as name: String) throws {
        try PrivateFile.write(try PrivateFile.readText(source), to: "\(directory)/\(name)")
    }

    private func path(_ name: String) -> SettingsFile.Value { .text(installed ? "/etc/gala/\(name)" : name) }
}
