import ArgumentParser
import FoundationEssentials
import GalaClient
import GalaText
import NIOHTTP1

struct KeyValueGet: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "get",
        abstract: "Print a key's raw value, or its version and base64 value as JSON.",
        discussion: """
            EXAMPLES
              galactl kv get greeting --output json
              galactl kv get config/limit --namespace shop --at 2026-11-21T12:00:00Z
            """
    )

    private struct Item: Encodable {
        let key: String
        let value: String
        let version: String?
    }

    @Argument(help: "The key.")
    var key: String
    @Option(help: "The read consistency.")
    var consistency = Consistency.linearizable
    @OptionGroup var snapshot: SnapshotOptions
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        if key.isEmpty, namespace.name != nil { throw ValidationError("the key must not be empty") }
    }

    func run() async throws {
        let query = try (consistency.query(in: namespace) + snapshot.query).dropFirst()
        let path =
            try "\(namespace.keysPath())/\(PercentEncoding.encode(key.utf8))" + (query.isEmpty ? "" : "?\(query)")
        let response = try await connection.withCluster { cluster in
            try await snapshot.at?.warnOfSkew(cluster, namespace)
            return try await cluster.request(.GET, path)
        }
        switch connection.output {
        case .table: Console.write(response.body)
        case .json:
            let value = Data(response.body).base64EncodedString()
            try JSONOutput.write(Item(key: key, value: value, version: response.version))
        }
    }
}

struct KeyValuePut: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "put",
        abstract: "Set a key's value and print the new version.",
        discussion: """
            EXAMPLES
              galactl kv put greeting hello
              galactl kv put photo - < photo.jpg
              galactl kv put sessions/17 open --namespace shop --ttl 3600
            """
    )

    private struct Written: Encodable {
        let key: String
        let version: String?
    }

    @Argument(help: "The key.")
    var key: String
    @Argument(help: "The value, or - to read it from standard input.")
    var value: String
    @Flag(help: "Write only if the key does not exist.")
    var ifAbsent = false
    @Option(help: ArgumentHelp("Delete the key after this time. Needs a namespace.", valueName: "seconds"))
    var ttl: Int?
    @Option(help: ArgumentHelp("Delete the key when this lease ends. Needs a namespace.", valueName: "id"))
    var lease: String?
    @OptionGroup var conditions: WriteConditions
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        if ifAbsent, conditions.ifVersion != nil {
            throw ValidationError("--if-absent and --if-version are mutually exclusive")
        }
        if ttl != nil, lease != nil { throw ValidationError("--ttl and --lease are mutually exclusive") }
    }

    func run() async throws {
        let bytes = value == "-" ? try Console.readAll() : Array(value.utf8)
        let isOperators = namespace.name == nil && ttl == nil && lease == nil
        let version = try await isOperators ? putOperatorsKey(bytes) : putInNamespace(bytes)
        switch connection.output {
        case .table: Console.write("version \(version ?? "unknown")\n")
        case .json: try JSONOutput.write(Written(key: key, version: version))
        }
    }

    private func putOperatorsKey(_ bytes: [UInt8]) async throws -> String? {
        let headers = conditions.headers + (ifAbsent ? [("If-None-Match", "*")] : [])
        return try await connection.withCluster {
            try await $0.request(.PUT, "/v1/kv/\(PercentEncoding.encode(key.utf8))", headers: headers, body: bytes)
                .version
        }
    }

    private func putInNamespace(_ bytes: [UInt8]) async throws -> String? {
        let key = ByteString(key)
        var transaction = try conditions.transaction(on: key)
        if ifAbsent { transaction.check(key, exists: false) }
        transaction.put(
            key,
            ByteString(bytes),
            lifetime: ttl.map(Lifetime.seconds) ?? lease.map { .lease(id: $0) } ?? .permanent
        )
        return try await namespace.withClient(connection) { try await $0.commit(transaction).timestamp.description }
    }
}
