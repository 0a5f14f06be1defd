import ArgumentParser
import FoundationEssentials
import GalaClient
import GalaText
import Glibc

/// Chooses the namespace of a command.
struct NamespaceOptions: ParsableArguments {
    @Option(name: [.short, .long], help: ArgumentHelp("The namespace. Default: GALA_NAMESPACE.", valueName: "name"))
    var namespace: String?

    /// Nil for the operators' keys.
    var name: String? { namespace ?? ProcessInfo.processInfo.environment["GALA_NAMESPACE"]?.nonEmpty }

    func validate() throws {
        if namespace == "" { throw ValidationError("--namespace must not be empty") }
    }

    static func path(of name: String) throws -> String {
        guard !name.isEmpty else { throw Failure.usage("the namespace's name must not be empty") }
        return "/v1/namespaces/" + PercentEncoding.encode(name.utf8)
    }

    /// The collection of keys.
    func keysPath() throws -> String { try (name.map(Self.path) ?? "/v1") + "/kv" }

    func path() throws -> String { try Self.path(of: required()) }

    func required() throws -> String {
        guard let name else {
            throw Failure.usage("this needs a namespace: add --namespace NAME, or set GALA_NAMESPACE")
        }
        return name
    }

    /// Runs `body` with a client, which retries for as long as `--timeout`.
    func withClient<Value>(
        _ connection: ConnectionOptions,
        defaultTimeout: Int = ConnectionOptions.defaultTimeout,
        _ body: (KeyValueClient) async throws -> Value
    ) async throws -> Value {
        let name = try required()
        var options = KeyValueClient.Options()
        options.retryTimeout = .seconds(connection.timeout ?? defaultTimeout)
        options.requestTimeout = options.retryTimeout / 2
        options.authorityFile = connection.authorityFile()
        options.authorityOption = "--authority"
        return try await connection.withCluster { cluster in
            do {
                return try await body(
                    KeyValueClient(endpoints: cluster.endpoints, namespace: name, token: cluster, options: options)
                )
            } catch let error as ClientError {
                let key = error.key.map { " Key: \($0.shown)" } ?? ""
                throw switch error.code {
                case .unavailable where error.status == nil: Failure.unreachable(error.message)
                case .invalidArgument: Failure.usage(error.message)
                default: Failure.failed(error.description + key + cluster.advice(for: error.status))
                }
            }
        }
    }
}

/// Narrows a prefix to a range.
struct RangeOptions: ParsableArguments {
    @Option(help: ArgumentHelp("The first key of the range.", valueName: "key"))
    var start: String?
    @Option(help: ArgumentHelp("The first key after the range.", valueName: "key"))
    var end: String?

    var isGiven: Bool { start != nil || end != nil }

    func range(prefix: String) -> KeyRange {
        KeyRange(prefix: ByteString(prefix), start: start.map { ByteString($0) }, end: end.map { ByteString($0) })
    }
}

/// Chooses a snapshot within the store's history.
struct SnapshotOptions: ParsableArguments {
    @Option(help: BackupTime.keysHelp)
    var at: BackupTime?

    var query: String { at.map { "&at=\($0.timestamp)" } ?? "" }
}

extension ByteString {
    /// With control characters escaped, to prevent terminal injection.
    var shown: String {
        description.unicodeScalars
            .map { $0.properties.generalCategory == .control ? $0.escaped(asASCII: true) : String($0) }.joined()
    }

    /// Only the length, if the value is binary or long.
    var shownAsValue: String { text.map { $0.count <= 60 } == true ? shown : "\(bytes.count) bytes" }
}

extension Item {
    var shownKey: String { name?.shown ?? "" }

    var shownValue: String { value.map { ByteString($0).shownAsValue } ?? "" }
}

/// An object of the API that is shown as a table's row, or as JSON.
protocol TableRow: Codable {
    static var heading: [String] { get }
    var cells: [String] { get }
}

extension TableRow {
    func write(_ format: OutputFormat) throws {
        if format == .json { try JSONOutput.write(self) } else { try [self].write(format) }
    }
}

extension Array where Element: TableRow {
    var table: String { Table(Element.heading, map(\.cells)).text }

    func write(_ format: OutputFormat) throws {
        if format == .json { try JSONOutput.write(["items": self]) } else { Console.write(table) }
    }
}

/// Limits a list.
struct LimitOptions: ParsableArguments {
    @Option(help: "The maximum number of items to list.")
    var limit = 100

    func validate() throws {
        guard limit > 0 else { throw ValidationError("--limit must be at least 1") }
    }
}
