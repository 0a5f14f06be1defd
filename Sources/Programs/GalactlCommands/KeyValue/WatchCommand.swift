import ArgumentParser
import GalaClient

struct WatchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "watch",
        abstract: "Print the writes to a namespace's keys as they commit.",
        discussion: """
            Prints every write once, in commit order, and continues on another node if its node fails. It exits with 1 \
            rather than skip a write. JSON output has a line for each commit, with the cursor that follows it.

            EXAMPLES
              galactl watch config/ --namespace shop
              galactl watch --key config/limit --namespace shop --count 1 --output json
            """
    )

    @Argument(help: "The key prefix.")
    var prefix = ""
    @OptionGroup var bounds: RangeOptions
    @Option(help: "Watch only this key.")
    var key: String?
    @Option(help: "Begin after this cursor of an earlier watch. Default: now.")
    var cursor: String?
    @Option(help: "Exit after this number of commits.")
    var count: Int?
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        if key != nil, !prefix.isEmpty || bounds.isGiven {
            throw ValidationError("--key excludes a prefix and a range")
        }
        if let count, count < 1 { throw ValidationError("--count must be at least 1") }
    }

    func run() async throws {
        let range = key.map { KeyRange.key(ByteString($0)) } ?? bounds.range(prefix: prefix)
        try await namespace.withClient(connection) { client in
            let watch = try await client.watch(range, after: cursor.map(Watch.Cursor.init))
            printError("watching from cursor \(watch.cursor.rawValue)")
            for try await commit in watch.prefix(count ?? .max) { try write(commit) }
        }
    }

    private func write(_ commit: Watch.Commit) throws {
        guard connection.output == .table else {
            let events = commit.changes.map {
                JSONObject("key", $0.key) + ["type": $0.value == nil ? "delete" : "put", "value": $0.value?.base64]
            }
            let line: JSONObject = ["timestamp": commit.timestamp, "events": events, "cursor": commit.cursor.rawValue]
            return try Console.writeLine(line.encoded())
        }
        for change in commit.changes {
            let text = change.value.map { "put \(change.key.shown) \($0.shownAsValue)" } ?? "delete \(change.key.shown)"
            try Console.writeLine("\(commit.timestamp) \(text)".utf8)
        }
    }
}
