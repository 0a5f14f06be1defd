import Crypto
import DomainCore

/// The long work, one piece at a time. Old backups are removed only after the newest has been read back.
///
///     full backup ─▶ read-back ─▶ prune          or, when it is due:          read-back ─▶ prune
extension ContinuousBackup {
    /// Each attempt renews the backup's pin, so their number bounds it.
    private static let fullAttempts = 3
    /// The pause after the last attempt. It is short while nothing leads to the present.
    private static let fullBackoff = (covered: Duration.minutes(10), uncovered: Duration.seconds(60))

    func awaitBackgroundWork() async { await background?.task.value }

    func cancelBackgroundWork() async {
        background?.task.cancel()
        await awaitBackgroundWork()
    }

    // MARK: Full backups

    func isFullDue(_ reading: Reading) -> Bool {
        guard let known = session, background?.isCopying != true else { return false }
        let backoff = known.isCovered ? Self.fullBackoff.covered : Self.fullBackoff.uncovered
        let requested = reading.record(known.recordID)?.fullRequested.flatMap { UInt64($0) } ?? 0
        if let failed = known.fullFailure?.time, requested < failed, !reading.hasPassed(backoff, since: failed) {
            return false
        }
        if !known.isCovered || requested > known.newestFull { return true }
        // The first read-back goes before the daily one, because it may free the space for it.
        return background == nil && known.verified != nil
            && reading.hasPassed(options.fullInterval, since: known.newestFull)
    }

    /// - Parameter timestamp: A checkpoint that is stored.
    func beginFull(at timestamp: UInt64) async {
        await cancelBackgroundWork()
        guard let history = session?.history else { return }
        let task = Task {
            defer { background = nil }
            let failure = await makeFull(of: history, at: timestamp)
            let recorded = session?.record.flatMap { UInt64($0.checkpoint) } ?? timestamp
            session?.fullFailure = failure.map { ("the full backup has failed: \($0)", recorded) }
            guard failure == nil else { return }
            session?.newestFull = timestamp
            await readBack(began: timestamp, includingFullData: false)
        }
        background = (task, true)
    }

    /// Returns the last error, or nil if the backup is complete.
    private func makeFull(of history: BackupHistory, at timestamp: UInt64) async -> (any Error)? {
        var failure: any Error = CancellationError()
        for _ in 0..<Self.fullAttempts where !Task.isCancelled {
            do {
                let manifest = try await Self.write(source, to: history, at: timestamp, key: key, options)
                notice("A full backup of \(manifest.keys) keys as of \(manifest.time) is complete.")
                return nil
            } catch  where !Task.isCancelled {
                failure = error
                notice("The full backup has failed: \(error). If space is short, run galactl backup prune.")
                try? await Task.sleep(for: options.interval * 4)
            } catch {}
        }
        try? await blocking {
            if try !history.full(at: timestamp).has(BackupManifest.name) { try history.removeFull(at: timestamp) }
        }
        return failure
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

    // MARK: Read-back

    private func isReadBackDue(_ reading: Reading) -> Bool {
        guard let known = session, known.isCovered else { return false }
        if obstacles[.readBack] != nil { return reading.hasPassed(options.listInterval, since: known.readBackRefused) }
        return known.verified.map { reading.hasPassed(options.verifyInterval, since: $0.began) } ?? true
    }

    func beginReadBackIfDue(_ reading: Reading) {
        guard background == nil, isReadBackDue(reading) else { return }
        let task = Task { [now = reading.now] in
            defer { background = nil }
            await readBack(began: now, includingFullData: true)
        }
        background = (task, false)
    }

    /// Reads everything that a restore to the cursor needs, one file at a time, and rests as long as it has read.
    ///
    /// - Parameter includingFullData: False if the full backup's writer has just read its files back.
    private func readBack(began: UInt64, includingFullData: Bool) async {
        guard let known = session, known.isCovered, let cursor = known.cursor else { return }
        let history = known.history
        let full = known.newestFull
        let planner = RestorePlanner(history, key: key)
        do {
            let plan: HistoryIndex.Plan
            switch try await blocking({ try planner.list(from: full, to: cursor) }) {
            case .success(let listed): plan = listed
            case .failure(let problem): return noteDamage(problem.description)
            }
            for check in try await blocking({ try planner.checks(of: plan, includingFullData: includingFullData) }) {
                let start = ContinuousClock.now
                if let problem = try await blocking({ try planner.problem(check) }) { return noteDamage(problem) }
                try await Task.sleep(for: .now - start)
            }
        } catch Failure.unreadable(let reason) {
            session?.readBackRefused = began
            return note(.readBack, reason)
        } catch {
            if !Task.isCancelled { notice("The backup was not read back: \(error)") }
            return
        }
        note(.readBack, nil)
        guard session?.noteReadBack(of: full, began: began) == true else { return }
        if known.verified == nil { notice("History \(history.id) was read back, and can be restored.") }
        // Otherwise repeated damage would replace all older backups before an operator can inspect them.
        guard known.damage == nil else { return }
        do {
            let excess = try await blocking { [keep = options.keep] in try history.excess(keeping: keep, upTo: full) }
            try await blocking { try history.remove(excess) }
            session?.logLength -= excess.logNames.count
            note(.removal, nil)
        } catch {
            if !Task.isCancelled { note(.removal, "old backups were not removed: \(error)") }
        }
    }
}
