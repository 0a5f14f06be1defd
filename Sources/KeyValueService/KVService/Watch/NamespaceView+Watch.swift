package import KVStore

/// An open watch. It counts towards the namespace's waiters for as long as it exists.
///
/// It delivers every committed write to its keys once, in commit order, and never splits a transaction. It holds no
/// queue: a caller that falls behind reads from the store's history, until that is gone too.
package struct Watch: Sendable {
    private let view: NamespaceView
    private let range: KeyRange
    private let permit: Permit
    package private(set) var cursor: WatchCursor
    fileprivate var member: WatchGroup.Member?
    /// Earlier commits are skipped.
    fileprivate var start = Timestamp.zero
    /// The keys that were written at ``start``, and a snapshot that has their values. The store's history may no longer
    /// reach that commit.
    fileprivate var firstCommit: (keys: [[UInt8]], snapshot: Snapshot)?
    /// The current quiet period, as it was known at the watch's creation or last event. It lasts up to the cursor.
    /// Nil for Gala's own watches, whose clients are given newer cursors.
    fileprivate var quiet: QuietPeriod?

    fileprivate init(_ view: NamespaceView, _ range: KeyRange, _ permit: Permit, after timestamp: Timestamp) {
        self.view = view
        self.range = range
        self.permit = permit
        cursor = view.cursor(at: timestamp)
    }

    /// Begins at a past revision, and skips the time after it in which the range is known to have had no write.
    fileprivate mutating func rewind(to revision: Timestamp, _ present: Present) async throws {
        start = revision
        cursor = view.cursor(at: Timestamp(revision.rawValue - 1))
        let period = try await view.quietPeriod(of: range, from: revision, present)
        quiet = QuietPeriod(first: revision, through: period?.through ?? revision)
        guard let period else { return }
        if period.keys.isEmpty {
            cursor = view.cursor(at: period.through)
        } else {
            firstCommit = (period.keys, try await view.database.snapshot(at: period.through))
        }
    }

    /// Returns the next writes, or none and a newer cursor if the wait ends or the task is cancelled.
    ///
    /// - Throws: `cursorExpired` if the history is gone. After an error of the store, the watch can continue.
    package mutating func next(wait: Duration) async throws -> WatchPage {
        try await next(wait: wait, content: view.scope.plain)
    }

    /// Like ``next(wait:)``, but leaves values in their envelopes, for ``KeyRecord``.
    package mutating func nextEnvelopes(wait: Duration) async throws -> WatchPage {
        try await next(wait: wait) { $0 }
    }

    private mutating func next(wait: Duration, content: (StoredEntry) -> StoredEntry) async throws -> WatchPage {
        // The caller has sent the previous page.
        member?.advance(to: cursor.timestamp)
        var changes: Changes
        do {
            changes = try await read(wait: wait)
        } catch {
            throw Self.explained(error)
        }
        if changes.entries.contains(where: { $0.entry == nil }) { try await view.confirmExists() }
        if let member { changes = await member.admit(changes) }
        // A recovery during the wait may have lost writes that were delivered before.
        try view.runtime.checkCurrent(epoch: view.namespace.epoch)
        var commits: [WatchPage.Commit] = []
        for change in changes.entries where change.timestamp >= start {
            guard let key = view.scope.known(change.key) else { continue }
            if commits.last?.timestamp != change.timestamp {
                commits.append(WatchPage.Commit(timestamp: change.timestamp, events: []))
            }
            let event = Changes.Change(key: key, timestamp: change.timestamp, entry: change.entry.map(content))
            commits[commits.count - 1].events.append(event)
        }
        cursor = view.cursor(at: changes.next)
        noteQuietPeriod(after: changes)
        return WatchPage(commits: commits, next: cursor)
    }

    private mutating func noteQuietPeriod(after changes: Changes) {
        guard var period = quiet else { return }
        if let write = changes.entries.last?.timestamp, write > period.first {
            quiet = QuietPeriod(first: write, through: write)
        } else if changes.next > period.through.advanced(by: view.runtime.shared.quietInterval) {
            period.through = changes.next
            view.runtime.quietRanges.note(period, of: range)
        }
    }

    private func read(wait: Duration) async throws(TransactionError) -> Changes {
        guard let (keys, snapshot) = firstCommit, cursor.timestamp < start else {
            return try await view.runtime.hub.changes(in: range, after: cursor.timestamp, wait: wait, for: member)
        }
        let share = await view.shares.reserveRead(values: keys.count)
        defer { withExtendedLifetime(share) {} }
        let events = zip(keys, try await snapshot.get(keys)).map {
            Changes.Change(key: $0, timestamp: start, entry: $1)
        }
        return Changes(entries: events, next: snapshot.timestamp, isComplete: false)
    }

    /// Lets its ``WatchGroup`` report progress without this watch. The client must have been told of its end.
    package func leaveGroup() { member?.leave() }

    private static func explained(_ error: TransactionError) -> any Error {
        switch error {
        case .snapshotTooOld:
            ServiceError(.cursorExpired, "Its history is gone. List the keys again, and watch from there.")
        case .invalid: ServiceError.invalid("cursor", "must be a cursor that this namespace has returned")
        default: error
        }
    }

    /// Returns the cursor from which a watch continues after a commit.
    package func cursor(after commit: WatchPage.Commit) -> WatchCursor { view.cursor(at: commit.timestamp) }
}

extension NamespaceView {
    /// Returns the cursor that follows a snapshot of this namespace.
    package func cursor(at timestamp: Timestamp) -> WatchCursor { WatchCursor(namespace, at: timestamp) }

    /// - Parameter cursor: Nil to begin now.
    package func watch(_ selection: KeySelection, after cursor: WatchCursor?) async throws -> Watch {
        let range = try scope.stored(selection)
        if let cursor, cursor.namespace != namespace.id || cursor.epoch != namespace.epoch {
            throw ServiceError.otherEpoch
        }
        let permit = try await runtime.admitWaiter(isQueueing: isQueueing)
        if let cursor, try await isCompacted(cursor.timestamp) {
            throw ServiceError(.cursorExpired, "Its history was compacted. List the keys again, and watch from there.")
        }
        if let cursor { return Watch(self, range, permit, after: cursor.timestamp) }
        return Watch(self, range, permit, after: try await database.snapshot().timestamp)
    }

    /// Watches a namespace with key metadata from a revision on.
    ///
    /// - Parameters:
    ///   - revision: The first one to report; nil for the first after `present`.
    ///   - group: It takes each further call for a page to mean that the previous page was sent.
    /// - Throws: ``CompactedError``.
    package func watch(
        _ selection: KeySelection,
        from revision: Timestamp?,
        _ present: Present,
        in group: WatchGroup?
    ) async throws -> Watch {
        let range = try scope.stored(selection)
        let permit = try await runtime.admitWaiter(isQueueing: isQueueing)
        var watch = Watch(self, range, permit, after: present.snapshot.timestamp)
        watch.start = revision ?? .zero
        watch.quiet = QuietPeriod(first: present.revision, through: present.snapshot.timestamp)
        if let revision, revision <= present.revision {
            try await watch.rewind(to: uncompacted(revision, present), present)
        }
        watch.member = try await group?.join(after: watch.cursor.timestamp, at: present.revision)
        return watch
    }
}

extension ServiceError {
    static let otherEpoch = ServiceError(
        .cursorExpired,
        "It is from before a restore or recovery, or from another namespace. List the keys again, and watch from there."
    )
}
