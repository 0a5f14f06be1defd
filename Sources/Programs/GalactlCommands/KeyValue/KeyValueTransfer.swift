import ArgumentParser
import FoundationEssentials
import GalaClient
import GalaText
import Glibc

/// JSON lines: a header, a line for each key, and a trailer with their number, by which a truncated file is detected.
struct ExportFile {
    struct Header: Codable {
        var format = "gala-export-1"
        let namespace: String
        let at: Timestamp
    }

    struct Trailer: Codable {
        let keys: Int
    }

    static let batchKeys = 250
    /// A single larger line still fits in a request.
    private static let batchBytes = 1 << 20

    let header: Header
    private let lines: ArraySlice<Data>

    var count: Int { lines.count }

    /// Checks the whole file.
    init(_ data: Data) throws {
        // JSON has no zero bytes, but UTF-16 has one in each ASCII character. PowerShell redirects output in UTF-16.
        guard !data.prefix(4).contains(0) else {
            throw Failure.failed("the file must be in UTF-8, not UTF-16: convert it with iconv; nothing was imported")
        }
        let all = Self.nonEmptyLines(of: data)
        let decoder = JSONDecoder()
        guard let header = try? decoder.decode(Header.self, from: all.first ?? Data()),
            header.format == Header(namespace: "", at: header.at).format
        else { throw Failure.failed("the file is not from galactl kv export of this release; nothing was imported") }
        self.header = header
        lines = all.dropFirst().dropLast()
        guard (try? decoder.decode(Trailer.self, from: all[all.count - 1]))?.keys == lines.count else {
            throw Failure.failed("the file is truncated: its last line must count its keys; nothing was imported")
        }
        for index in lines.indices {
            guard let item = try? decoder.decode(Item.self, from: lines[index]), item.name != nil, item.value != nil
            else { throw Failure.failed("line \(index + 1) must have a key and a base64 value; nothing was imported") }
        }
    }

    /// This module is not optimized, so a generic loop over each byte would take minutes for a large file.
    private static func nonEmptyLines(of data: Data) -> [Data] {
        data.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) in
            var lines = [Data]()
            var start = 0
            while start < bytes.count, let base = bytes.baseAddress {
                let newline = memchr(base + start, Int32(UInt8(ascii: "\n")), bytes.count - start)
                let end = newline.map { UnsafeRawPointer($0) - base } ?? bytes.count
                if end > start { lines.append(data[(data.startIndex + start)..<(data.startIndex + end)]) }
                start = end + 1
            }
            return lines
        }
    }

    func forEachBatch(maxKeys: Int, _ send: (_ body: [UInt8], _ keys: Int) async throws -> Void) async throws {
        var rest = lines
        while !rest.isEmpty {
            var bytes = 0
            let fitting = rest.prefix(maxKeys).prefix { line in
                bytes += line.count
                return bytes <= Self.batchBytes
            }
            let batch = rest.prefix(max(1, fitting.count))
            var body = Array(#"{"items":["#.utf8)
            for index in batch.indices {
                if index > batch.startIndex { body.append(UInt8(ascii: ",")) }
                body += [UInt8](batch[index])
            }
            try await send(body + "]}".utf8, batch.count)
            rest = rest.dropFirst(batch.count)
        }
    }
}

/// The response to an import or a revert.
private struct TransferPage: Decodable {
    struct Change: Decodable {
        private enum CodingKeys: CodingKey { case action }

        let item: Item
        let action: String

        init(from decoder: any Decoder) throws {
            item = try Item(from: decoder)
            action = try decoder.container(keyedBy: CodingKeys.self).decode(String.self, forKey: .action)
        }
    }

    let changes: [Change]
    let nextCursor: String?
    let readAt: Timestamp?
}

private struct TransferSummary: Encodable, CustomStringConvertible {
    /// In seconds. A request writes many keys, and a long run should outlast an election.
    static let defaultTimeout = 60

    var put = 0
    var deleted = 0
    var skipped = 0
    var refused = 0

    mutating func add(_ page: TransferPage) {
        put += page.changes.count { $0.action == "put" }
        deleted += page.changes.count { $0.action == "delete" }
        skipped += page.changes.count { $0.action == "skip" }
        refused += page.changes.count { $0.action == "refuse" }
    }

    var description: String { "\(put) put, \(deleted) deleted, \(skipped) skipped for a lease or TTL" }

    func write(_ verb: String, _ format: OutputFormat) throws {
        if format == .json { try JSONOutput.write(self) } else { Console.write("\(verb): \(self).\n") }
    }
}

struct KeyValueExport: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Print a namespace's keys at one timestamp, as JSON lines.",
        discussion: """
            Leaves out keys with a lease. The last line counts the keys, so that import refuses a truncated file.

            EXAMPLE
              galactl kv export config/ --namespace shop > config.jsonl
            """
    )

    @Argument(help: "The key prefix.")
    var prefix = ""
    @OptionGroup var bounds: RangeOptions
    @OptionGroup var snapshot: SnapshotOptions
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    private struct Page: Decodable {
        let items: [Item]
        /// Both are nil if a node of level 8 has responded.
        let expiring: [Item]?
        let omitted: Int?
        let nextCursor: String?
        let at: Timestamp
    }

    func run() async throws {
        try await namespace.withClient(connection, defaultTimeout: TransferSummary.defaultTimeout) { client in
            try await snapshot.at?.warnOfSkew(client)
            let path = "/export?limit=1000&" + bounds.range(prefix: prefix).query
            var page: Page = try await client.transport.send(.init("GET", path + snapshot.query)).decoded()
            try Console.writeLine(JSONOutput.line(ExportFile.Header(namespace: namespace.required(), at: page.at)))
            let progress = BackupProgress("Exported")
            var count = 0
            var omitted = 0
            while true {
                let items = page.items + (page.expiring ?? [])
                for item in items { try Console.writeLine(JSONOutput.line(item)) }
                count += items.count
                omitted += page.omitted ?? 0
                progress.report(count)
                guard let cursor = page.nextCursor else { break }
                let position = "&at=\(page.at)&cursor=\(PercentEncoding.encode(cursor.utf8))"
                page = try await client.transport.send(.init("GET", path + position)).decoded()
            }
            try Console.writeLine(JSONOutput.line(ExportFile.Trailer(keys: count)))
            printError("Exported \(count) keys as of \(BackupTime.text(of: page.at.rawValue)) (timestamp \(page.at)).")
            if omitted > 0 { printError("Left out \(omitted) keys that have a lease.") }
        }
    }
}

struct KeyValueImport: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Write the keys of an export into a namespace.",
        discussion: """
            Checks the whole file first. The import is not atomic: readers see it half done. If it is interrupted, repeat \
            it. Keys that differ get new versions; keys with a lease or a TTL, and those that the file lacks, stay.

            EXAMPLE
              galactl kv import config.jsonl --namespace staging
            """
    )

    @Argument(help: "The export, or - to read it from standard input.")
    var file: String
    @Flag(help: "Commit each key by itself, so that new keys are created in the file's order. This is much slower.")
    var inOrder = false
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await namespace.withClient(connection, defaultTimeout: TransferSummary.defaultTimeout) { client in
            let data = file == "-" ? Data(try Console.readAll()) : try? Data(contentsOf: URL(filePath: file))
            guard let data else { throw Failure.failed("\(file) cannot be read") }
            let export = try ExportFile(data)
            printError("Importing \(export.count) keys. This is not atomic; if it is interrupted, repeat it.")
            let progress = BackupProgress("Imported", of: export.count)
            var summary = TransferSummary()
            var count = 0
            try await export.forEachBatch(maxKeys: inOrder ? 1 : ExportFile.batchKeys) { body, keys in
                summary.add(try await client.transport.send(.init("POST", "/imports", body: body)).decoded())
                count += keys
                progress.report(count)
            }
            try summary.write("Imported \(count) keys", connection.output)
        }
    }
}

struct KeyValueRevert: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revert",
        abstract: "Return a namespace's keys to their values at a past time.",
        discussion: """
            Lists the changes first, and asks. The revert is not atomic: readers see it half done. If it is \
            interrupted, repeat it. It writes new versions. It leaves keys with a lease or a TTL alone, and also those \
            that have changed since the preview, for which it exits with 1. The time must be within the store's history.

            EXAMPLES
              galactl kv revert config/ --namespace shop --at 2026-11-21T12:00:00Z --preview
              galactl kv revert config/ --namespace shop --at 2026-11-21T12:00:00Z --yes
            """
    )

    @Argument(help: "The key prefix.")
    var prefix = ""
    @OptionGroup var bounds: RangeOptions
    @Option(help: BackupTime.keysHelp)
    var at: BackupTime
    @Flag(help: "Only list the changes.")
    var preview = false
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await namespace.withClient(connection, defaultTimeout: TransferSummary.defaultTimeout) { client in
            try await at.warnOfSkew(client)
            var previewedAt: Timestamp?
            let planned = try await pages(of: client, ["preview": true]) { page, _ in
                previewedAt = previewedAt ?? page.readAt
                for change in page.changes {
                    let line = "\(change.action) \(change.item.shownKey)"
                    if connection.output == .table { try Console.writeLine(line.utf8) } else { printError(line) }
                }
            }
            // Cluster time may have caught up since.
            if at.milliseconds != nil {
                printError("Cluster time lags after an outage. If a change is missing above, choose an earlier time.")
            }
            if preview || planned.put + planned.deleted == 0 { return try planned.write("Preview", connection.output) }
            printError("Preview: \(planned). The revert is not atomic; if it is interrupted, repeat it.")
            try confirmation.require("Revert to \(BackupTime.text(of: at.timestamp))?")
            let progress = BackupProgress("Reverted", of: planned.put + planned.deleted)
            let done = try await pages(of: client, ["previewedAt": previewedAt]) {
                progress.report($1.put + $1.deleted)
            }
            try done.write("Reverted", connection.output)
            guard done.refused == 0 else {
                throw Failure.failed(
                    "\(done.refused) keys have changed since the preview, and were left; repeat the command to see them"
                )
            }
        }
    }

    private func pages(
        of client: KeyValueClient,
        _ members: JSONObject,
        _ body: (TransferPage, TransferSummary) throws -> Void
    ) async throws -> TransferSummary {
        var summary = TransferSummary()
        var cursor = String?.none
        repeat {
            let request =
                bounds.range(prefix: prefix).members + members + ["at": String(at.timestamp), "cursor": cursor]
            let page: TransferPage = try await client.transport.send(.init("POST", "/reverts", body: request.encoded()))
                .decoded()
            summary.add(page)
            try body(page, summary)
            cursor = page.nextCursor
        } while cursor != nil
        return summary
    }
}
