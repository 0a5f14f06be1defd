package import DomainCore
package import KVStore

/// A destination that the cluster expects to be backed up to.
package struct BackupDestination: Hashable, Sendable {
    package let record: ContinuousBackupRecord
    /// Whether its history describes this cluster's data. A restore, a recovery or a ``DataGap`` can end the history.
    package let continues: Bool

    package func health(at now: Timestamp) -> BackupHealth { record.health(at: now, continues: continues) }
}

/// Keeps a record of each destination, and admits one continuous backup at a time to each.
///
/// A record outlives restores and recoveries, so that the cluster misses a continuous backup that nobody has started
/// again.
///
/// The records may use the disk reserve: a full cluster still deletes, and its backup must go on.
package struct ContinuousBackups: Sendable {
    package static let maxDestinations = 16

    /// The prefixes of the keys that an idle cluster keeps writing. A restore can do with older values of them: leases
    /// have expired when it ends, and no history can be continued.
    package static let idleKeys: [[UInt8]] = [
        DomainKey(.workerLeases, in: Bucket(0)), DomainKey(.maintenanceLease, in: Bucket(0)),
        ContinuousBackupRecord.key,
        ContinuousBackupRecord.keys,
    ].map(\.bytes)

    let database: Database
    private let cluster: String

    /// - Parameter cluster: This cluster's `cluster.id`.
    package init(_ database: Database, cluster: String) {
        self.database = database
        self.cluster = cluster
    }

    /// Returns the expected destinations, ordered by id.
    package func destinations(in view: some RecordView) async throws(TransactionError) -> [BackupDestination] {
        try await stored(in: view).map(destination)
    }

    private func stored(in view: some RecordView) async throws(TransactionError) -> [Stored<ContinuousBackupRecord>] {
        let first =
            try await view.record(ContinuousBackupRecord.self, at: ContinuousBackupRecord.key).map { [$0] } ?? []
        return first + (try await view.allRecords(ContinuousBackupRecord.self, under: ContinuousBackupRecord.keys))
    }

    private func destination(_ stored: Stored<ContinuousBackupRecord>) -> BackupDestination {
        var record = stored.record
        // A recovery may have lost writes that the history has.
        if stored.version < database.recoveredAt { record.hasEnded = true }
        return BackupDestination(record: record, continues: record.cluster == cluster && !record.hasEnded)
    }

    /// Records a continuous backup's report. It can be repeated.
    ///
    /// - Parameters:
    ///   - previous: The checkpoint of the record that the continuous backup knows; nil if there was none that
    ///     continues.
    ///   - isBehind: Whether the destination has later data than the cluster, which then records a ``DataGap``.
    /// - Throws: `follower-replaced` if the record has changed, or `too-many-destinations`.
    package func advance(
        to next: ContinuousBackupRecord,
        from previous: Timestamp?,
        isBehind: Bool = false
    ) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            let key = ContinuousBackupRecord.key(of: next.id)
            let found = try await txn.record(ContinuousBackupRecord.self, at: key).map(destination)
            let known = found.flatMap { $0.continues ? $0.record : nil }
            let isRepeated = known?.follower == next.follower && known?.checkpoint == next.checkpoint
            guard isRepeated || known?.checkpoint == previous else {
                throw DomainError(.conflict, "follower-replaced", "The cluster has recorded another checkpoint.")
            }
            var record = next.succeeding(known)
            record.cluster = cluster
            if isBehind, !isRepeated {
                try await txn.recordGap(since: previous?.instant)
                // Otherwise each other continuous backup would hold the effects again for this gap, whenever it next
                // starts.
                try await endHistories(before: .max, in: txn)
            }
            if found == nil, try await stored(in: txn).count >= Self.maxDestinations { throw Self.tooMany }
            record.fullRequested = found?.record.fullRequested
            record.reported = try await txn.startTimestamp()
            record.lastReadBack = record.verified ?? found?.record.lastReadBack ?? record.reported
            record.lastDrill = found?.record.lastDrill ?? record.reported
            record.lastVerification = found?.record.lastVerification ?? record.reported
            // At once, because the continuous backup may repair the damage before any check has seen it.
            if (record.damage == nil) != (found?.record.damage == nil) { try await txn.reportDamage(of: record) }
            txn.put(record, at: key)
        }
    }

    /// Asks the continuous backup of one destination, or of all, for a full backup.
    ///
    /// - Returns: The timestamp that the backup will be later than.
    /// - Throws: `no-destination`.
    package func requestFullBackup(of id: String?) async throws -> Timestamp {
        try await database.transact { txn in
            txn.allowDiskReserve()
            let records = try await destinations(in: txn).map(\.record).filter { id == nil || $0.id == id }
            guard !records.isEmpty else {
                let detail = "The cluster expects no such destination. Start galactl backup follow first."
                throw DomainError(.conflict, "no-destination", detail)
            }
            let now = try await txn.startTimestamp()
            for var record in records {
                record.fullRequested = now
                txn.put(record, at: ContinuousBackupRecord.key(of: record.id))
            }
            return now
        }.value
    }

    /// Records the result of a rehearsed restore.
    ///
    /// - Parameter error: Nil if it has passed.
    package func recordDrill(of destination: String, error: String?) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            try await txn.reportDrill(of: destination, error: error)
            guard error == nil else { return }
            for var record in try await destinations(in: txn).map(\.record) where record.destination == destination {
                record.lastDrill = try await txn.startTimestamp()
                txn.put(record, at: ContinuousBackupRecord.key(of: record.id))
            }
        }
    }

    /// Records that a verification of the cluster at a timestamp has reached a verdict.
    package func recordVerification(at timestamp: Timestamp) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            for var record in try await destinations(in: txn).map(\.record) {
                record.lastVerification = max(timestamp, record.lastVerification ?? .zero)
                txn.put(record, at: ContinuousBackupRecord.key(of: record.id))
            }
        }
    }

    /// Stops expecting one destination, or all. A continuous backup that runs begins a new history.
    package func forget(_ id: String? = nil) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            for record in try await stored(in: txn).map(\.record) where id == nil || record.id == id {
                txn.delete(ContinuousBackupRecord.key(of: record.id))
                try await txn.resolveIncidents(of: record)
            }
        }
    }

    /// Ends the histories that were last extended before this node's recovery, for the nodes that join later and do
    /// not know of it. It can be repeated.
    package func endHistoriesAfterRecovery() async throws {
        _ = try await database.transact { try await endHistories(before: database.recoveredAt, in: $0) }
    }

    private func endHistories(before end: Timestamp, in txn: Transaction) async throws(TransactionError) {
        txn.allowDiskReserve()
        for found in try await stored(in: txn) where found.version < end && !found.record.hasEnded {
            var record = found.record
            record.hasEnded = true
            txn.put(record, at: ContinuousBackupRecord.key(of: record.id))
        }
    }

    private static let tooMany = DomainError(
        .conflict,
        "too-many-destinations",
        "The cluster expects \(maxDestinations) destinations already. Remove one with galactl backup unfollow."
    )
}
