package import KVStore

/// A lease's request for a lock.
package struct LockRequest: Hashable, Sendable {
    package let name: [UInt8]
    package let lease: LeaseID
    package let value: [UInt8]
    /// The commit of the request. Once it holds the lock, this is the fencing token.
    package let token: Timestamp

    let row: [UInt8]

    init(_ item: EntryPage.Entry) {
        let content = VersionedValue(item.entry).bytes
        name = Array(item.key.dropFirst(NamespaceKeys.headerBytes).dropLast(9))
        lease = LeaseID(rawValue: UInt64(bytes: content.prefix(8)))
        value = Array(content.dropFirst(8))
        token = item.entry.version
        row = item.key
    }

    /// Deletes the request's row, and refuses the transaction if it is gone. The attachment stays, until the lease asks
    /// for the lock again or is pruned.
    fileprivate func delete(in transaction: Transaction) {
        transaction.check(row, .hasVersion(token))
        transaction.delete(row)
        transaction.allowExpiryReserve()
    }

    static func inOrderOfArrival(_ rows: [EntryPage.Entry]) -> [LockRequest] {
        rows.map(LockRequest.init).sorted { $0.token < $1.token }
    }
}

package struct LockState: Hashable, Sendable {
    package let holder: LockRequest
    package let waiters: Int
}

/// A lock is a queue of rows that are attached to their leases, and the row with the oldest version holds it. Nothing is
/// written to hand it over, and later rows have later versions, so a holder stays the first until its own row is deleted.
/// Tokens therefore increase with each grant.
///
/// A request takes any free one of a few slots. With a key for each request, every scan of a busy lock would have to skip
/// an hour of deleted rows.
extension NamespaceView {
    /// Waits for a lock, in order of arrival. A repeated request of a lease keeps its place, its value and its token.
    ///
    /// - Parameters:
    ///   - staysQueued: Whether the request keeps its place when the wait ends, for a caller that will repeat it.
    ///   - isRevoked: Called at least every two seconds of the wait. If true, the request leaves the queue.
    /// - Throws: `lockHeld` if the wait ends first. After an error of the store, the request may still be in the queue:
    ///   repeat the call, release the lock by its lease, or revoke the lease.
    package func lock(
        _ name: [UInt8],
        lease id: LeaseID,
        value: [UInt8],
        wait: Duration,
        staysQueued: Bool = false,
        isRevoked: () async -> Bool = { false }
    ) async throws -> LockRequest {
        let contender = try contender(for: name, lease: id, value: value)
        let deadline = database.now + wait
        var permit: Permit?
        defer { withExtendedLifetime(permit) {} }
        var position = try await keys.admitted {
            try await contender.join {
                guard wait > .zero || staysQueued else { throw ServiceError.lockHeld }
                // Before the request is written, so that a refusal changes nothing.
                if wait > .zero, permit == nil { permit = try await runtime.admitWaiter() }
            }
        }
        do {
            while let predecessor = position.predecessor {
                try runtime.checkCurrent(epoch: namespace.epoch, or: .leaseNotFound)
                let mustLeave = await isRevoked()
                if !mustLeave, database.now < deadline, !Task.isCancelled {
                    if permit == nil { permit = try await runtime.admitWaiter() }
                    position = try await contender.wait(at: position, behind: predecessor, until: deadline)
                } else if staysQueued, !mustLeave {
                    runtime.locks.keep(position)
                    throw ServiceError.lockHeld
                } else {
                    if try await withdraw(position.request, behind: predecessor) { throw ServiceError.lockHeld }
                    position = try await contender.position(at: nil)
                }
            }
        } catch is TransactionError {
            throw TransactionError.unknown
        }
        return try grant(position.request)
    }

    /// Takes a lock without a task, if this node expects it to be free. See ``beginGuess(trace:_:reply:)``.
    package func beginLock(
        _ name: [UInt8],
        lease id: LeaseID,
        value: [UInt8],
        trace: String,
        reply: @escaping GuessReply<LockRequest>
    ) -> Permit? {
        try? contender(for: name, lease: id, value: value).beginTaking(trace: trace) { [self] result in
            // If the epoch has ended, the repeated request reports that.
            reply(result.map { request in request.flatMap { try? grant($0) } })
        }
    }

    private func contender(for name: [UInt8], lease id: LeaseID, value: [UInt8]) throws -> LockContender {
        try scope.check(lockName: name)
        guard value.count <= ServiceLimits.lockValueBytes else {
            throw ServiceError.invalid("value", "must be at most \(ServiceLimits.lockValueBytes) bytes")
        }
        try checkNotWaiting()
        return LockContender(view: self, name: name, id: id, value: value)
    }

    private func grant(_ request: LockRequest) throws -> LockRequest {
        try runtime.checkCurrent(epoch: namespace.epoch, or: .leaseNotFound)
        runtime.locks.noteHolder(request)
        runtime.count { $0.lockGrants += 1 }
        return request
    }

    /// Returns the holder of a lock, or nil if it is free.
    package func lockState(_ name: [UInt8]) async throws -> LockState? {
        try scope.check(lockName: name)
        let queue = try await keys.admitted { try await self.queue(of: name, in: database.snapshot()) }
        return queue.first.map { LockState(holder: $0, waiters: queue.count - 1) }
    }

    /// Returns a page of the held locks, by name, and the last name that it covers if there are more.
    package func locks(after last: [UInt8]?, limit: Int) async throws -> (locks: [LockState], next: [UInt8]?) {
        let range = layout.range(.locks, prefix: scope.prefix)
            .clamped(
                from: last.map { layout.key(.locks, $0.prefix(ServiceLimits.lockNameBytes.upperBound) + [1]) },
                upTo: nil
            )
        var locks: [LockState] = []
        try await keys.admitted {
            try await database.snapshot().scanPages(range, expecting: limit + 1) { page in
                for request in page.map(LockRequest.init) {
                    guard let known = locks.last, known.holder.name == request.name else {
                        locks.append(LockState(holder: request, waiters: 0))
                        continue
                    }
                    let holder = request.token < known.holder.token ? request : known.holder
                    locks[locks.count - 1] = LockState(holder: holder, waiters: known.waiters + 1)
                }
                return locks.count <= limit
            }
        }
        return (Array(locks.prefix(limit)), locks.count > limit ? locks[limit - 1].holder.name : nil)
    }

    /// Releases a lock if the token holds it. A repeated or delayed call never releases a later grant.
    ///
    /// - Returns: False if the token does not hold the lock.
    @discardableResult
    package func unlock(_ name: [UInt8], token: Timestamp) async throws -> Bool {
        try scope.check(lockName: name)
        if let granted = runtime.locks.holder(of: name, token: token) {
            return try await keys.admitted { try await delete(granted) { _ in } }
        }
        return try await unlock(name) { queue in queue.first.flatMap { $0.token == token ? $0 : nil } }
    }

    /// Releases a lock without a task, if this node knows the token's grant. See ``beginGuess(trace:_:reply:)``.
    package func beginUnlock(
        _ name: [UInt8],
        token: Timestamp,
        trace: String,
        reply: @escaping GuessReply<Timestamp>
    ) -> Permit? {
        guard (try? scope.check(lockName: name)) != nil, let granted = runtime.locks.holder(of: name, token: token)
        else { return nil }
        return beginGuess(trace: trace) { transaction in
            granted.delete(in: transaction)
        } reply: { [runtime] result in
            if case .success(_?) = result { runtime.locks.noteRelease(of: granted) }
            reply(result)
        }
    }

    /// Releases a lease's lock, or ends its wait.
    @discardableResult
    package func unlock(_ name: [UInt8], lease: LeaseID) async throws -> Bool {
        try await unlock(name) { queue in queue.first { $0.lease == lease } }
    }

    /// Makes a transaction commit only if the token holds the lock at its commit.
    func require(_ token: Timestamp, holds name: [UInt8], _ transaction: Transaction) async throws {
        var holder = runtime.locks.holder(of: name, token: token)
        if holder == nil {
            holder = try await queue(of: name, in: database.snapshot(at: transaction.startTimestamp())).first
        }
        guard token > namespace.epoch, let holder, holder.token == token else { throw ServiceError.staleToken }
        runtime.locks.noteHolder(holder)
        try runtime.checkCurrent(epoch: namespace.epoch, or: .staleToken)
        transaction.check(holder.row, .hasVersion(token))
    }

    // MARK: The queue

    private func queue(of name: [UInt8], in snapshot: Snapshot) async throws -> [LockRequest] {
        LockRequest.inOrderOfArrival(try await snapshot.entries(in: layout.queue(ofLock: name)))
    }

    /// Leaves the queue, but only while the request is not the first: a copy of it may have been granted the lock.
    private func withdraw(_ request: LockRequest, behind other: LockRequest) async throws -> Bool {
        try await delete(request) { $0.check(other.row, .hasVersion(other.token)) }
    }

    private func unlock(_ name: [UInt8], _ choose: ([LockRequest]) -> LockRequest?) async throws -> Bool {
        try scope.check(lockName: name)
        return try await keys.admitted {
            guard let request = choose(try await queue(of: name, in: database.snapshot())) else { return false }
            return try await delete(request) { _ in }
        }
    }

    private func delete(_ request: LockRequest, _ addChecks: (Transaction) -> Void) async throws -> Bool {
        do {
            _ = try await database.transact { transaction in
                addChecks(transaction)
                request.delete(in: transaction)
            }
            runtime.locks.noteRelease(of: request)
            return true
        } catch TransactionError.refused {
            return false
        }
    }
}

extension KeyScope {
    func check(lockName name: [UInt8]) throws(ServiceError) {
        guard ServiceLimits.lockNameBytes.contains(name.count), !name.contains(0),
            String(validating: name, as: UTF8.self) != nil
        else {
            throw .invalid("lock", "must be 1 to \(ServiceLimits.lockNameBytes.upperBound) bytes of UTF-8, without NUL")
        }
        try check(name)
    }
}

extension ServiceError {
    static let lockHeld = ServiceError(.lockHeld, "Try again, or wait for it with waitSeconds.")
    static let staleToken = ServiceError(.staleToken, "The lock was released, or its lease has ended.")
}
