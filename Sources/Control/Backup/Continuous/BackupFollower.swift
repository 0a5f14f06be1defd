import BackupFormat
package import Crypto

/// Extends a history by one checkpoint at a time, and makes its full backups meanwhile.
///
///     take a timestamp ─▶ read the changes up to it ─▶ record it in the cluster ─▶ store its last file
///
/// The record comes before the file, so a history is never ahead of its own cluster. It is a compare-and-set, so a
/// follower notices that it was replaced, or that the cluster has gone back in time. All other state is in the
/// destination.
package actor BackupFollower {
    package struct Options {
        package var interval = Duration.seconds(5)
        package var fullInterval = Duration.seconds(86_400)
        /// The number of full backups to keep.
        package var keep = 7
        package var concurrency = BackupWriter.defaultConcurrency
        var fileBytes = BackupFolder.fileBytes
        package var settingsFolder: String?

        package init() {}
    }

    /// The history that is being extended.
    private struct Session {
        let history: BackupHistory
        /// The cluster's record as last seen or written.
        var record: BackupStatus.Follower?
        var isBehind = false
        /// The timestamp up to which the changes are stored; nil if the log must begin anew.
        var cursor: UInt64?
        var lastCheckpoint: Checkpoint?
        /// The log has no gap from here on.
        var logStart: UInt64
        var newestFull: UInt64
        var restorableBeforeGap: UInt64?
        var settings: SettingsArchive?
        /// When the destination and the settings were last checked; nil after a failure.
        var checked: UInt64?

        init(_ history: BackupHistory, _ index: HistoryIndex, record: BackupStatus.Follower?) {
            self.history = history
            self.record = record
            cursor = index.end == 0 ? nil : index.end
            logStart = index.latest == index.end ? 0 : max(1, index.end)
            newestFull = index.fulls.last ?? 0
            restorableBeforeGap = index.latest
        }

        var isCovered: Bool { newestFull >= logStart }
        var restorable: UInt64? { isCovered ? cursor : restorableBeforeGap }
    }

    /// The silence after which a replaced follower takes over again.
    private static let standbyTime = Duration.seconds(60)
    private static let checkInterval = Duration.seconds(60)
    private static let maxRequests = 64
    /// Each attempt renews the backup's pin, so their number bounds it.
    private static let fullAttempts = 3

    let options: Options
    let notice: @Sendable (String) -> Void
    private let id = BackupHistory.newID()
    private let source: any FollowedCluster
    private let destination: any BackupStorage
    private let key: SymmetricKey?
    private var session: Session?
    private var isStandby = false
    private var full: Task<Void, Never>?

    package init(
        _ source: any FollowedCluster,
        to destination: any BackupStorage,
        key: SymmetricKey?,
        _ options: Options,
        notice: @escaping @Sendable (String) -> Void
    ) {
        self.source = source
        self.destination = destination
        self.key = key
        self.options = options
        self.notice = notice
    }

    /// Stores one checkpoint, unless another follower is active. Calls must not overlap.
    ///
    /// - Parameter beginsFull: Whether a full backup that is due may begin.
    func step(beginsFull: Bool = true) async throws {
        do {
            var (status, now) = try await readStatus()
            guard try await isActive(status, now) else { return }
            if session == nil {
                try await open(status)
                (status, now) = try await readStatus()
            }
            guard let history = session?.history else { return }
            if isCheckDue(now) {
                try await storeSettings()
                session?.checked = now
            }
            try await checkpoint(history, status, now)
            guard beginsFull, full == nil, let session else { return }
            if !session.isCovered || BackupTime.duration(from: session.newestFull, to: now) >= options.fullInterval {
                full = Task { [now] in await makeFull(of: history, at: now) }
            }
        } catch {
            session?.checked = nil
            throw error
        }
    }

    func awaitFullBackup() async { await full?.value }

    func cancelFullBackup() async {
        full?.cancel()
        await full?.value
    }

    // MARK: Choosing the history

    private func readStatus() async throws -> (BackupStatus, UInt64) {
        let status = try await source.status()
        guard status.level >= BackupStatus.continuousLevel, let now = UInt64(status.timestamp) else {
            throw Failure.failed("the cluster has feature level \(status.level): run galactl upgrade finalize")
        }
        return (status, now)
    }

    /// Ends a session that the cluster or the destination no longer fits. Returns false on standby.
    private func isActive(_ status: BackupStatus, _ now: UInt64) async throws -> Bool {
        if let known = session, try await !continues(known, status, now) {
            await cancelFullBackup()
            session = nil
            // A cluster that has gone back in time may name an earlier follower, but with an earlier checkpoint too.
            isStandby =
                status.follower.map { $0.follower != id && UInt64($0.checkpoint) ?? 0 > known.cursor ?? .max } ?? false
            if isStandby { notice("Another follower has taken over. This one continues if that one stops.") }
        }
        session?.record = status.follower
        let last = status.follower.flatMap { UInt64($0.checkpoint) } ?? 0
        if BackupTime.duration(from: last, to: now) >= Self.standbyTime + options.interval { isStandby = false }
        return !isStandby
    }

    private func isCheckDue(_ now: UInt64) -> Bool {
        session?.checked.map { BackupTime.duration(from: $0, to: now) >= Self.checkInterval } ?? true
    }

    private func continues(_ known: Session, _ status: BackupStatus, _ now: UInt64) async throws -> Bool {
        guard status.cluster == known.history.cluster else { return false }
        if status.follower != known.record {
            // A request whose outcome was unknown may have advanced the record.
            guard let found = status.follower, found.follower == id, found.history == known.history.id,
                UInt64(found.checkpoint) ?? 0 >= known.cursor ?? 0
            else { return false }
        }
        guard isCheckDue(now) else { return true }
        return try await blocking { try known.history.exists(with: known.lastCheckpoint) }
    }

    /// Continues the history that the cluster names, if that is safe, and otherwise begins one.
    private func open(_ earlier: BackupStatus) async throws {
        let found = try await blocking { [destination] in
            try earlier.follower.flatMap { try BackupHistory.find($0.history, in: destination) }.map {
                ($0, try $0.index())
            }
        }
        // After the listing, which another follower's checkpoints may have entered.
        let (status, now) = try await readStatus()
        var isBehind = false
        if let (history, index) = found, let record = status.follower, record.history == history.id {
            isBehind = index.end > UInt64(record.checkpoint) ?? 0
            if isBehind {
                notice(
                    "History \(history.id) has data up to \(BackupTime.text(of: index.end)) that this cluster lacks: "
                        + "it was started from an older copy. That history stays as it is, and effects are held."
                )
            } else if (try? history.checkKey(key)) == nil {
                notice("History \(history.id) has another key, and stays as it is.")
            } else {
                notice("Continuing history \(history.id).")
                session = Session(history, index, record: record)
                // At once, because another follower would advance the record during a long catch-up.
                return try await self.record(now)
            }
        }
        let history = try await blocking { [destination, key] in
            try BackupHistory(in: destination, cluster: status.cluster, key: key)
        }
        notice("Beginning history \(history.id).")
        session = Session(history, HistoryIndex(fulls: [], checkpoints: []), record: status.follower)
        session?.isBehind = isBehind
    }

    private func storeSettings() async throws {
        guard let folder = options.settingsFolder, let key, let known = session else { return }
        guard let settings = try? await blocking({ try SettingsArchive(folder: folder) }) else {
            return notice("The settings in \(folder) cannot be read, so the backup keeps the earlier ones.")
        }
        guard settings != known.settings else { return }
        try await blocking { try settings.write(to: known.history.storage, key: key) }
        session?.settings = settings
    }

    // MARK: Checkpoints

    private func checkpoint(_ history: BackupHistory, _ status: BackupStatus, _ now: UInt64) async throws {
        var last: (checkpoint: Checkpoint, rows: [BackupRow])?
        if let cursor = session?.cursor {
            do {
                last = try await copyChanges(after: cursor, through: now, status, to: history)
            } catch is SnapshotExpired {
                notice("The changes after \(BackupTime.text(of: cursor)) have expired. A full backup follows.")
            }
        }
        try await record(now)
        if let (checkpoint, rows) = last {
            try await store(rows, as: checkpoint.name, status, in: history)
            session?.lastCheckpoint = checkpoint
        } else {
            let restorable = session?.restorable
            session?.restorableBeforeGap = restorable
            session?.logStart = now
        }
        session?.cursor = now
    }

    private func record(_ checkpoint: UInt64) async throws {
        guard let known = session else { return }
        let record = BackupStatus.Follower(follower: id, history: known.history.id, checkpoint: String(checkpoint))
        try await source.record(
            FollowerProgress(
                follower: id,
                history: record.history,
                checkpoint: record.checkpoint,
                restorable: known.restorable.map { String($0) },
                previous: known.record?.checkpoint,
                behind: known.isBehind
            )
        )
        session?.record = record
        session?.isBehind = false
    }

    /// Stores all files of a checkpoint but the last, whose rows it returns.
    private func copyChanges(
        after cursor: UInt64,
        through now: UInt64,
        _ status: BackupStatus,
        to history: BackupHistory
    ) async throws -> (checkpoint: Checkpoint, rows: [BackupRow]) {
        var buffer = ChangeBuffer()
        var parts = 1
        let ranges = status.ranges(limit: Self.maxRequests)
        try await source.readChanges(in: ranges, after: cursor, through: now, concurrency: options.concurrency) {
            page in
            var reader = page
            while let row = try reader.next() {
                if buffer.bytes >= options.fileBytes {
                    try await store(
                        buffer.take(),
                        as: Checkpoint.name(ofPart: parts, through: now),
                        status,
                        in: history
                    )
                    parts += 1
                }
                buffer.add(row)
            }
        }
        return (Checkpoint(through: now, after: cursor, parts: parts), buffer.take())
    }

    private func store(
        _ rows: [BackupRow],
        as name: String,
        _ status: BackupStatus,
        in history: BackupHistory
    ) async throws {
        try await blocking { [key] in
            var bytes: [UInt8] = []
            for row in rows { row.encode(into: &bytes) }
            try history.write(bytes, level: status.level, to: name, key: key)
        }
    }

    // MARK: Full backups

    private func makeFull(of history: BackupHistory, at timestamp: UInt64) async {
        defer { full = nil }
        for _ in 0..<Self.fullAttempts where !Task.isCancelled {
            do {
                let manifest = try await Self.write(source, to: history, at: timestamp, key: key, options)
                session?.newestFull = timestamp
                notice("A full backup of \(manifest.keys) keys as of \(manifest.time) is complete.")
                return await prune(history)
            } catch  where !Task.isCancelled {
                notice("The full backup has failed: \(error)")
                try? await Task.sleep(for: options.interval * 4)
            } catch {}
        }
        try? await blocking {
            if try !history.full(at: timestamp).has(BackupManifest.name) { try history.removeFull(at: timestamp) }
        }
    }

    @concurrent private static func write(
        _ source: any FollowedCluster,
        to history: BackupHistory,
        at timestamp: UInt64,
        key: SymmetricKey?,
        _ options: Options
    ) async throws -> BackupManifest {
        var writer = BackupWriter(source: source, storage: history.full(at: timestamp), base: nil, key: key)
        writer.timestamp = timestamp
        writer.concurrency = options.concurrency
        return try await writer.run()
    }

    private func prune(_ history: BackupHistory) async {
        do {
            try await blocking { [options] in try history.prune(keeping: options.keep) }
        } catch {
            notice("Old backups were not removed: \(error)")
        }
    }
}
