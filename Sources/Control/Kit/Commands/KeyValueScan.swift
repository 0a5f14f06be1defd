import ArgumentParser
import FoundationEssentials
import NIOHTTP1

struct KeyValueScan: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "scan",
        abstract: "List keys in order, with versions and values.",
        discussion: """
            The table shows only the length of binary and long values. JSON output has all values in base64.

            EXAMPLE
              galactl kv scan events/ --limit 20
            """
    )

    fileprivate struct Item: Codable {
        let key: String?
        let keyBase64: String?
        let value: String
        let version: String
    }

    @Argument(help: "The key prefix.")
    var prefix = ""
    @Option(help: "The maximum number of keys to list.")
    var limit = 100
    @Option(help: "The read consistency.")
    var consistency = Consistency.linearizable
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard limit > 0 else { throw ValidationError("--limit must be at least 1") }
    }

    func run() async throws {
        let query = "&prefix=\(PercentEncoding.encode(prefix.utf8))&consistency=\(consistency.rawValue)"
        let items: [Item] = try await connection.withCluster {
            try await $0.list("/v1/kv", query: query, limit: limit).reportingTruncation()
        }
        guard connection.output == .table else { return try JSONOutput.write(["items": items]) }
        let rows = items.map { item in [item.shownKey, item.version, item.shownValue] }
        Console.write(Table(["KEY", "VERSION", "VALUE"], rows).text)
    }
}

extension KeyValueScan.Item {
    fileprivate var shownKey: String { key.map(Self.sanitized) ?? "base64:" + (keyBase64 ?? "") }

    fileprivate var shownValue: String {
        guard let bytes = Data(base64Encoded: value) else { return "?" }
        guard let text = String(validating: bytes, as: UTF8.self), text.count <= 60 else {
            return "\(bytes.count) bytes"
        }
        return Self.sanitized(text)
    }

    /// Escapes control characters to prevent terminal injection.
    private static func sanitized(_ text: String) -> String {
        text.unicodeScalars.map { $0.properties.generalCategory == .control ? $0.escaped(asASCII: true) : String($0) }
            .joined()
    }
}
