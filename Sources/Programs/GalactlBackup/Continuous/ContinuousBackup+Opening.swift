/// Chooses the cluster's record and the history.
extension ContinuousBackup {
    enum Abandonment {
        /// It has checkpoints that this cluster never took.
        case ahead
        case disappeared
    }

    /// The silence after which a continuous backup on standby takes over.
    private static let standbyTime = Duration.seconds(60)

    /// Returns a reading that the session fits, or nil on standby.
    func openSession() async throws -> Reading? {
        let reading = try await read()
        if let known = session {
            let found = reading.record(known.recordID)?.progress
            if reading.status.cluster == known.history.cluster, continues(known, found) {
                if found != known.record { session?.unstored = nil }
                session?.record = found
                return reading
            }
            await endSession()
            // A cluster that has gone back in time may name an earlier continuous backup, but with an earlier
            // checkpoint too.
            if let found, known.record?.follower == id, found.follower != id,
                UInt64(found.checkpoint) ?? 0 > known.cursor ?? .max
            {
                standby = (known.recordID, reading.now)
                notice("Another follower has taken over. This one continues if that one stops or fails.")
            }
        }
        if let (recordID, since) = standby, let other = reading.record(recordID), isRunning(other, reading),
            !couldDoBetter(than: other, reading) || !reading.hasPassed(Self.standbyTime, since: since)
        {
            guard reading.hasPassed(Self.standbyTime, since: standbyListed) else { return nil }
            standbyListed = reading.now
            guard try await isExtendedElsewhere(other, reading) else { return nil }
        }
        standby = nil
        return try await open(reading) ? try await read() : nil
    }

    /// Background work ends first, so it never sees another session.
    func endSession() async {
        await cancelBackgroundWork()
        session = nil
    }

    private func continues(_ known: ContinuousBackupSession, _ found: BackupStatus.Progress?) -> Bool {
        guard found != known.record else { return true }
        // A request whose outcome was unknown may have advanced the record.
        guard let found, found.follower == id, found.history == known.history.id else { return false }
        return UInt64(found.checkpoint) ?? 0 >= known.cursor ?? 0
    }

    private func isRunning(_ record: BackupStatus.Destination, _ reading: Reading) -> Bool {
        record.continues && record.follower != id
            && !reading.hasPassed(Self.standbyTime + options.interval, since: UInt64(record.checkpoint) ?? 0)
    }

    /// Two continuous backups with the same obstacle would otherwise take turns, and read the backup back each time.
    private func couldDoBetter(than other: BackupStatus.Destination, _ reading: Reading) -> Bool {
        guard other.error != nil else { return false }
        let stored = other.restorable.flatMap { UInt64($0) } ?? 0
        return obstacles.isEmpty || reading.hasPassed(Self.idleInterval + Self.standbyTime, since: stored)
    }

    /// Whether another continuous backup's checkpoints fail to arrive here. Equal paths on two machines may be one
    /// shared folder, or an original and its copy.
    private func isExtendedElsewhere(_ record: BackupStatus.Destination, _ reading: Reading) async throws -> Bool {
        guard let other = record.name, other != name, isRunning(record, reading),
            let stored = record.restorable.flatMap({ UInt64($0) })
        else { return false }
        let history = BackupHistory(record.history, in: destination, cluster: reading.status.cluster)
        return try await blocking { try history.logNames(from: stored).isEmpty }
    }

    /// Returns the record whose history is in the destination, or else the one with its name.
    private func ownRecord(_ reading: Reading, folders: [String]) async throws -> BackupStatus.Destination? {
        let records = reading.status.destinations
        var present: [BackupStatus.Destination] = []
        for record in records where folders.contains(BackupHistory.folderName(record.history)) {
            if try await !isExtendedElsewhere(record, reading) { present.append(record) }
        }
        // A history that is being extended in another location was only copied to this one.
        return present.first { $0.destination == name }
            ?? present.first { !$0.isVerified || $0.location ?? destination.location == destination.location }
            ?? records.first { $0.destination == name || $0.follower == id }
    }

    /// Continues the history that the cluster names, if that is safe, and otherwise begins one. Returns false on standby.
    private func open(_ earlier: Reading) async throws -> Bool {
        let own = try await ownRecord(earlier, folders: blocking { [destination] in try destination.names() })
        let recordID = own?.id ?? (earlier.record("") == nil ? "" : BackupHistory.newID())
        let found = try await blocking { [destination] in
            try own.flatMap { try BackupHistory.find($0.history, in: destination) }.map { ($0, try $0.index()) }
        }
        // After the listing, which another continuous backup's checkpoints may have entered.
        let reading = try await read()
        let record = reading.record(recordID)
        guard record?.history == earlier.record(recordID)?.history else { return try await open(reading) }
        var reason = abandoned.flatMap { $0.history == record?.progress?.history ? $0.reason : nil }
        if let record, record.continues, reason == nil {
            if let (history, index) = found {
                if isAhead(index, of: record) {
                    reason = .ahead
                } else if mayContinue(history, record, reading) {
                    try await resume(record, index, reading)
                    return true
                }
            } else if own != nil {
                reason = .disappeared
            }
        }
        try await begin(recordID, replacing: record, because: reason, reading)
        do {
            try await self.record(reading)
        } catch  where record == nil {
            // The first continuous backups of two destinations may both have chosen the empty id.
            let later = try await read()
            guard later.record(recordID).map({ $0.follower != id }) == true, let unused = session?.history else {
                throw error
            }
            session = nil
            try await blocking { try unused.remove(unused.everything()) }
            return try await open(later)
        }
        return true
    }

    /// A continuous backup records a checkpoint, and its predecessor as restorable, before it stores it.
    private func isAhead(_ index: HistoryIndex, of record: BackupStatus.Destination) -> Bool {
        index.end > UInt64(record.checkpoint) ?? 0
            || record.restorable.flatMap { UInt64($0) }.map(index.hasTwoCheckpoints(after:)) == true
    }

    private func mayContinue(_ history: BackupHistory, _ record: BackupStatus.Destination, _ reading: Reading) -> Bool {
        do { try history.checkKey(key) } catch {
            notice("History \(history.id) has another key or format, and stays as it is: \(error)")
            return false
        }
        if reading.status.holdsEffects, !record.held {
            notice(
                "The cluster has begun to hold its effects, so it may be a copy. History \(history.id) stays as it is."
            )
            return false
        }
        return true
    }

    private func resume(_ record: BackupStatus.Destination, _ index: HistoryIndex, _ reading: Reading) async throws {
        notice("Continuing history \(record.history).")
        let history = BackupHistory(record.history, in: destination, cluster: reading.status.cluster)
        session = ContinuousBackupSession(history, index, recordID: record.id, record: record.progress)
        if let restorable = record.restorable.flatMap({ UInt64($0) }), index.latest ?? 0 < restorable {
            noteDamage("\(history.storage.location) no longer reaches \(index.text(of: restorable))")
        } else if let full = record.full.flatMap({ UInt64($0) }), index.fulls.last ?? 0 < full {
            noteDamage("\(history.full(at: full).path(of: BackupManifest.name)) is missing")
        }
        // At once, because another continuous backup would advance the record during a long catch-up.
        try await self.record(reading)
    }

    private func begin(
        _ recordID: String,
        replacing record: BackupStatus.Destination?,
        because reason: Abandonment?,
        _ reading: Reading
    ) async throws {
        if reason == .ahead, let record {
            notice(
                "History \(record.history) has data that this cluster lacks: it was started from an older copy. "
                    + "That history stays as it is, and effects are held."
            )
        }
        let history = try await blocking { [destination, key, status = reading.status] in
            try BackupHistory.begin(in: destination, status: status, key: key)
        }
        notice("Beginning history \(history.id).")
        let empty = HistoryIndex(fulls: [], checkpoints: [])
        session = ContinuousBackupSession(history, empty, recordID: recordID, record: record?.progress)
        session?.isBehind = reason == .ahead
        if reason == .disappeared, let record {
            noteDamage("history \(record.history) has disappeared from \(destination.location)")
        }
    }
}
