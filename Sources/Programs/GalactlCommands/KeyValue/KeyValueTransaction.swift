import ArgumentParser
import FoundationEssentials
import GalaClient
import NIOHTTP1

struct KeyValueTransaction: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "txn",
        abstract: "Run an atomic transaction of reads, checks, writes and additions on any keys.",
        discussion: """
            The transaction is JSON: {"id"?, "reads"?: [key], "checks"?: [{"key", "exists" | "version"}], "writes"?: \
            [{"key", "value": base64, "insert"?} | {"key", "delete": true}], "adds"?: [{"key", "delta", "floor"?, \
            "ceiling"?}], "deadlineMs"?}. With an id it is applied once, even if it is resent. It has at most \
            1,000 operations, and reads at most 4 MiB.

            In a namespace it also has "ranges", range checks and deletions, checks of locks, and leases, as in the \
            HTTP API. There it gets an id if it has none, and is retried for up to --timeout seconds.

            EXAMPLES
              galactl kv txn '{"id": "move-17", "adds": [{"key": "a", "delta": -5, "floor": 0}, {"key": "b", "delta": 5}]}'
              galactl kv txn --namespace shop - < transaction.json
            """
    )

    @Argument(help: "The transaction, or - to read it from standard input.")
    var transaction: String
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let body = transaction == "-" ? try Console.readAll() : Array(transaction.utf8)
        let response = try await send(body)
        guard connection.output == .table else { return Console.write(response + [UInt8(ascii: "\n")]) }
        let result = try JSONDecoder().decode(TransactionResponse.self, from: Data(response))
        Console.write("committed at \(result.timestamp)\n")
        for read in (result.reads ?? []) + (result.ranges ?? []).flatMap(\.items) {
            // An application's keys and values must not control an operator's terminal.
            let isRaw = namespace.name == nil
            let text =
                read.value.map { isRaw ? String(decoding: $0, as: UTF8.self) : ByteString($0).shown } ?? "no value"
            Console.write(
                "\(isRaw ? "\(read.name ?? "")" : read.shownKey)\t\(text)\t\(read.version?.description ?? "")\n"
            )
        }
        if result.ranges?.contains(where: \.more) == true { printError("a range has more keys than were read") }
        for count in result.deleted ?? [] { Console.write("deleted \(count) keys\n") }
    }

    private func send(_ body: [UInt8]) async throws -> [UInt8] {
        guard namespace.name != nil else {
            let headers = [("Content-Type", "application/json")]
            return try await connection.withCluster {
                try await $0.request(.POST, "/v1/kv/transactions", headers: headers, body: body).body
            }
        }
        let request = Transport.Request("POST", "/transactions", body: try Self.identified(body), isWrite: true)
        return try await namespace.withClient(connection) { try await $0.transport.send(request).body }
    }

    /// Adds an id if there is none. The rest stays as it was written, so that the node's errors refer to it.
    static func identified(_ body: [UInt8]) throws -> [UInt8] {
        struct Ignored: Decodable {
            init(from decoder: any Decoder) {}
        }
        guard let members = try? JSONDecoder().decode([String: Ignored].self, from: Data(body)), !members.isEmpty,
            let brace = body.firstIndex(of: UInt8(ascii: "{"))
        else { throw Failure.usage("the transaction must be a JSON object with reads, checks, writes or adds") }
        if members["id"] != nil { return body }
        return Array(body[...brace]) + Array(#""id":"\#(Transaction().id)","#.utf8) + body[(brace + 1)...]
    }
}
