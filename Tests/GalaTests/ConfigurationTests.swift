import API
import ArgumentParser
import Domain
import EtcdGateway
import Logging
import TestAssertions
import Testing

@testable import GalaServer

@Suite struct ConfigurationTests {
    private static let file = """
        {"cluster": {"id": "local", "peers": {"1": "127.0.0.1:7101", "2": "127.0.0.1:7102"}},
         "node": {"id": 1, "listen": "127.0.0.1:7101"}, "http": {"listen": "[::1]:7001"},
         "data": {"directory": "var/node1"}, "security": {"accounts": "a.json", "tokenKeys": "k.json"}}
        """

    private func read(
        _ file: String? = file,
        _ environment: [String: String] = [:],
        _ commandLine: [String: String] = [:]
    ) throws(InvalidConfiguration) -> Configuration {
        let settings = try Settings(
            file: file.map { Array($0.utf8) },
            environment: environment,
            commandLine: commandLine
        )
        return try Configuration(settings)
    }

    private func violations(
        _ file: String? = file,
        _ environment: [String: String] = [:],
        _ commandLine: [String: String] = [:]
    ) -> [String] {
        do throws(InvalidConfiguration) {
            _ = try read(file, environment, commandLine)
            return []
        } catch {
            return error.violations.map(\.description)
        }
    }

    @Test func everySettingIsEitherDynamicOrSaysWhyNot() {
        let dynamic = CapabilitySettings.all.map(\.name)
        expectEqual((dynamic + StartupSettings.groups.flatMap(\.names)).sorted(), SettingName.allNames.sorted())
    }

    @Test func memoryIsASizeOfAtLeastOneGibibyte() throws {
        try expectNil(read().memoryBytes)
        for text in ["2GiB", "2048MiB", "2147483648"] {
            try expectEqual(read(Self.file, ["GALA_MEMORY": text]).memoryBytes, 2 << 30)
        }
        try expectEqual(read(#"{"memory": "3GiB", "# + String(Self.file.dropFirst())).memoryBytes, 3 << 30)
        for text in ["", "4", "1023MiB", "4GB", "1.5GiB", "-2GiB", "9999999999999GiB"] {
            expectEqual(violations(Self.file, [:], ["memory": text]).map { $0.hasPrefix("--memory: must") }, [true])
        }
    }

    @Test(arguments: [1_024, 2_049, 4_096, 65_536]) func tablesAndConnectionsFitTheOpenFileLimit(limit: Int) {
        let connections = min(10_000, FileDescriptors.connections(of: limit))
        let tables = FileDescriptors.tables(of: limit, connections: connections)
        let spare = limit - tables - connections * 11 / 10
        expectComparison(tables, >=, 256)
        expectComparison(spare, >=, 256)
    }

    @Test func theEtcdGatewayIsOffByDefaultAndHasNoLoginOnlyOnLoopback() throws {
        try expectNil(read().etcd)
        let open = ["etcd.listen": "[::1]:2379", "etcd.namespace": "a"]
        try expectEqual(read(Self.file, [:], open).etcd?.urls, [1: "http://[::1]:2379"])
        let urls = ["etcd.listen": "0.0.0.0:2379", "etcd.urls": "1=https://a:2379,2=https://b:2379"]
        try expectEqual(read(Self.file, [:], urls).etcd?.urls, [1: "https://a:2379", 2: "https://b:2379"])
        let refused = [
            (["etcd.listen": "10.0.0.1:2379", "etcd.namespace": "a"], "must be a loopback address"),
            (["etcd.listen": "127.example.org:2379", "etcd.namespace": "a"], "must be a loopback address"),
            (["etcd.namespace": "a"], "together with etcd.listen"), (["etcd.listen": "0.0.0.0:2379"], "etcd.urls"),
            (["etcd.listen": "0.0.0.0:2379", "etcd.urls": "1=a:2379"], "must map node IDs to URLs"),
            (["etcd.clientAuthority": "ca.pem"], "together with etcd.listen"),
            (["etcd.listen": "10.0.0.1:2379", "etcd.clientAuthority": "ca.pem"], "set http.certificate"),
        ]
        for (options, words) in refused {
            expectEqual(violations(Self.file, [:], options).map { $0.contains(words) }, [true], "\(options)")
        }
    }

    @Test func anUnencryptedEtcdGatewayOpensOnlyOnLoopback() throws {
        try expectNil(read().etcdCheck)
        let tls = ["http.certificate": "c", "http.key": "k"]
        let cases: [(host: String, settings: [String: String], isClosed: Bool)] = [
            ("127.0.0.1", [:], false), ("[::1]", [:], false), ("0.0.0.0", tls, false), ("0.0.0.0", [:], true),
            ("10.0.0.1", [:], true), ("127.example.org", [:], true),
        ]
        for (host, settings, isClosed) in cases {
            var options = settings
            options["etcd.listen"] = "\(host):2379"
            options["etcd.urls"] = "1=https://a:2379"
            let configuration = try read(Self.file, [:], options)
            expectEqual(configuration.etcdObstacle != nil, isClosed, "\(options)")
            let check = try require(configuration.etcdCheck)
            expectEqual(CheckCatalog.rule(for: check) != nil, isClosed, "\(options)")
        }
    }

    @Test func aNodeTakesADynamicSettingByTheSameRule() throws {
        for setting in CapabilitySettings.all {
            var valid = [setting.encodedDefault.typed]
            var invalid = [String]()
            switch setting.form {
            case .integer(let range):
                valid += ["\(range.lowerBound)", "\(range.upperBound)"]
                invalid = ["\(range.lowerBound - 1)", "\(range.upperBound + 1)"]
            case .choice(let words):
                valid = words
                invalid = ["~"]
            case .boolean, .structured: invalid = ["~"]
            case .text: break
            }
            // It is only accepted together with a gateway.
            guard setting.name != "gateway.answerSeconds" else { continue }
            for text in valid {
                try expectEqual(read(Self.file, [:], [setting.name: text]).localValues[setting.name]?.typed, text)
            }
            for text in invalid {
                expectEqual(violations(Self.file, [:], [setting.name: text]).count, 1, "\(setting.name)")
            }
        }
    }

    @Test func aCapabilitysSettingComesFromTheFileTheEnvironmentOrAnOption() throws {
        let file = Self.file.dropLast() + #", "attachments": {"bytes": 2000000}}"#
        try expectEqual(read(String(file)).localValues, ["attachments.bytes": 2_000_000])
        let environment = ["GALA_ATTACHMENTS_BYTES": "3000000"]
        try expectEqual(read(String(file), environment).localValues, ["attachments.bytes": 3_000_000])
        let arguments = CapabilitySettings.rewriting(["--attachments-bytes", "4000000", "--node-id", "2"])
        let serve = try Serve.parse(arguments)
        expectEqual(serve.capabilitySettings, ["attachments.bytes=4000000"])
        expectEqual(serve.nodeId, "2")
    }

    @Test func aFileAloneIsSufficient() throws {
        let configuration = try read()
        expectEqual(configuration.clusterID, "local")
        expectEqual(configuration.clusterNumber, 0x6C_6F_63_61_6C)
        expectEqual(configuration.nodeID, 1)
        expectEqual(configuration.peers, [2: .init(host: "127.0.0.1", port: 7102)])
        expectEqual(configuration.httpListen, .init(host: "::1", port: 7001))
        expectEqual(configuration.httpListen.description, "[::1]:7001")
        expectEqual(configuration.tokenSeconds, 900)
        expectEqual(configuration.httpConnections, 10_000)
        expectEqual(configuration.partitions, 4)
        expectEqual(configuration.logLevel, .info)
        expectNil(configuration.identity)
    }

    @Test func optionsOverrideTheEnvironmentWhichOverridesTheFile() throws {
        let environment = ["GALA_NODE_ID": "2", "GALA_LOG_LEVEL": "debug", "GALA_TOKEN": "x", "HOME": "/"]
        let configuration = try read(Self.file, environment, ["log.level": "warning"])
        expectEqual(configuration.nodeID, 2)
        expectEqual(configuration.logLevel, .warning)
        expectEqual(configuration.peers, [1: .init(host: "127.0.0.1", port: 7101)])
    }

    private static func fileWithProxies(_ json: String) -> String {
        file.replacing(#""http": {"#, with: #""http": {"trustedProxies": \#(json), "#)
    }

    @Test func aDeletedSettingIsIgnoredInEverySource() throws {
        for setting in DeletedSettings.all {
            let name = setting.name
            let parts = name.split(separator: ".")
            let file = #"{"\#(parts[0])": {"\#(parts[1])": true}}"#
            let sources = [
                try Settings(file: Array(file.utf8), environment: [:], commandLine: [:]),
                try Settings(file: nil, environment: [SettingName.variable(of: name): "x"], commandLine: [:]),
                try Settings(file: nil, environment: [:], commandLine: [name: "x"]),
            ]
            for settings in sources { expectEqual(settings.ignored.map(\.setting), [setting]) }
            let arguments = CapabilitySettings.rewriting([SettingName.option(of: name), "x"])
            expectEqual(arguments, ["--\(CapabilitySettings.option)=\(name)=x"])
            try expectEqual(read(Self.file, [:], [name: "x"]), read())
            expect(!SettingName.allNames.contains(name), "\(name) still exists")
        }
    }

    @Test func securityPolicyHasTheShippedValuesUnlessSet() throws {
        try expectEqual(read().policy, .init())
        expect(try read().policy.listsApprovedOnly)
        let options = [
            "security.declinesPerUser": "3", "security.declinesPerAddress": "7",
            "notifications.unconfirmedPerDay": "0", "events.listing": "all",
        ]
        let policy = try read(Self.file, [:], options).policy
        expectEqual(policy.declinesPerUser, 3)
        expectEqual(policy.declinesPerAddress, 7)
        expectEqual(policy.unconfirmedPerDay, 0)
        expect(!policy.listsApprovedOnly)
        expectEqual(
            violations(Self.file, [:], ["events.listing": "some"]),
            ["--events-listing: must be all or approved"]
        )
    }

    @Test func trustedProxiesComeFromEverySource() throws {
        let expected = try TrustedProxies(["10.0.0.0/8", "::1"])
        let file = Self.fileWithProxies(#"["10.0.0.0/8", "::1"]"#)
        expect(try read().trustedProxies.isEmpty)
        try expectEqual(read(file).trustedProxies, expected)
        try expectEqual(read(Self.fileWithProxies(#""10.0.0.0/8,::1""#)).trustedProxies, expected)
        try expectEqual(read(Self.file, ["GALA_HTTP_TRUSTED_PROXIES": " 10.0.0.0/8, ::1 "]).trustedProxies, expected)
        expect(try read(Self.fileWithProxies("[]")).trustedProxies.isEmpty)
        expect(try read(file, [:], ["http.trustedProxies": ""]).trustedProxies.isEmpty)
    }

    @Test func invalidTrustedProxiesAreReportedWithTheirRule() {
        expectEqual(
            violations(Self.fileWithProxies(#"["::1", "10.0.0.0/33"]"#)),
            [#"http.trustedProxies: "10.0.0.0/33" must have a prefix length from 1 to 32"#]
        )
        expectEqual(
            violations(Self.file, [:], ["http.trustedProxies": "nginx"]),
            [#"--http-trusted-proxies: "nginx" must be an IP address or a CIDR network, such as 10.0.0.0/8"#]
        )
        for json in ["true", "8", "[8]", "{}"] {
            expectEqual(
                violations(Self.fileWithProxies(json)),
                [#"http.trustedProxies: must be a list of networks, such as ["10.0.0.0/8", "::1"]"#]
            )
        }
    }

    @Test func theEnvironmentAloneIsSufficient() throws {
        let configuration = try read(
            nil,
            [
                "GALA_CLUSTER_ID": "a-1", "GALA_CLUSTER_PEERS": "1=a:1,2=b:2", "GALA_NODE_ID": "1",
                "GALA_NODE_LISTEN": "a:1", "GALA_NODE_CERTIFICATE": "c", "GALA_NODE_KEY": "k",
                "GALA_NODE_AUTHORITY": "ca", "GALA_HTTP_LISTEN": "a:3", "GALA_DATA_DIRECTORY": "d",
                "GALA_SECURITY_ACCOUNTS": "x", "GALA_SECURITY_TOKEN_KEYS": "y", "GALA_SECURITY_TOKEN_SECONDS": "60",
                "GALA_STORE_PARTITIONS": "256",
            ]
        )
        expectEqual(configuration.partitions, 256)
        expectEqual(configuration.peers, [2: .init(host: "b", port: 2)])
        expectEqual(configuration.identity, .init(certificate: .init(chain: "c", key: "k"), authority: "ca"))
        expectEqual(configuration.tokenSeconds, 60)
    }

    @Test func allMissingSettingsAreReported() {
        expectEqual(
            violations("{}"),
            [
                "cluster.id: must be set", "data.directory: must be set", "http.listen: must be set",
                "node.id: must be set", "node.listen: must be set", "security.accounts: must be set",
                "security.tokenKeys: must be set",
            ]
        )
    }

    @Test(arguments: [
        ("node.id", "0", "must be a whole number from 1 to 2147483647"), ("node.id", "one", "must be a whole number"),
        ("node.listen", "7101", "must be HOST:PORT"), ("node.listen", "a:", "must be HOST:PORT"),
        ("node.listen", ":1", "must be HOST:PORT"),
        ("http.listen", "a:65536", "must be HOST:PORT, with a port from 1 to 65535"),
        ("http.listen", "a:0", "must be HOST:PORT, with a port from 1 to 65535"),
        ("http.listen", "::1:70", "must be HOST:PORT"),
        ("http.listen", "http://a:70", "must be HOST:PORT"), ("log.level", "loud", "must be one of trace, debug"),
        ("cluster.id", "Über", "must be at most 16"), ("cluster.id", "12345678901234567", "must be at most 16"),
        ("cluster.peers", "2", "must map node IDs"),
        ("cluster.peers", "2=a:0", "with a port from 1 to 65535"),
        ("cluster.peers", "0=a:1", "must map node IDs"),
        ("cluster.peers", "2=a:1,2=b:1", "must map node IDs"),
        ("cluster.peers", "", "must map node IDs"), ("cluster.peers", "=", "must map node IDs"),
        ("cluster.peers", ",", "must map node IDs"),
        ("cluster.peers", "1=127.0.0.1:7101,=", "must map node IDs"),
        ("cluster.peers", "=a:1", "must map node IDs"), ("cluster.peers", "2=", "must map node IDs"),
        ("cluster.peers", "4294967296=a:1", "must map node IDs"),
        ("cluster.peers", "18446744073709551615=a:1", "must map node IDs"),
        ("data.directory", "a\0b", "must not contain NUL"), ("data.directory", "", "must be a non-empty"),
        ("store.partitions", "0", "from 1 to 256"), ("store.partitions", "257", "from 1 to 256"),
        (
            "cluster.peers",
            (2...65).map { "\($0)=127.0.0.1:\(7100 + $0)" }.joined(separator: ","),
            "must name at most 64 nodes"
        ), ("security.tokenSeconds", "59", "from 60 to 86400"), ("http.connections", "-1", "from 1 to 1000000"),
    ])
    func validationErrorsNameTheOption(name: String, value: String, rule: String) throws {
        let option = try require(SettingName(rawValue: name)).option
        let reported = violations(Self.file, [:], [name: value])
        expectEqual(reported.count, 1)
        expectEqual(reported.first?.hasPrefix(option + ": "), true)
        expectEqual(reported.first?.contains(rule), true)
    }

    @Test func certificateSettingsMustBeComplete() {
        expectEqual(
            violations(Self.file, [:], ["http.key": "k"]),
            ["http.certificate: must be set together with http.key"]
        )
        expectEqual(
            violations(Self.file, [:], ["node.certificate": "c", "node.key": "k"]),
            ["node.authority: must be set together with node.certificate and node.key"]
        )
    }

    @Test func onlyPeersOnTheLoopbackInterfaceNeedNoCertificate() {
        for host in ["127.0.0.2", "localhost", "[::1]"] {
            expectEqual(violations(Self.file, [:], ["cluster.peers": "2=\(host):7102"]), [], "\(host)")
        }
        for host in ["10.0.0.2", "127.example.org", "127.0.0.1.example.org"] {
            let found = violations(Self.file, [:], ["cluster.peers": "2=\(host):7102"]).joined()
            expectContains(found, "node.certificate: must be set, because \(host):7102 is not a loopback address")
            expectContains(found, "galactl cert create-node")
        }
    }

    @Test func unusableCertificatesAreReportedBeforeStartup() throws {
        let nothing = "/nowhere/certificate"
        let no = "\(nothing) cannot be read"
        let configuration = try read(
            Self.file,
            [:],
            [
                "node.certificate": nothing, "node.key": "/dev/null", "node.authority": nothing,
                "http.certificate": "/dev/null", "http.key": nothing,
            ]
        )
        expectEqual(
            configuration.certificateViolations.map(\.description),
            [
                "node.certificate: \(no)", "node.key: /dev/null holds no key as PEM", "node.authority: \(no)",
                "http.certificate: /dev/null holds no certificate as PEM", "http.key: \(no)",
            ]
        )
        try expectEqual(read().certificateViolations, [])
    }

    @Test func unknownSettingsAreReported() {
        expectEqual(violations(#"{"nodes": {"id": 1}}"#), ["nodes: is not a setting"])
        expectEqual(violations(#"{"node": {"ids": 1}}"#), ["node.ids: is not a setting"])
        expectEqual(violations(#"{"node": 1}"#), ["node: is not a setting"])
        expectEqual(violations(Self.file, ["GALA_NODE_IDS": "1"]), ["GALA_NODE_IDS: is not a setting"])
        for text in ["", "[]", "{", "{} x", "\"a\""] {
            expectEqual(violations(text), ["the file: must be a JSON object of objects"])
        }
    }

    @Test func valuesOfTheWrongTypeAreReported() {
        let wrong = Self.file.replacing("\"var/node1\"", with: "[1]").replacing("\"local\"", with: "true")
        expectEqual(
            violations(wrong),
            [
                "cluster.id: must be a non-empty string", "data.directory: must be a non-empty string",
            ]
        )
    }
}
