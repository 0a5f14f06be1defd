import ArgumentParser

struct BackupList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "Show the times that a destination can restore.",
        discussion: """
            Lists each period without a gap of each continuous backup, and the single backups in the destination. It \
            needs no cluster and no key, and checks no file: `verify` does.

            EXAMPLES
              galactl backup list s3://backups/gala
            """
    )

    struct Entry: Encodable {
        /// Nil for a single backup.
        let history: String?
        let cluster: String
        let from: String
        let to: String
        let location: String
    }

    @OptionGroup var backup: BackupOptions
    @Option(help: "The output format.")
    var output = OutputFormat.table

    func run() throws {
        let destination = try BackupOptions.storage(backup.directory)
        let entries = try Self.entries(in: destination)
        guard output == .table else { return try JSONOutput.write(entries) }
        guard !entries.isEmpty else { throw Failure.failed("\(destination.location) holds no complete backup") }
        Console.write(Self.table(entries))
    }

    static func table(_ entries: [Entry]) -> String {
        let rows = entries.map { [$0.history ?? "-", $0.cluster, $0.from, $0.to, $0.location] }
        return Table(["HISTORY", "CLUSTER", "FROM", "TO", "LOCATION"], rows).text
    }

    static func entries(of history: BackupHistory, _ index: HistoryIndex) -> [Entry] {
        index.windows.map {
            Entry(
                history: history.id,
                cluster: history.cluster,
                from: index.text(of: $0.lowerBound),
                to: index.text(of: $0.upperBound),
                location: history.storage.location
            )
        }
    }

    static func entries(in destination: any BackupStorage) throws -> [Entry] {
        var found = try BackupHistory.all(in: destination).flatMap { entries(of: $0, try $0.index()) }
        let names = try destination.names().filter { S3Storage.isPlain($0[...]) }
        for folder in [destination] + names.map({ destination.folder($0) }) {
            guard let manifest = try BackupManifest.unchecked(in: folder),
                let time = UInt64(manifest.timestamp).map(BackupTime.text(of:))
            else { continue }
            found.append(
                Entry(history: nil, cluster: manifest.cluster, from: time, to: time, location: folder.location)
            )
        }
        return found.sorted { $0.to < $1.to }
    }
}
