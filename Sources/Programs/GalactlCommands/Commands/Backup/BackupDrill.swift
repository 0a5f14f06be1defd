import ArgumentParser
import Glibc

struct BackupDrill: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drill",
        abstract: "Restore a backup into a temporary node, verify its books, and report the time.",
        discussion: """
            The node runs on this machine, has no gateway and no mail server, and is removed afterwards. The backup \
            and the real cluster are not changed. It needs disk space for all data, and takes at least a minute. Exits \
            with 1 if the backup cannot be restored or a rule is broken. With --report, it takes the cluster's own \
            history, and a failure is an incident until a drill passes.

            EXAMPLES
              galactl backup drill s3://backups/gala --key-file /etc/gala/backup/key
              galactl backup drill /mnt/nas/gala --at 2026-11-21T12:00:00Z --work-directory /mnt/scratch
            """
    )

    private struct Outcome: Encodable {
        let backup: BackupSummary
        let restoreSeconds: Int64
        let verifySeconds: Int64
        let verification: Verify.Report
    }

    @OptionGroup var backup: BackupOptions
    @OptionGroup var point: RestorePointOptions
    @Option(help: ArgumentHelp("Where the temporary node keeps its data, unencrypted.", valueName: "dir"))
    var workDirectory = "/var/tmp"
    @Flag(help: "Report the result to the cluster, whose administrators get a mail if the drill fails.")
    var report = false
    @OptionGroup var connection: ConnectionOptions

    /// The engine's files, the log and a compaction each take about as much as the data.
    private static let spaceFactor = 3

    func run() async throws {
        guard report else { return try await drill(point, of: nil) }
        let status: BackupStatus
        do { status = try await withClient { try await $0.status() } } catch {
            // The result matters most while the cluster is down.
            printError("The result will not be reported to the cluster: \(error)")
            try await drill(point, of: nil)
            throw error
        }
        var own = point
        own.history = ownHistory(status) ?? point.history
        if let named = point.history, named != own.history {
            printError("History \(named) is not the one that this cluster extends, so the result is not reported.")
            return try await drill(point, of: nil)
        }
        var failure: (any Error)?
        do { try await drill(own, of: status.cluster) } catch { failure = error }
        do {
            let name = BackupOptions.name(of: backup.directory)
            try await withClient { try await $0.reportDrill(of: name, error: failure.map { "\($0)" }) }
        } catch  where failure != nil {
            printError("The failure was not reported to the cluster: \(error)")
        }
        if let failure { throw failure }
    }

    /// Returns the history that the cluster expects in the destination, which other clusters may use too.
    func ownHistory(_ status: BackupStatus) -> String? {
        // The drill itself reports a destination that cannot be listed.
        let folders = (try? BackupOptions.storage(backup.directory).names()) ?? []
        let record =
            status.destinations.first { $0.name == BackupOptions.name(of: backup.directory) }
            ?? status.destinations.first { folders.contains(BackupHistory.folderName($0.history)) }
            ?? status.destinations.first { $0.location == BackupOptions.normalized(backup.directory) }
        return record?.history
    }

    private func withClient<Value>(_ body: (BackupClient) async throws -> Value) async throws -> Value {
        try await connection.withCluster(defaultTimeout: BackupCommands.defaultTimeout) {
            try await body(BackupClient($0))
        }
    }

    /// The folder may be on the disk of a live node.
    private func checkSpace(for chain: BackupChain) throws {
        var disk = statvfs()
        guard statvfs(workDirectory, &disk) == 0 else { return }
        let free = Int(disk.f_bavail * disk.f_frsize)
        let needed = Self.spaceFactor * chain.rowBytes
        guard free < needed else { return }
        throw Failure.failed(
            "the drill needs \(needed >> 20) MiB, but \(workDirectory) has \(free >> 20): choose another --work-directory"
        )
    }

    /// - Parameter cluster: The cluster that the backup must be of, if any.
    private func drill(_ point: RestorePointOptions, of cluster: String?) async throws {
        let began = ContinuousClock.now
        let chain = try point.read(backup, prefersNewest: true).chain
        if let cluster, chain.manifest.cluster != cluster {
            throw Failure.failed("the backup is of cluster \(chain.manifest.cluster), not of \(cluster)")
        }
        try point.checkSettings(backup)
        try checkSpace(for: chain)
        let outcome = try await cancellingOnSignals { [workDirectory] in
            do {
                return try await Self.drill(chain, in: workDirectory, since: began)
            } catch  where Task.isCancelled {
                throw Failure.failed("the drill was interrupted, and its node is removed")
            }
        }
        switch connection.output {
        case .json: try JSONOutput.write(outcome)
        case .table:
            Console.write(
                Verify.text(outcome.verification)
                    + "\nRestored \(outcome.backup.keys) keys as of \(outcome.backup.time) in "
                    + "\(outcome.restoreSeconds) s, and verified them in \(outcome.verifySeconds) s.\n"
            )
        }
        try Verify.judge(outcome.verification)
    }

    private static func drill(
        _ chain: BackupChain,
        in folder: String,
        since began: ContinuousClock.Instant
    ) async throws -> Outcome {
        let node = try DrillNode(in: folder)
        defer { node.destroy() }
        // Not from the options or the environment, which lead to the real cluster.
        let cluster = ClusterConnection(
            endpoints: [node.credentials.endpoint ?? ""],
            token: node.credentials.token,
            credentials: node.credentials,
            timeoutSeconds: BackupCommands.defaultTimeout
        )
        do {
            try await node.awaitStart(cluster)
            let isAhead =
                UInt64(chain.manifest.timestamp).map(BackupTime.milliseconds) ?? 0 >= BackupTime.clockMilliseconds
            if isAhead { printError("The backup's time is ahead of this clock. A restore needs --advance-clock.") }
            try await BackupRestore.restore(chain, into: cluster, advancesClock: isAhead)
            let restored = ContinuousClock.now
            let response = try await Verify.request(cluster, at: nil, timeLimit: nil)
            let outcome = Outcome(
                backup: BackupSummary(chain),
                restoreSeconds: (restored - began).components.seconds,
                verifySeconds: (ContinuousClock.now - restored).components.seconds,
                verification: try response.decoded(Verify.Report.self)
            )
            await cluster.close()
            return outcome
        } catch {
            await cluster.close()
            throw error
        }
    }
}
