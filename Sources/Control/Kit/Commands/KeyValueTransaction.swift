import ArgumentParser
import FoundationEssentials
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

            EXAMPLE
              galactl kv txn '{"id": "move-17", "adds": [{"key": "a", "delta": -5, "floor": 0}, {"key": "b", "delta": 5}]}'
              galactl kv txn - < transaction.json
            """
    )

    @Argument(help: "The transaction, or - to read it from standard input.")
    var transaction: String
    @OptionGroup var connection: ConnectionOptions

    private struct TransactionResult: Decodable {
        struct Read: Decodable {
            let key: String
            let value: String?
            let version: String?
        }

        let outcome: String
        let timestamp: String
        let reads: [Read]?
    }

    func run() async throws {
        let body = transaction == "-" ? try Console.readAll() : Array(transaction.utf8)
        let response = try await connection.withCluster {
            try await $0.request(
                .POST,
                "/v1/kv/transactions",
                headers: [("Content-Type", "application/json")],
                body: body
            )
        }
        guard connection.output == .table else { return Console.write(response.body + [UInt8(ascii: "\n")]) }
        let result = try JSONDecoder().decode(TransactionResult.self, from: Data(response.body))
        Console.write("\(result.outcome) at \(result.timestamp)\n")
        for read in result.reads ?? [] {
            let bytes = read.value.flatMap { Data(base64Encoded: $0) }
            let text = bytes.map { String(decoding: $0, as: UTF8.self) } ?? "no value"
            Console.write("\(read.key)\t\(text)\t\(read.version ?? "")\n")
        }
    }
}
