import BackupFormat
package import Crypto
import DomainCore
import GalaText

/// Extends a history by one checkpoint at a time. Meanwhile it makes the full backups, and reads back what it has stored.
///
///     take a timestamp ─▶ read the changes up to it ─▶ list the log's end ─▶ record it ─▶ store its last file
///
/// The record in the cluster comes before the file, so a history is never ahead of its own cluster. It is a
/// compare-and-set, so a continuous backup notices that it was replaced, or that the cluster has gone back in time. All
/// other state is in the destination.
package actor ContinuousBackup {
    package struct Options: Sendable {
        /// The destination's name in the cluster; see ``BackupStatus/Destination/name(location:host:)``.
        package var name: String?
        package var interval = Duration.seconds(5)
        package var fullInterval = Duration.days(1)
        /// The time in which a missing file is noticed.
        package var listInterval = Duration.minutes(10)
        /// The time in which a changed file is noticed, apart from the duration of a read-back.
        package var verifyInterval = Duration.hours(6)
        /// The number of full backups to keep.
        package var keep = 7
        package var concurrency = BackupWriter.defaultConcurrency
        var fileBytes = BackupFolder.fileBytes
        package var settingsFolder: String?
        /// The file that must keep holding the key, because a restore reads it.
        package var keyFile: String?
        var clockMilliseconds: @Sendable () -> UInt64 = { BackupTime.clockMilliseconds }

        package init() {}
    }

    /// The cluster's state at a new timestamp.
    struct Reading {
        let status: BackupStatus
        let now: UInt64
        /// The clock time of a checkpoint at this timestamp.
        let clockMilliseconds: UInt64

        func hasPassed(_ duration: Duration, since timestamp: UInt64) -> Bool {
            BackupTime.duration(from: timestamp, to: now) >= duration
        }

        func record(_ id: String) -> BackupStatus.Destination? { status.destinations.first { $0.id == id } }
    }

    /// The time between the stored checkpoints of an idle cluster.
    package static let idleInterval = Duration.seconds(60)
    /// Within it, a checkpoint's clock time is its cluster time, so that both name the same checkpoint.
    private static let clockToleranceMilliseconds: UInt64 = 1_000
    private static let maxRequests = 64
    private static let maxTextScalars = 250

    let options: Options
    let notice: @Sendable (String) -> Void
    let id = BackupHistory.newID()
    let source: any FollowedCluster
    let destination: any BackupStorage
    let key: SymmetricKey?
    var session: ContinuousBackupSession?
    /// The record that another continuous backup is advancing.
    var standby: (recordID: String, since: UInt64)?
    /// When this continuous backup last looked for that one's checkpoints.
    var standbyListed: UInt64 = 0
    /// Why the next session cannot continue a history.
    var abandoned: (history: String, reason: Abandonment)?
    /// A full backup or a read-back.
    var background: (task: Task<Void, Never>, isCopying: Bool)?
    /// Why the last checkpoint was not stored.
    private var failure: String?
    var obstacles: [Obstacle: String] = [:]

    var name: String { options.name ?? destination.location }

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

    /// Takes one checkpoint, unless another continuous backup is active. Calls must not overlap.
    ///
    /// - Parameter isLast: Stores the checkpoint in any case, begins no background work, and ends the verification.
    /// - Returns: False on standby.
    @discardableResult
    func step(isLast: Bool = false) async throws -> Bool {
        guard let reading = try await openSession() else { return false }
        do {
            if try await extend(reading, isLast: isLast) { return true }
        } catch {
            failure = "\(error)"
            session?.listed = 0
            try? await record(reading, isLast: isLast)
            await checkPresence(reading)
            // It may free the space that the checkpoint lacks.
            if !isLast { beginReadBackIfDue(reading) }
            throw error
        }
        return try await step(isLast: isLast)
    }

    /// Returns the cluster's record of the destination, or nil unless this continuous backup is the active one.
    package func activeRecord() async throws -> BackupStatus.Destination? {
        try await source.status().destinations.first { $0.follower == id }
    }

    func read() async throws -> Reading {
        let status = try await source.status()
        guard let now = UInt64(status.timestamp) else {
            throw Failure.failed("the cluster has sent the malformed timestamp \(status.timestamp)")
        }
        // After the timestamp, so that nothing in a checkpoint happened after its clock time.
        let clock = options.clockMilliseconds()
        let clusterTime = BackupTime.milliseconds(of: now)
        let agree = max(clock, clusterTime) - min(clock, clusterTime) <= Self.clockToleranceMilliseconds
        return Reading(status: status, now: now, clockMilliseconds: agree ? clusterTime : clock)
    }

    /// Returns false if the session has ended instead.
    private func extend(_ reading: Reading, isLast: Bool) async throws -> Bool {
        guard let known = session else { return true }
        var changes = try await readChanges(reading, of: known)
        let isListingDue = !known.isHeaderChecked || reading.hasPassed(options.listInterval, since: known.listed)
        let settings = await checkKeyAndSettings(readsStored: isListingDue)
        let isIdle =
            changes?.isIdle == true && !reading.hasPassed(Self.idleInterval, since: known.cursor ?? 0)
            && !isLast && !isListingDue && settings == nil && !isFullDue(reading)
        // A pause may be that of a machine that was saved, and has been resumed later.
        let recorded = known.record.flatMap { UInt64($0.checkpoint) } ?? 0
        let hasPaused = reading.hasPassed(options.interval * 3, since: recorded)
        if !isIdle || hasPaused, try await !checkLogEnd(reading, hasPaused: hasPaused) { return false }
        if !isIdle {
            if isListingDue { try await list(reading) }
            if let settings { await store(settings, reading) }
        }
        let reportedDamage = session?.damage
        try await record(reading, isLast: isLast)
        if !isIdle {
            var checkpoint = Checkpoint(through: reading.now, after: changes?.after ?? 0, parts: changes?.parts ?? 1)
            checkpoint.clockMilliseconds = reading.clockMilliseconds
            session?.attempted.insert(reading.now)
            try await store(changes?.buffer.take() ?? [], as: checkpoint.name, reading, in: known.history)
            session?.advance(to: reading.now, afterGap: changes == nil)
        } else if let changes {
            session?.unstored = (reading.now, changes.buffer)
        }
        failure = nil
        session?.missingSince = nil
        // The cluster must learn of damage before a full backup repairs it.
        guard !isLast, session?.damage == reportedDamage else { return true }
        if !isIdle, isFullDue(reading) { await beginFull(at: reading.now) } else { beginReadBackIfDue(reading) }
        return true
    }

    func record(_ reading: Reading, isLast: Bool = false) async throws {
        guard let known = session else { return }
        let record = BackupStatus.Progress(follower: id, history: known.history.id, checkpoint: String(reading.now))
        let shortened = { (text: String) in String(text.unicodeScalars.prefix(Self.maxTextScalars)) }
        let problem = failure ?? Obstacle.allCases.filter(\.preventsVerification).compactMap { obstacles[$0] }.first
        let progress = ContinuousBackupProgress(
            follower: id,
            history: record.history,
            checkpoint: record.checkpoint,
            restorable: known.restorable.map { String($0) },
            previous: known.record?.checkpoint,
            behind: known.isBehind,
            id: known.recordID,
            destination: name,
            intervalSeconds: max(1, Int(options.interval.components.seconds)),
            verified: isLast || problem != nil ? nil : known.verified.map { String($0.began) },
            full: known.verified.map { String($0.full) },
            copying: !isLast && background?.isCopying == true,
            damage: known.damage.map(shortened),
            error: (problem ?? known.fullFailure?.text ?? obstacles[.removal]).map(shortened)
        )
        try await source.record(progress)
        session?.record = record
        session?.isBehind = false
    }

    // MARK: Changes

    /// The changes after the cursor. All files but the last are stored.
    private struct Changes {
        let after: UInt64
        var parts = 1
        var buffer: ChangeBuffer
        /// Whether they are only those that an idle cluster makes.
        var isIdle: Bool
    }

    /// Returns nil if the log must begin anew.
    private func readChanges(_ reading: Reading, of known: ContinuousBackupSession) async throws -> Changes? {
        guard let cursor = known.cursor else { return nil }
        let idleKeys = reading.status.idleKeys.compactMap { [UInt8](hexadecimal: $0) }
        let (start, buffer) = known.unstored ?? (cursor, ChangeBuffer())
        var changes = Changes(after: cursor, buffer: buffer, isIdle: true)
        let ranges = reading.status.ranges(limit: Self.maxRequests)
        let now = reading.now
        do {
            try await source.readChanges(in: ranges, after: start, through: now, concurrency: options.concurrency) {
                page in
                var reader = page
                while let row = try reader.next() {
                    if changes.buffer.bytes >= options.fileBytes {
                        let name = Checkpoint.name(ofPart: changes.parts, through: now)
                        try await store(changes.buffer.take(), as: name, reading, in: known.history)
                        changes.parts = changes.parts + 1
                        changes.isIdle = false
                    }
                    changes.buffer.add(row)
                    changes.isIdle = changes.isIdle && idleKeys.contains { row.key.starts(with: $0) }
                }
            }
            return changes
        } catch is SnapshotExpired {
            notice("The changes after \(BackupTime.text(of: cursor)) have expired. A full backup follows.")
            return nil
        }
    }

    private func store(_ rows: [BackupRow], as name: String, _ reading: Reading, in history: BackupHistory) async throws
    {
        try await blocking { [key, level = reading.status.level] in
            var bytes: [UInt8] = []
            for row in rows { row.encode(into: &bytes) }
            try history.write(bytes, level: level, to: name, key: key)
        }
    }
}
