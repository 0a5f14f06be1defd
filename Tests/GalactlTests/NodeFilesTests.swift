import ArgumentParser
import FoundationEssentials
import GalaCertificates
import TestAssertions
import Testing

@testable import GalactlCommands

/// The directory that `node join` and `node replace` write.
@Suite struct NodeFilesTests {
    private func join(_ options: String) throws -> NodeCommands.Join {
        try NodeCommands.Join.parse(("--directory d --security s " + options).split(separator: " ").map(String.init))
    }

    @Test func otherNodesGetAnAddressThatTheyCanReach() throws {
        try expectEqual(join("--listen 10.0.0.4:7101 --http 10.0.0.4:7001").address(), "10.0.0.4:7101")
        try expectEqual(join("--listen [::]:7101 --http [::]:7001 --host fd00::4").address(), "[fd00::4]:7101")
        for bad in ["--listen 0.0.0.0:7101 --http a:1", "--listen 7101 --http a:1", "--listen a:1 --http a:1"] {
            expectThrows((any Error).self) { try join(bad) }
        }
    }

    @Test func aNewNodeKeepsTheTemplatesOtherSettings() throws {
        let root = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path()
        try PrivateFile.createDirectory(root)
        defer { try? FileManager.default.removeItem(atPath: root) }
        let authority = try CertificateAuthority.create(in: "\(root)/s")
        for name in ["accounts.json", "token-keys.json", "gateway.json"] {
            try PrivateFile.write(name, to: "\(root)/s/\(name)")
        }
        try PrivateFile.createDirectory("\(root)/d")
        let files = try NodeFiles.parse(["--directory", "\(root)/d", "--security", "\(root)/s", "--installed"])
        var template = SettingsFile()
        template["node", "id"] = .number(1)
        template["gateway", "url"] = .text("https://gateway.example.org")
        template["gateway", "secrets"] = .text("/somewhere/gateway.json")
        let peers = ["1": "a.example.org:7101", "4": "b.example.org:7101"]
        let node = NodeFiles.NewNode(
            node: "4",
            cluster: "c",
            peers: peers,
            http: "0.0.0.0:7001",
            zone: nil,
            certificates: true
        )
        try NodeFolder(settings: template).write(to: "\(root)/s")
        let source = SettingsSource(security: "\(root)/s", installation: Installation(root: root)) { _ in }
        try files.write(node, listen: nil, http: nil, usesHTTPS: false, source.read(nil, cluster: "c"), authority)

        let text = try PrivateFile.readText("\(root)/d/node.json")
        let written = try JSONDecoder().decode(SettingsFile.self, from: Data(text.utf8))
        expectEqual(written["node", "id"], .number(4))
        expectEqual(written["node", "join"], .flag(true))
        expectEqual(written["node", "listen"], .text("0.0.0.0:7101"))
        expectEqual(written["cluster", "peers"], .object(peers.mapValues { .text($0) }))
        expectEqual(written["gateway", "url"], template["gateway", "url"])
        expectEqual(written["gateway", "secrets"], .text("/etc/gala/gateway.json"))
        let names = try FileManager.default.contentsOfDirectory(atPath: "\(root)/d").sorted()
        expectEqual(
            names,
            [
                "accounts.json", "ca.pem", "gateway.json", "node.json", "node.key", "node.pem", "token-keys.json",
            ]
        )
    }
}
