import ArgumentParser
import Crypto
import FoundationEssentials
import Glibc

struct BackupCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Back up a cluster, verify a backup, and restore one into a new cluster.",
        subcommands: [
            BackupFollow.self, BackupState.self, BackupFull.self, BackupUnfollow.self, BackupCreate.self,
            BackupList.self, BackupVerify.self, BackupDrill.self, BackupPrune.self, BackupRestoreSettings.self,
            BackupRestore.self, BackupCarryOver.self,
        ]
    )

    /// The response timeout in seconds. A request may wait for several commits.
    static let defaultTimeout = 60
}

/// The location and the key of a backup.
struct BackupOptions: ParsableArguments {
    @Argument(
        help: ArgumentHelp(
            "The backup's folder, or s3://BUCKET/PREFIX.",
            discussion: """
                S3 needs AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, and also \
                reads AWS_REGION, AWS_DEFAULT_REGION and AWS_SESSION_TOKEN.
                """,
            valueName: "dir"
        )
    )
    var directory: String
    @Option(help: ArgumentHelp("The key of an encrypted backup, as from `openssl rand -hex 32`.", valueName: "file"))
    var keyFile: String?

    func key() throws -> SymmetricKey? { try keyFile.map { try BackupCipher.key(inFile: $0) } }

    func chain(at location: String) throws -> BackupChain {
        try BackupChain(Self.storage(location), key: key(), locate: Self.storage)
    }

    /// Returns the name under which the cluster expects a destination. Equal paths on two machines are two places.
    static func name(of location: String) -> String {
        guard location.hasPrefix(S3Storage.scheme) else {
            var host = [CChar](repeating: 0, count: 256)
            gethostname(&host, 255)
            let text = String(decoding: host.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
            return BackupStatus.Destination.name(location: normalized(location), host: text)
        }
        let endpoint = ProcessInfo.processInfo.environment["AWS_ENDPOINT_URL"]?.split(separator: "/").dropFirst().first
        let host = endpoint?.split(separator: "@").last ?? "unknown"
        return BackupStatus.Destination.name(location: normalized(location), host: String(host))
    }

    /// Returns a storage's `location`, without needing its credentials.
    static func normalized(_ location: String) -> String {
        guard location.hasPrefix(S3Storage.scheme) else { return FolderStorage(location).location }
        return S3Storage.scheme
            + location.dropFirst(S3Storage.scheme.count).split(separator: "/").joined(separator: "/")
    }

    static func storage(_ location: String) throws -> any BackupStorage {
        if location.hasPrefix(S3Storage.scheme) {
            return try S3Storage(location, environment: ProcessInfo.processInfo.environment)
        }
        guard !location.isEmpty, !location.prefix(while: { $0 != "/" }).hasSuffix(":") else {
            throw Failure.usage("the backup must be a folder or s3://BUCKET/PREFIX, not '\(location)'")
        }
        return FolderStorage(location)
    }
}

/// The options of the commands that make backups.
struct WritingOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Include the settings and secrets in this folder, such as /etc/gala. It needs --key-file.",
            valueName: "dir"
        )
    )
    var settings: String?
    @Option(help: ArgumentHelp("The number of partitions that are read at once.", valueName: "n"))
    var parallel = BackupWriter.defaultConcurrency

    func validate() throws {
        guard (1...32).contains(parallel) else { throw ValidationError("--parallel must be from 1 to 32") }
    }

    func check(_ key: SymmetricKey?) throws {
        guard settings != nil, key == nil else { return }
        throw Failure.usage("--settings needs --key-file: secrets are only stored encrypted")
    }
}

struct BackupCreate: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create",
        abstract: "Copy all data, as of one timestamp, while the cluster keeps running.",
        discussion: """
            Each backup needs a folder of its own. If the command is interrupted, repeat it to continue. The nodes' \
            configuration and key files are included only with --settings.

            EXAMPLES
              galactl backup create /var/backups/gala/monday
              galactl backup create /var/backups/gala/tuesday --base /var/backups/gala/monday
              galactl backup create s3://backups/gala/monday --key-file /etc/gala/backup/key
              galactl backup create /var/backups/gala/before-the-mistake --at 2026-11-21T12:00:00Z
            """
    )

    @OptionGroup var backup: BackupOptions
    @Option(
        help: ArgumentHelp("Store only the changes since this backup, which a restore needs too.", valueName: "dir")
    )
    var base: String?
    @Option(
        help: ArgumentHelp(
            "A time or timestamp within store.retentionSeconds, such as 2026-11-21T12:00:00Z. Default: now.",
            valueName: "time"
        )
    )
    var at: BackupTime?
    @OptionGroup var writing: WritingOptions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let storage = try BackupOptions.storage(backup.directory)
        let key = try backup.key()
        let base = try base.map(backup.chain)
        try writing.check(key)
        if let warning = self.base.flatMap(Self.warning(aboutBase:)) { printError(warning) }
        let manifest = try await connection.withCluster(defaultTimeout: BackupCommands.defaultTimeout) { cluster in
            let client = BackupClient(cluster)
            if at?.milliseconds != nil, let lag = try await client.status().lagSeconds, lag > 1 {
                printError(
                    "Warning: cluster time is \(lag) s behind this machine's clock, and --at is a cluster time. "
                        + "The backup may have writes from at least that long after it."
                )
            }
            var writer = BackupWriter(source: client, storage: storage, base: base, key: key)
            writer.progress = BackupProgress("Read").report
            writer.notice = printError
            writer.timestamp = at?.timestamp
            writer.concurrency = writing.parallel
            return try await writer.run()
        }
        try BackupSummary(manifest).write("Backed up", connection.output)
        if let folder = writing.settings, let key { try await storeSettings(folder, in: storage, key: key) }
    }

    /// The nightly timer removes the folders with such a name.
    static func warning(aboutBase base: String) -> String? {
        guard BackupOptions.normalized(base).contains(#//\d{4}-\d\d-\d\dT\d{6}Z$/#) else { return nil }
        return "Warning: --base is a nightly backup. Once it is removed, this backup cannot be restored. "
            + "To keep it, rename its folder before you use it as a base."
    }

    /// It follows the data, so that a problem with the settings does not cost the data's backup.
    private func storeSettings(_ folder: String, in storage: any BackupStorage, key: SymmetricKey) async throws {
        var failure: (any Error)?
        do { try SettingsArchive(folder: folder).write(to: storage, key: key) } catch { failure = error }
        // A failed report must not hide the result of the backup.
        try? await connection.withCluster {
            try await BackupClient($0).reportSettings(
                in: BackupOptions.name(of: folder),
                error: failure.map { "\($0)" }
            )
        }
        guard let failure else { return }
        printError("The data is backed up, but the settings are not.")
        throw failure
    }
}

struct BackupVerify: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Check that a backup and its bases are complete and unchanged.",
        discussion: """
            Reads every file, and needs no cluster. Exits with 1 and names each file that is changed, cut or missing. \
            Of a continuous backup, it shows the plan of a restore, and reads what that needs. It says so if a restore \
            can avoid the bad files.

            EXAMPLES
              galactl backup verify /var/backups/gala/tuesday
            """
    )

    @OptionGroup var backup: BackupOptions
    @OptionGroup var point: RestorePointOptions
    @Option(help: "The output format.")
    var output = OutputFormat.table

    func run() throws {
        let (chain, isDamaged) = try point.read(backup, prefersNewest: true)
        try point.checkSettings(backup)
        try BackupSummary(chain).write("Verified", output)
        if isDamaged {
            throw Failure.failed("the backup has bad files. A restore reaches \(chain.manifest.time) without them")
        }
    }
}

struct BackupRestore: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Fill a new cluster from a backup.",
        discussion: """
            Start every node of the new cluster with --bootstrap --restore, and with a cluster.id that differs from the \
            old one. The command shows its plan and verifies the backup first, and takes at least a minute. If it is \
            interrupted, repeat it to continue.

            If a file is bad, it takes another way to the same checkpoint. It takes an earlier checkpoint only after a \
            confirmation, or with --allow-earlier.

            Afterwards all users must sign in again, and mail, webhooks and scheduled gateway calls wait for \
            `galactl config set effects run`. The command lists the API keys, because those that were revoked after the \
            backup work again, and the namespaces that wait for old leases to end.

            EXAMPLES
              galactl backup restore /var/backups/gala/tuesday && galactl verify
              galactl backup restore s3://backups/gala --key-file key --at 2026-11-21T12:00:00Z
            """
    )

    @OptionGroup var backup: BackupOptions
    @OptionGroup var point: RestorePointOptions
    @Flag(help: "If the backup's time is ahead of the clocks, move the cluster's time past it.")
    var advanceClock = false
    @Flag(help: "At a terminal, do not ask for the users who were erased after the backup.")
    var skipErasures = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        _ = try (BackupOptions.storage(backup.directory), backup.key())
        let chain = try await connection.withCluster(defaultTimeout: BackupCommands.defaultTimeout) { cluster in
            try await BackupClient(cluster).checkAccess()
            let chain = try point.read(backup).chain
            do {
                try await Self.restore(chain, into: cluster, advancesClock: advanceClock)
            } catch Failure.failed(let refusal) where !advanceClock && refusal.contains("--advance-clock") {
                let question =
                    "\(refusal)\nAre the clocks right, so that the cluster's time should move past the backup's?"
                guard try PlanDialogue.standard.confirm?(question) == true else { throw Failure.failed(refusal) }
                try await Self.restore(chain, into: cluster, advancesClock: true)
            }
            return chain
        }
        var summary = BackupSummary(chain)
        summary.applications = await RestoredApplications.read(connection)
        try summary.write("Restored", connection.output)
        if connection.output == .table { summary.applications?.report() }
        printError(
            """
            Erasures after \(summary.time) are undone. Ask organizations to delete contacts again, and search an admin's \
            mail for "were erased".
            """
        )
        if !skipErasures, let dialogue = Dialogue.interactive {
            await RepeatedErasures(dialogue: dialogue, connection: connection).run()
        } else {
            printError("Run galactl user erase for each id.")
        }
        printError("Once the old cluster is off for good, run: galactl config set effects run")
        printError("Start a backup of the new cluster: see galactl backup status. With the package, run galactl setup.")
    }

    static func restore(
        _ backup: BackupChain,
        into cluster: ClusterConnection,
        advancesClock: Bool = false
    ) async throws {
        let client = BackupClient(cluster)
        // A cluster that has begun with a damaged backup could take no other.
        let chain = try backup.verified()
        let begun = try await client.beginRestore(chain.manifest, advancesClock: advancesClock)
        if begun.loaded < chain.manifest.keys {
            try await client.load(chain, begun, progress: BackupProgress("Loaded", of: chain.manifest.keys).report)
        }
        var state = try await client.finishRestore()
        if state.phase != "complete" {
            printError(
                "All keys are loaded. The cluster opens at \(state.opensAt ?? "once"), so that no id repeats."
            )
        }
        while state.phase != "complete" {
            try await Task.sleep(for: .seconds(1))
            state = try await client.finishRestore()
        }
        try await ReadinessWait(cluster: cluster).run()
    }
}

/// The result of each command.
struct BackupSummary: Encodable {
    let timestamp: String
    let time: String
    let keys: Int
    private(set) var bytes: Int
    /// Only after a restore.
    var applications: RestoredApplications?

    init(_ manifest: BackupManifest) {
        timestamp = manifest.timestamp
        time = manifest.time
        keys = manifest.keys
        bytes = manifest.bytes
    }

    init(_ chain: BackupChain) {
        self.init(chain.manifest)
        bytes = chain.bytes
    }

    func write(_ verb: String, _ format: OutputFormat) throws {
        switch format {
        case .json: try JSONOutput.write(self)
        case .table: Console.write("\(verb) \(keys) keys as of \(time) (timestamp \(timestamp), \(bytes) bytes).\n")
        }
    }
}

/// Writes a line to standard error every few seconds.
final class BackupProgress {
    private static let interval = Duration.seconds(3)

    private let verb: String
    private let total: Int?
    private let unit: String
    private var due = ContinuousClock.now + interval

    init(_ verb: String, of total: Int? = nil, unit: String = "keys") {
        self.unit = unit
        self.verb = verb
        self.total = total
    }

    func report(_ keys: Int) {
        guard ContinuousClock.now >= due else { return }
        due = .now + Self.interval
        printError("\(verb) \(keys)\(total.map { " of \($0)" } ?? "") \(unit).")
    }
}
