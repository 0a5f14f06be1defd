package import KVStore

/// A linearizable snapshot of a namespace, and its revision.
package struct Present: Sendable {
    package let snapshot: Snapshot
    package let revision: Timestamp
}

/// A revision that is below the compaction floor, or from before a restore or recovery.
package struct CompactedError: Error, Hashable {
    /// A revision from which the caller can continue.
    package let floor: Timestamp
}

/// A revision that the namespace has not reached.
package struct FutureRevisionError: Error, Hashable {}

/// The revisions of a namespace with key metadata.
///
/// A snapshot's revision is its last commit to a key or lock, or the start of the history if that is later. The namespace
/// is the same at every time from there to the next commit, so the revision is readable while any of those times is.
///
///     commit R ─────────── safe point ─────────── next commit
///                                                ▲ a read at R takes place here
///
/// etcd's clients expect a revision that only writes advance. A counter that each write increments would provide that,
/// but all writes would then pass through one partition. A read instead asks the namespace's partitions for its last
/// commit. It waits for the earlier writes to any of them, and so for the expiry of a transaction that has lost its
/// coordinator. Reads of Gala's own API report no revision, and wait only for their keys.
extension NamespaceView {
    package func present() async throws -> Present { try await runtime.revisions.present(of: self) }

    /// Returns the revision of a snapshot. It is never less than that of an earlier one.
    package func revision(at timestamp: Timestamp) async throws -> Timestamp {
        guard let since = try await historyStart(at: timestamp) else { return timestamp }
        let commits = try await database.commits(in: layout.watched, around: timestamp, upTo: timestamp)
        guard timestamp >= commits.safePoint else { throw TransactionError.snapshotTooOld }
        return max(commits.last, since, min(namespace.epoch, timestamp))
    }

    /// Returns a snapshot with the keys of a revision. Its timestamp may be later.
    package func snapshot(atRevision revision: Timestamp, _ present: Present) async throws -> Snapshot {
        guard revision <= present.snapshot.timestamp else { throw FutureRevisionError() }
        if revision >= present.revision { return present.snapshot }
        let past = try await uncompacted(revision, present)
        return try await database.snapshot(at: commits(around: past, present)?.unchangedThrough ?? past)
    }

    /// Returns nil if there is no index by time yet, or if the state at `past` is no longer retained.
    func commits(around past: Timestamp, _ present: Present, listsKeys: Bool = false) async throws -> CommitBounds? {
        let now = present.snapshot.timestamp
        guard try await historyStart(at: now) != nil else { return nil }
        let commits = try await database.commits(in: layout.watched, around: past, upTo: now, listsKeys: listsKeys)
        return commits.unchangedThrough >= commits.safePoint ? commits : nil
    }

    /// Returns nil if the snapshot at `timestamp` has no ``HistoryRecord``.
    private func historyStart(at timestamp: Timestamp) async throws -> Timestamp? {
        if let since = runtime.revisions.since { return since <= timestamp ? since : nil }
        guard let record = try await HistoryRecord(layout, in: database.snapshot(at: timestamp)) else { return nil }
        runtime.revisions.since = record.since
        return record.since
    }
}
