import ArgumentParser
import Foundation
import GalaCertificates

@testable import GalactlBackup
@testable import GalactlCommands

/// Two machines of one cluster. Only the first has been set up, and its secrets have changed since the cluster began.
final class SettingsFixture {
    static let sharedFiles = [
        "accounts.json", "token-keys.json", "twilio.json", "unknown.txt", "backup/key", "backup/settings",
    ]
    let policies: [String: [String: SettingsFile.Value]] = [
        "security": [
            "accounts": .text("/etc/gala/accounts.json"), "tokenKeys": .text("/etc/gala/token-keys.json"),
            "declinesPerUser": .number(5), "declinesPerAddress": .number(20),
        ],
        "twilio": ["secrets": .text("/etc/gala/twilio.json")], "future": ["policy": .flag(true)],
    ]

    let root = FileManager.default.temporaryDirectory.path + "/gala-settings-\(UUID().uuidString)"
    var enabledUnits: Set<String> = []

    var security: String { root + "/security" }
    var first: Installation { machine(1) }
    var second: Installation { machine(2) }

    init() throws {
        try PrivateFile.createDirectory(root)
        let authority = try CertificateAuthority.create(in: security)
        var initial = NodeFolder(files: ["accounts.json": .init(text: "old"), "token-keys.json": .init(text: "old")])
        initial.settings[.accounts] = .text("/etc/gala/accounts.json")
        initial.settings[.tokenKeys] = .text("/etc/gala/token-keys.json")
        try initial.write(to: security)
        for id: UInt64 in [1, 2] {
            let identity = NodeIdentity(
                cluster: "gala",
                id: id,
                peers: ["1": "10.0.0.1:7101", "2": "10.0.0.2:7101"],
                listen: "0.0.0.0:7101",
                http: "0.0.0.0:7001",
                certificate: try authority.issue(node: id, in: security),
                usesHTTPS: true
            )
            try identity.folder(in: SettingsTemplate(initial)).write(to: machine(id).root + "/etc/gala")
        }
        try setUpFirstMachine()
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    private func setUpFirstMachine() throws {
        for name in Self.sharedFiles { try write("present", to: name, on: first) }
        for name in ["ca.key", "spare"] { try write(PrivateFile.readText(security + "/ca.key"), to: name, on: first) }
        try write("gala_7_secret", to: "backup/api-key", on: first)
        try write(#"{"password": "present", "endpoint": "https://10.0.0.1:7001"}"#, to: "admin.json", on: first)
        try write(#"{"https": "caddy", "addedProxies": ["10.0.0.2"]}"#, to: NodeFolder.stateName, on: first)
        try first.changeSettings {
            $0.sections.merge(policies) { _, new in new }
            $0["http", "trustedProxies"] = .list([.text("127.0.0.1"), .text("10.0.0.2")])
        }
    }

    func machine(_ id: UInt64) -> Installation {
        Installation(root: "\(root)/\(id)") { [self] command in
            (command[1] != "is-enabled" || enabledUnits.contains(command[2]), "")
        }
    }

    func write(_ text: String, to name: String, on machine: Installation) throws {
        try NodeFolder.File(text: text).write(to: "\(machine.root)/etc/gala/\(name)")
    }

    /// - Parameter path: Relative to the fixture's root.
    func folder(_ path: String) throws -> NodeFolder { try NodeFolder(SettingsArchive(folder: "\(root)/\(path)")) }

    /// Returns the first machine's `other-nodes.json`, as another machine reads it.
    func export(at time: Date = Date()) throws -> SharedSettings {
        try JSONDecoder().decode(SharedSettings.self, from: JSONEncoder().encode(SharedSettings(of: first, now: time)))
    }

    func restored() throws -> RestoredCluster { try RestoredCluster(SettingsArchive(folder: first.root + "/etc/gala")) }

    /// Returns the folder that `node join` writes on a machine.
    func join(on machine: Installation, settings: String? = nil) throws -> NodeFolder {
        let files = try NodeFiles.parse(["--directory", root + "/new", "--security", security, "--installed"])
        let node = NodeFiles.NewNode(
            node: "4",
            cluster: "gala",
            peers: ["4": "10.0.0.4:7101"],
            http: "0.0.0.0:7001",
            zone: nil,
            certificates: true
        )
        let shared = try SettingsSource(security: security, installation: machine).read(settings, cluster: "gala")
        try files.write(node, listen: nil, http: nil, usesHTTPS: true, shared, .open(in: security))
        return try folder("new")
    }
}
