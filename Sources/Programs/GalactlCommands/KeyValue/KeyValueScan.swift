import ArgumentParser
import GalaClient

struct KeyValueScan: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "scan",
        abstract: "List keys in order, with versions and values.",
        discussion: """
            The table shows only the length of binary and long values. JSON output has all values in base64.

            EXAMPLES
              galactl kv scan events/ --limit 20
              galactl kv scan orders/ --namespace shop --end orders/2027 --reverse --keys-only
            """
    )

    @Argument(help: "The key prefix.")
    var prefix = ""
    @OptionGroup var bounds: RangeOptions
    @Flag(help: "List the last key first.")
    var reverse = false
    @Flag(help: "Leave out the values.")
    var keysOnly = false
    @OptionGroup var list: LimitOptions
    @Option(help: "The read consistency.")
    var consistency = Consistency.linearizable
    @OptionGroup var snapshot: SnapshotOptions
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let flags = (reverse ? "&reverse=true" : "") + (keysOnly ? "&keysOnly=true" : "")
        let query = try
            "&\(bounds.range(prefix: prefix).query)\(consistency.query(in: namespace))\(flags)\(snapshot.query)"
        let items: [Item] = try await connection.withCluster { cluster in
            try await snapshot.at?.warnOfSkew(cluster, namespace)
            return try await cluster.list(namespace.keysPath(), query: query, limit: list.limit).reportingTruncation()
        }
        guard connection.output == .table else { return try JSONOutput.write(["items": items]) }
        let columns = keysOnly ? 2 : 3
        let rows = items.map { Array([$0.shownKey, $0.version?.description ?? "", $0.shownValue].prefix(columns)) }
        Console.write(Table(Array(["KEY", "VERSION", "VALUE"].prefix(columns)), rows).text)
    }
}
