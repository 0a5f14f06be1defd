import KVStore

/// A request's position in the queue of a lock at a timestamp.
struct LockPosition {
    let request: LockRequest
    /// Nil if the request holds the lock.
    let predecessor: LockRequest?
    var timestamp: Timestamp
}

/// The assumptions under which one commit grants a free lock. The commit validates them.
struct LockVacancy {
    /// An older guess is more often wrong, and costs the replicas more to validate.
    static let maxAge = Duration.seconds(2)

    /// All slots but the first were empty at this timestamp.
    let since: Timestamp
    /// Whether the lease has an attachment to the lock, from an earlier request.
    let isAttached: Bool
}

/// Joins the queue of a lock for one lease, and follows its position.
///
/// A free lock is always taken in the first slot, so the others change only under contention. A node that has once seen
/// them empty can therefore take the lock without a read, even if other nodes have granted it in between.
struct LockContender {
    private struct Queue {
        let requests: [LockRequest]
        let lease: Lease
        /// The version of the lease's attachment to the lock.
        let attachment: Timestamp?
        let timestamp: Timestamp

        var position: LockPosition? {
            guard let index = requests.firstIndex(where: { $0.lease == lease.id }) else { return nil }
            return LockPosition(request: requests[index], predecessor: requests[..<index].last, timestamp: timestamp)
        }
    }

    /// How often a waiter checks that it is still queued and authorized.
    private static let checkInterval = Duration.seconds(2)

    let view: NamespaceView
    let name: [UInt8]
    let id: LeaseID
    let value: [UInt8]

    private var database: Database { view.database }
    private var cache: LockCache { view.runtime.locks }
    private var slots: KeyRange { view.layout.queue(ofLock: name) }
    private var leaseKey: [UInt8] { view.layout.key(.leases, id) }
    private var attachmentKey: [UInt8] { view.layout.attachment(of: slots.lower, to: id) }
    private var content: [UInt8] { id.rawValue.bytes + value }

    private func row(slot: UInt64) -> [UInt8] { slots.lower + slot.bytes }

    // MARK: Joining

    /// Adds a request to the queue, unless the lease has one.
    ///
    /// - Parameter willQueue: Called before a request is written behind others. It may throw.
    func join(willQueue: () async throws -> Void) async throws -> LockPosition {
        if let position = try await keptPosition() { return position }
        return try await view.pruningFullLeases {
            while true {
                do {
                    return try await attemptToJoin(willQueue)
                } catch TransactionError.refused(_, let key) where slots.contains(key) || key == attachmentKey {
                    // Another request has taken the slot, a copy of this one has come first, or a guess was wrong.
                } catch TransactionError.refused(_, let key) where key == leaseKey {
                    view.runtime.leases.remove(id)
                    throw ServiceError.leaseNotFound
                }
            }
        }
    }

    private func attemptToJoin(_ willQueue: () async throws -> Void) async throws -> LockPosition {
        let attempt = try await database.transact { try await takeIfFree(in: $0) }
        guard let queue = attempt.value else {
            return LockPosition(
                request: noteTaken(at: attempt.timestamp),
                predecessor: nil,
                timestamp: attempt.timestamp
            )
        }
        if let position = queue.position { return position }
        try await willQueue()
        let joined = try await database.transact { try enqueue(behind: queue, in: $0) }
        do {
            return try await position(at: joined.timestamp)
        } catch is TransactionError {
            throw TransactionError.unknown
        }
    }

    /// Takes a lock that this node expects to be free; see ``NamespaceView/beginGuess(trace:_:reply:)``.
    func beginTaking(trace: String, reply: @escaping NamespaceView.GuessReply<LockRequest>) -> Permit? {
        guard let (vacancy, lease) = try? guessVacancy() else { return nil }
        return view.beginGuess(trace: trace) { transaction in
            try take(vacancy, for: lease, in: transaction)
        } reply: { result in
            reply(result.map { $0.map(noteTaken) })
        }
    }

    private func guessVacancy() throws -> (LockVacancy, Lease)? {
        guard let vacancy = cache.takeVacancy(of: name, for: id, view.runtime.leases),
            vacancy.since > database.estimatedNow.retreated(by: LockVacancy.maxAge),
            let lease = try view.cachedLease(id), !view.lacksSpace
        else { return nil }
        return (vacancy, lease)
    }

    /// Returns the request that has taken the free lock in a commit.
    private func noteTaken(at timestamp: Timestamp) -> LockRequest {
        let entry = StoredEntry(.bytes(content), version: timestamp)
        let request = LockRequest(EntryPage.Entry(key: row(slot: 0), entry: entry))
        cache.noteHolder(request, isAlone: true)
        return request
    }

    /// Returns nil if the transaction takes the lock, and otherwise the queue.
    private func takeIfFree(in transaction: Transaction) async throws -> Queue? {
        if let (vacancy, lease) = try guessVacancy() {
            try take(vacancy, for: lease, in: transaction)
            return nil
        }
        let queue = try await read(at: nil)
        guard queue.requests.isEmpty else { return queue }
        try take(
            LockVacancy(since: queue.timestamp, isAttached: queue.attachment != nil),
            for: queue.lease,
            in: transaction
        )
        return nil
    }

    private func take(_ vacancy: LockVacancy, for lease: Lease, in transaction: Transaction) throws {
        transaction.require(KeyRange(row(slot: 1), slots.upper), unchangedSince: vacancy.since)
        try write(slot: 0, for: lease, ifAttachment: vacancy.isAttached ? .exists : .isAbsent, in: transaction)
    }

    private func enqueue(behind queue: Queue, in transaction: Transaction) throws {
        guard queue.requests.count < ServiceLimits.lockWaiters else {
            throw ServiceError(.limitExceeded, "A lock has at most \(ServiceLimits.lockWaiters) waiters.")
        }
        // Requests that arrive together seldom choose the same slot.
        let taken = Set(queue.requests.map { UInt64(bytes: $0.row.suffix(8)) })
        let hash = ((id.rawValue ^ queue.timestamp.rawValue) &* 0x9E37_79B9_7F4A_7C15) >> 32
        var slot = hash % UInt64(2 * taken.count + 8)
        while taken.contains(slot) { slot += 1 }
        // The attachment's version shows whether a copy of the request has joined in another slot.
        let condition: TransactionDraft.Condition = queue.attachment.map { .hasVersion($0) } ?? .isAbsent
        try write(slot: slot, for: queue.lease, ifAttachment: condition, in: transaction)
    }

    private func write(
        slot: UInt64,
        for lease: Lease,
        ifAttachment condition: TransactionDraft.Condition,
        in transaction: Transaction
    ) throws {
        try view.checkSpace()
        transaction.check(leaseKey, .exists)
        transaction.check(attachmentKey, condition)
        try transaction.insert(content, at: row(slot: slot))
        try view.attach(slots.lower, suffix: slot.bytes, to: lease, isNew: condition == .isAbsent, in: transaction)
        view.runtime.countWritten(rows: 3, bytes: 2 * name.count + value.count)
    }

    // MARK: Waiting

    /// Returns the position after the predecessor has left, or after at most two seconds.
    func wait(
        at position: LockPosition,
        behind predecessor: LockRequest,
        until deadline: MonotonicTime
    ) async throws -> LockPosition {
        let wait = max(.milliseconds(1), min(deadline - database.now, Self.checkInterval))
        let followed = KeyRange(predecessor.row, predecessor.row + [0])
        let changes = try await view.runtime.hub.changes(in: followed, after: position.timestamp, wait: wait)
        guard changes.entries.isEmpty else { return try await self.position(at: changes.next) }
        guard try await database.latest(of: position.request.row)?.version == position.request.token else {
            return try await self.position(at: nil)
        }
        return LockPosition(request: position.request, predecessor: predecessor, timestamp: changes.next)
    }

    /// Reads the queue.
    ///
    /// - Parameter timestamp: A time since the call for the lock began, or nil for the present.
    /// - Throws: `lockHeld` if the request was released. It must not join again: its caller would not expect the lock.
    func position(at timestamp: Timestamp?) async throws -> LockPosition {
        guard let position = try await read(at: timestamp).position else { throw ServiceError.lockHeld }
        return position
    }

    /// Returns the position of a repeated request, if this node knows it and it has not changed.
    private func keptPosition() async throws -> LockPosition? {
        guard var position = cache.takePosition(of: id, for: name), let predecessor = position.predecessor else {
            return nil
        }
        let snapshot = try await database.snapshot()
        let found = try await snapshot.get([leaseKey, position.request.row, predecessor.row])
        _ = try view.lease(id, stored: found[0])
        guard found[1]?.version == position.request.token, found[2]?.version == predecessor.token else { return nil }
        position.timestamp = snapshot.timestamp
        return position
    }

    /// Reads the queue, the lease and its attachment in one round trip.
    ///
    /// - Throws: `leaseNotFound` unless the lease is open. The rows of a closed lease may still be in the queue.
    private func read(at timestamp: Timestamp?) async throws -> Queue {
        let snapshot = try await database.snapshot(at: timestamp)
        let ranges = [slots] + [leaseKey, attachmentKey].map { KeyRange($0, $0 + [0]) }
        var rows: [[EntryPage.Entry]] = []
        for (range, page) in zip(ranges, try await snapshot.scan(ranges, limit: ServiceLimits.lockWaiters)) {
            var entries = page.entries
            if let next = page.next { entries += try await snapshot.entries(in: KeyRange(next, range.upper)) }
            rows.append(entries)
        }
        return Queue(
            requests: LockRequest.inOrderOfArrival(rows[0]),
            lease: try view.lease(id, stored: rows[1].first?.entry),
            attachment: rows[2].first?.entry.version,
            timestamp: snapshot.timestamp
        )
    }
}
