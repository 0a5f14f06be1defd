import ArgumentParser
import GalaClient
import NIOHTTP1

struct KeyValueDelete: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete a key if it exists, or a range of a namespace.",
        discussion: """
            A range is deleted atomically, and is refused if it has more than about 1,000 keys. --batches deletes any \
            number, but not atomically; if it is interrupted, repeat it.

            EXAMPLES
              galactl kv delete greeting
              galactl kv delete --prefix sessions/ --namespace shop --batches
            """
    )

    private static let batchKeys = 500
    /// A deletion copies its value to the history, and the partition serves nothing else meanwhile.
    private static let batchBytes = 8 << 20

    @Argument(help: "The key.")
    var key: String?
    @Option(help: "Delete the keys with this prefix. An empty one means all keys.")
    var prefix: String?
    @OptionGroup var bounds: RangeOptions
    @Flag(help: "Delete the range in several transactions.")
    var batches = false
    @OptionGroup var conditions: WriteConditions
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard (key == nil) == (prefix != nil || bounds.isGiven) else {
            throw ValidationError("name either a key, or a range with --prefix, --start or --end")
        }
        if key == nil, conditions.ifVersion != nil { throw ValidationError("--if-version needs a key, not a range") }
        if key != nil, batches { throw ValidationError("--batches needs a range, not a key") }
    }

    func run() async throws {
        guard let key else {
            let count = try await namespace.withClient(connection) { try await deleteRange($0) }
            guard connection.output == .table else { return try JSONOutput.write(["deleted": count]) }
            return Console.write("deleted \(count) keys\n")
        }
        if namespace.name == nil {
            _ = try await connection.withCluster {
                try await $0.request(.DELETE, "/v1/kv/\(PercentEncoding.encode(key.utf8))", headers: conditions.headers)
            }
        } else {
            var transaction = try conditions.transaction(on: ByteString(key))
            transaction.delete(ByteString(key))
            _ = try await namespace.withClient(connection) { try await $0.commit(transaction) }
        }
        try Done(done: "\(key) has no value now").write(connection.output)
    }

    /// Returns the first key after each full batch.
    private static func batchEnds(of entries: [Entry]) -> [ByteString] {
        var ends: [ByteString] = []
        var (keys, bytes) = (0, 0)
        for entry in entries {
            if keys == batchKeys || bytes >= batchBytes {
                ends.append(entry.key)
                (keys, bytes) = (0, 0)
            }
            keys += 1
            bytes += entry.omittedBytes
        }
        return ends
    }

    private func deleteRange(_ client: KeyValueClient) async throws -> Int {
        var (rest, count) = (bounds.range(prefix: prefix ?? ""), 0)
        let progress = BackupProgress("Deleted")
        while batches {
            let entries = try await client.list(rest, limit: Self.batchKeys + 1, keysOnly: true).entries
            let ends = Self.batchEnds(of: entries)
            if ends.isEmpty { break }
            for end in ends {
                count += try await client.delete(range: KeyRange(prefix: rest.prefix, start: rest.start, end: end)) ?? 0
                rest.start = end
                progress.report(count)
            }
        }
        do {
            return count + (try await client.delete(range: rest) ?? 0)
        } catch let error as ClientError where error.code == .limitExceeded && !batches {
            throw Failure.failed("\(error) Nothing was deleted. Add --batches to delete it in several transactions.")
        }
    }
}
