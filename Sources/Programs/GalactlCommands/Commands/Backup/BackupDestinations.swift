import ArgumentParser

struct BackupState: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the continuous backups that the cluster expects.",
        discussion: """
            Exits with 1 unless there is one, and each is verified: its follower runs, and has read it back.

            EXAMPLES
              galactl backup status
            """
    )

    private struct Entry: Encodable {
        let destination: String?
        let history: String
        let state: String?
        let detail: String?
    }

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let records = try await connection.withCluster { try await BackupClient($0).destinations() }
        let entries = records.map {
            Entry(destination: $0.name, history: $0.history, state: $0.state, detail: $0.detail)
        }
        if connection.output == .json {
            try JSONOutput.write(entries)
        } else if !entries.isEmpty {
            let rows = entries.map { [$0.destination ?? "-", $0.history, $0.state ?? "-", $0.detail ?? ""] }
            Console.write(Table(["DESTINATION", "HISTORY", "STATE", "DETAIL"], rows).text)
        }
        guard !records.isEmpty else { throw BackupClient.noneExpected }
        guard records.allSatisfy(\.isVerified) else { throw Failure.failed("not every backup is verified") }
    }
}

struct BackupFull: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "full",
        abstract: "Have the followers make a full backup now, and wait for it.",
        discussion: """
            It counts among the full backups that --keep keeps. If the command is interrupted, the backup goes on.

            EXAMPLES
              galactl backup full
              galactl backup full s3://backups/gala
            """
    )

    /// A continuous backup with the longest interval records twice in this time.
    private static let silence = Duration.seconds(150)

    @Argument(help: "One of the destinations that `galactl backup status` shows. Default: all.")
    var destination: String?
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withCluster(defaultTimeout: BackupCommands.defaultTimeout) { cluster in
            let client = BackupClient(cluster)
            let all = try await client.destinations()
            guard !all.isEmpty else { throw BackupClient.noneExpected }
            let chosen = try all.matching(destination)
            guard !chosen.isEmpty else { throw Failure.failed(all.refusal(of: destination ?? "")) }
            var requests: [(id: String, timestamp: UInt64)] = []
            for record in chosen { requests.append((record.id, try await client.requestFull(of: record.id))) }
            for (id, timestamp) in requests { try await wait(for: id, since: timestamp, client) }
        }
    }

    private func wait(for id: String, since requested: UInt64, _ client: BackupClient) async throws {
        let progress = BackupProgress("Waiting for the full backup:", unit: "s")
        let began = ContinuousClock.now
        var heard = (checkpoint: "", time: began)
        while let record = try await client.destinations().first(where: { $0.id == id }) {
            if let full = record.full.flatMap({ UInt64($0) }), full >= requested {
                return Console.write("\(record.title) has a full backup as of \(BackupTime.text(of: full)).\n")
            }
            if record.checkpoint != heard.checkpoint, record.error == nil { heard = (record.checkpoint, .now) }
            guard record.state != "late", ContinuousClock.now - heard.time < Self.silence else {
                throw Failure.failed("no follower stores to \(record.title): \(record.detail ?? "start one")")
            }
            progress.report(Int((ContinuousClock.now - began).components.seconds))
            try await Task.sleep(for: .seconds(1))
        }
        throw Failure.failed("the destination is no longer expected")
    }
}

struct BackupUnfollow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unfollow",
        abstract: "Tell the cluster that a continuous backup is off for good.",
        discussion: """
            Ends its incidents, its alert and the warning of `doctor`. It removes no backup. Stop the follower \
            first, or it begins a new history.

            EXAMPLES
              systemctl disable --now gala-backup-follow && galactl backup unfollow
              galactl backup unfollow /mnt/nas/gala
            """
    )

    @Argument(help: "One of the destinations or histories that `galactl backup status` shows. Default: all.")
    var destination: String?
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withCluster { cluster in
            let client = BackupClient(cluster)
            guard let destination else {
                try await client.unfollow(nil)
                return printError("The cluster expects no continuous backup.")
            }
            let all = try await client.destinations()
            guard let record = try all.matching(destination).first else {
                return printError("Nothing was changed: \(all.refusal(of: destination))")
            }
            try await client.unfollow(record.id)
            printError("The cluster no longer expects a backup in \(record.title).")
        }
    }
}

extension BackupClient {
    fileprivate static let noneExpected = Failure.failed(
        "the cluster expects no continuous backup: run galactl setup, or galactl backup follow"
    )

    fileprivate func destinations() async throws -> [BackupStatus.Destination] { try await status().destinations }
}

extension BackupStatus.Destination {
    fileprivate var title: String { name ?? "history \(history)" }
}

extension [BackupStatus.Destination] {
    /// Returns all for nil, and otherwise at most one. A location on this machine goes before the same on another.
    func matching(_ text: String?) throws -> Self {
        guard let text else { return self }
        let own = BackupOptions.name(of: text)
        let exact = filter { $0.destination == text || $0.destination == own || $0.history == text }
        let found = exact.isEmpty ? filter { $0.location == BackupOptions.normalized(text) } : exact
        guard found.count > 1 else { return found }
        let choices = found.map { "\($0.history) (\($0.title))" }.joined(separator: ", ")
        throw Failure.usage("\(text) fits several destinations; name one by its history: \(choices)")
    }

    fileprivate func refusal(of text: String) -> String {
        "the cluster does not expect a backup in \(text)"
            + (isEmpty ? "." : ", but in \(map(\.title).joined(separator: " and in ")).")
    }
}
