import ArgumentParser
import DomainCore
import FoundationEssentials
import GalaClient
import GalaText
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
    /// How long batches wait for full disks to collect the values of earlier ones, which takes about a minute.
    private static let collectionTimeout = Duration.minutes(3)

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
        do {
            try await delete()
        } catch Failure.failed(let text) where text.contains("disk-full") {
            throw Failure.failed(text + "\n" + (await diskAdvice()))
        }
    }

    /// Returns doctor's findings about full disks, which say how much space to add. Only operators may read them.
    private func diskAdvice() async -> String {
        let response = try? await connection.withCluster { try await $0.request(.GET, "/v1/cluster/diagnostics") }
        let report = response.flatMap { try? JSONDecoder().decode(Doctor.SetupChecks.self, from: Data($0.body)) }
        let findings = report?.checks.filter { $0.name == "disk-space" && $0.status != "ok" }.map(\.detail) ?? []
        return findings.isEmpty
            ? "`galactl doctor` says how much space the disks lack." : findings.joined(separator: "\n")
    }

    private func delete() async throws {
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
    private static func batchEnds(of entries: [Entry], maxKeys: Int) -> [ByteString] {
        var ends: [ByteString] = []
        var keys = 0
        var bytes = 0
        for entry in entries {
            if keys == maxKeys || bytes >= batchBytes {
                ends.append(entry.key)
                keys = 0
                bytes = 0
            }
            keys += 1
            bytes += entry.omittedBytes
        }
        return ends
    }

    private func deleteRange(_ client: KeyValueClient) async throws -> Int {
        let range = bounds.range(prefix: prefix ?? "")
        if batches { return try await deleteInBatches(range, client) }
        do {
            return try await client.delete(range: range) ?? 0
        } catch let error as ClientError where error.code == .limitExceeded || error.isDiskFull {
            throw Failure.failed("\(error) Nothing was deleted. Add --batches to delete it in several transactions.")
        }
    }

    private func deleteInBatches(_ range: KeyRange, _ client: KeyValueClient) async throws -> Int {
        var rest = range
        var count = 0
        var maxKeys = Self.batchKeys
        var lastDeletion = ContinuousClock.now
        var hasWaited = false
        let progress = BackupProgress("Deleted")
        while true {
            let entries = try await client.list(rest, limit: maxKeys + 1, keysOnly: true).entries
            let ends = Self.batchEnds(of: entries, maxKeys: maxKeys)
            do {
                if ends.isEmpty { return count + (try await client.delete(range: rest) ?? 0) }
                for end in ends {
                    let batch = KeyRange(prefix: rest.prefix, start: rest.start, end: end)
                    count += try await client.delete(range: batch) ?? 0
                    rest.start = end
                    lastDeletion = .now
                    progress.report(count)
                }
                maxKeys = min(2 * maxKeys, Self.batchKeys)
            } catch let error as ClientError where error.isDiskFull {
                guard ContinuousClock.now - lastDeletion < Self.collectionTimeout else {
                    throw Failure.failed(
                        "disk-full: deletes are refused, after \(count) keys. Enlarge the disks, and repeat the command."
                    )
                }
                if maxKeys == 1, !hasWaited {
                    hasWaited = true
                    printError("Waiting for earlier deletions to free their space, or for larger disks.")
                    printError(await diskAdvice())
                }
                // Disks that admit any deletion admit that of one key.
                maxKeys = 1
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}
