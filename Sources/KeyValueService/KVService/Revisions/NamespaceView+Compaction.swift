package import KVStore

/// The compaction floor of a namespace with key metadata. It is never above the namespace's revision.
///
/// The store does not know the floor, and keeps the history for its whole retention, because backups rely on that.
///
/// A continuous backup resumes, and `backup create --at` reads, anywhere within the retention and without a pin.
/// Kubernetes compacts every five minutes, so collecting below the floor would shorten that time for the whole cluster.
/// Only a limited amount of the history below the floor is exempt from the quota, so the quota still bounds the disk.
extension NamespaceView {
    /// Gives up the history before a revision, and returns the present revision.
    ///
    /// - Throws: ``CompactedError`` unless this raises the floor, or ``FutureRevisionError``.
    package func compact(to revision: Timestamp) async throws -> Timestamp {
        precondition(namespace.hasKeyMetadata, "only a namespace with metadata has revisions")
        guard scope.prefix.isEmpty else {
            throw ServiceError(.outsidePrefix, "Compaction affects all keys. Use an API key without a prefix.")
        }
        return try await keys.admitted {
            try await prepareHistory()
            let current = try await present().revision
            guard revision <= current else { throw FutureRevisionError() }
            _ = try await database.transact { transaction in
                var record = try await HistoryRecord(layout, in: transaction) ?? .initial
                guard revision > record.floor else { throw CompactedError(floor: record.floor) }
                record.floor = revision
                transaction.put(record.encoded, at: layout.key(.history))
                transaction.allowDiskReserve()
            }
            // This also has the namespace measured again, which frees the quota.
            runtime.countWritten(rows: 1, bytes: 0)
            return current
        }
    }

    /// Returns a revision from which a watch can begin again, after the history at its cursor has expired.
    package func compactRevision(after cursor: Timestamp) async throws -> Timestamp {
        let present = try await present()
        let floor = try await floor(in: present.snapshot)
        guard floor > max(cursor, namespace.epoch), try await commits(around: floor, present) != nil else {
            return present.revision
        }
        return floor
    }

    /// Returns the time to use in place of a past revision. As in etcd, revision 1 is the empty beginning. Any other from
    /// before the namespace belongs to another store, whose client must not conclude that its keys are gone.
    func uncompacted(_ revision: Timestamp, _ present: Present) async throws -> Timestamp {
        do { try checkHistory(at: revision) } catch { throw CompactedError(floor: present.revision) }
        let floor = try await floor(in: present.snapshot)
        let createdAt = namespace.id.createdAt
        guard revision >= floor, revision >= createdAt || revision == Timestamp(1) else {
            throw CompactedError(floor: floor >= createdAt ? floor : present.revision)
        }
        return max(revision, createdAt)
    }

    /// Whether one of Gala's own cursors or timestamps is below the floor.
    func isCompacted(_ timestamp: Timestamp) async throws -> Bool {
        guard namespace.hasKeyMetadata else { return false }
        return try await timestamp < floor(in: database.snapshot())
    }

    func floor(in snapshot: Snapshot) async throws -> Timestamp {
        try await HistoryRecord(layout, in: snapshot)?.floor ?? .zero
    }
}
