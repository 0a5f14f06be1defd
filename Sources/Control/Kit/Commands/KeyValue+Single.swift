import ArgumentParser
import FoundationEssentials
import NIOHTTP1

struct KeyValueGet: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "get",
        abstract: "Print a key's raw value, or its version and base64 value as JSON.",
        discussion: "EXAMPLE\n  galactl kv get greeting\n  galactl kv get greeting --output json"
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
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let path = "/v1/kv/\(PercentEncoding.encode(key.utf8))?consistency=\(consistency.rawValue)"
        let response = try await connection.withCluster { try await $0.request(.GET, path) }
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
            EXAMPLE
              galactl kv put greeting hello
              galactl kv put photo - < photo.jpg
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
    @OptionGroup var conditions: WriteConditions
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        if ifAbsent, conditions.ifVersion != nil {
            throw ValidationError("--if-absent and --if-version are mutually exclusive")
        }
    }

    func run() async throws {
        let bytes = value == "-" ? try Console.readAll() : Array(value.utf8)
        let headers = conditions.headers + (ifAbsent ? [("If-None-Match", "*")] : [])
        let response = try await connection.withCluster {
            try await $0.request(.PUT, "/v1/kv/\(PercentEncoding.encode(key.utf8))", headers: headers, body: bytes)
        }
        switch connection.output {
        case .table: Console.write("version \(response.version ?? "unknown")\n")
        case .json: try JSONOutput.write(Written(key: key, version: response.version))
        }
    }
}

struct KeyValueDelete: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete a key if it exists.",
        discussion: "EXAMPLE\n  galactl kv delete greeting"
    )

    @Argument(help: "The key.")
    var key: String
    @OptionGroup var conditions: WriteConditions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        _ = try await connection.withCluster {
            try await $0.request(.DELETE, "/v1/kv/\(PercentEncoding.encode(key.utf8))", headers: conditions.headers)
        }
        try Done(done: "\(key) has no value now").write(connection.output)
    }
}
