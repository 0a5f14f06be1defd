import FoundationEssentials

/// The files of a cluster: certificates, an administrator, and a configuration for each node, made by the
/// tools that operators use.
struct ClusterFiles {
    /// The nodes that bootstrap the cluster. Each partition has as many replicas.
    static let founders = 1...3

    /// The founders, and the nodes that join them.
    let nodes: ClosedRange<Int>
    let directory: String
    let binaries: Binaries
    let isolation: Enclosure.Isolation
    /// The administrator's token.
    let token: String
    /// nil unless the nodes run with cold rows.
    var coldDisk: ColdDisk?

    /// The executables under test.
    struct Binaries {
        let gala: String
        let galactl: String

        init(directory: String) throws {
            gala = directory + "/gala"
            galactl = directory + "/galactl"
            for path in [gala, galactl] where !Files.exists(path) {
                throw HarnessError("there is no \(path); build it, or name another place with --binaries")
            }
        }
    }

    init(directory: String, binaries: Binaries, isolation: Enclosure.Isolation, nodeCount: Int) throws {
        nodes = 1...nodeCount
        self.directory = directory
        self.binaries = binaries
        self.isolation = isolation
        let security = "\(directory)/security"
        // Backdated, so that the certificates are still valid for a clock that is set back.
        let early = FakeClock.isAvailable ? ["faketime", "2 days ago"] : []
        try Program.run(early + [binaries.galactl, "cert", "create-ca", "--directory", security])
        for node in nodes {
            let host = isolation == .namespaces ? ["--host", Network.address(of: node)] : []
            try Program.run(
                early + [binaries.galactl, "cert", "create-node", "\(node)", "--directory", security] + host
            )
        }
        let credentials = "\(directory)/security/admin.json"
        try Program.run(
            early + [
                binaries.gala, "create-admin", "--directory", security, "--credentials", credentials, "--cluster-id",
                "chaos",
            ]
        )
        token = try Self.token(credentials)
        for node in nodes { try Files.write([UInt8](configuration(of: node)), to: configurationFile(of: node)) }
    }

    private static func token(_ path: String) throws -> String {
        struct Credentials: Decodable {
            let token: String
        }
        guard let text = Files.read(path) else { throw HarnessError("there is no \(path)") }
        return try JSONDecoder().decode(Credentials.self, from: Data(text)).token
    }

    func configurationFile(of node: Int) -> String { "\(directory)/node\(node).json" }

    func logFile(of node: Int) -> String { "\(directory)/node\(node).log" }

    func host(of node: Int) -> String { isolation == .namespaces ? Network.address(of: node) : "127.0.0.1" }

    func httpPort(of node: Int) -> Int { 17_000 + node }

    func peerPort(of node: Int) -> Int { 17_100 + node }

    func peerAddress(of node: Int) -> String { "\(host(of: node)):\(peerPort(of: node))" }

    func httpAddress(of node: Int) -> String { "\(host(of: node)):\(httpPort(of: node))" }

    /// Where a node serves HTTP.
    func endpoint(of node: Int) -> String { "http://\(httpAddress(of: node))" }

    private struct Settings: Encodable {
        let cluster: Cluster
        let node: Node
        let http: HTTP
        let data: [String: String]
        /// Enough that transactions involve several of them.
        let store = ["partitions": 16]
        let security: [String: String]
        let log = ["level": "info"]

        struct Cluster: Encodable {
            let id: String
            let peers: [String: String]
        }

        struct Node: Encodable {
            let id: Int
            let listen: String
            let join: Bool?
            let certificate: String
            let key: String
            let authority: String
        }

        /// No rate limits, so that only the node's capacity bounds the load.
        struct HTTP: Encodable {
            let listen: String
            let userRequestsPerSecond = 1_000_000
            let signUpsPerMinute = 1_000_000
        }
    }

    private func configuration(of node: Int) throws -> Data {
        let security = "\(directory)/security"
        let peers = 1...max(node, Self.founders.upperBound)
        let settings = Settings(
            cluster: .init(
                id: "chaos",
                peers: Dictionary(uniqueKeysWithValues: peers.map { ("\($0)", peerAddress(of: $0)) })
            ),
            node: .init(
                id: node,
                listen: peerAddress(of: node),
                join: Self.founders.contains(node) ? nil : true,
                certificate: "\(security)/node-\(node).pem",
                key: "\(security)/node-\(node).key",
                authority: "\(security)/ca.pem"
            ),
            http: .init(listen: httpAddress(of: node)),
            data: ["directory": "\(directory)/data\(node)"],
            security: ["accounts": "\(security)/accounts.json", "tokenKeys": "\(security)/token-keys.json"]
        )
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return try encoder.encode(settings)
    }
}

/// Offsets one process's wall clock with libfaketime. Monotonic time is unaffected.
enum FakeClock {
    private static let libraries = ["/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib"]

    static let library = libraries.map { $0 + "/faketime/libfaketimeMT.so.1" }.first { Files.exists($0) }

    static var isAvailable: Bool { library != nil && Files.program("faketime") != nil }

    /// Variables that give a process that preloads ``library`` a clock which ``set(_:by:)`` can turn.
    static func environment(_ file: String) -> [String] {
        guard isAvailable else { return [] }
        return [
            "FAKETIME_TIMESTAMP_FILE=\(file)", "FAKETIME_CACHE_DURATION=1",
            // With libfaketime's workaround for glibc, a timed wait can return at once, and then spins.
            "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0",
        ]
    }

    /// Sets the offset from the true time. It takes effect within a second.
    static func set(_ file: String, bySeconds seconds: Int) throws {
        try Files.write((seconds < 0 ? "" : "+") + "\(seconds)s\n", to: file)
    }
}
