import KVService
import KVStore
import Synchronization  // impure: locks only

/// Holders of leases and locks. They renew late and then not at all, but go on working until they are rejected.
extension NamespaceClients {
    func hold(as index: Int) async throws {
        let key = Array("e/\(index)".utf8)
        while connection.isFaultPhase {
            let ttl = Int64(connection.pick([1, 1, 2]))
            let lease = try await grantLease(ttlSeconds: ttl)
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await self.untilEnd(of: lease) { try await self.renew(lease, ttlSeconds: ttl) } }
                group.addTask { try await self.untilEnd(of: lease) { try await self.work(with: lease, key) } }
                for try await _ in group {}
            }
        }
    }

    /// Takes and releases ``quietLock`` in quick succession. A node only guesses that a lock is free if it has recently
    /// seen its only holder leave, which seldom happens to the contended locks.
    func retakeLock(pausingUpTo milliseconds: Int) async throws {
        while connection.isFaultPhase {
            let lease = try await grantLease(ttlSeconds: 4)
            try await untilEnd(of: lease) {
                while connection.isFaultPhase {
                    try await connection.pause(upTo: milliseconds)
                    let wait = Duration.seconds(connection.draw(2))
                    guard let (token, tenure) = try await acquire(Self.quietLock, lease, wait: wait) else { continue }
                    try await write(under: Self.quietLock, token)
                    try await release(Self.quietLock, token, tenure: tenure)
                }
            }
        }
    }

    private func grantLease(ttlSeconds: Int64) async throws -> LeaseID {
        var sentAt = Duration.zero
        let lease = try await connection.persist {
            sentAt = connection.elapsed
            return try await connection.grantLease(ttlSeconds: ttlSeconds)
        }
        history.withLock { $0.leases[lease] = .init(guaranteedUntil: sentAt + .seconds(ttlSeconds)) }
        count("leases")
        return lease
    }

    private func untilEnd(of lease: LeaseID, _ body: () async throws -> Void) async throws {
        do {
            try await body()
        } catch let error as ServiceError where error.code == .leaseNotFound || error.code == .staleToken {
            // A holder loses a lock that it has not released only together with its lease.
            try await noteEnd(of: lease, isRemoved: error.code == .staleToken)
            count(error.code == .staleToken ? "tokens of ended leases refused" : "ended leases refused")
        }
    }

    /// - Parameter isRemoved: Whether its keys and locks must be gone too.
    private func noteEnd(of lease: LeaseID, isRemoved: Bool) async throws {
        let now = connection.elapsed
        let timestamp = try await newTimestamp()
        history.withLock { history in
            history.leases[lease]?.noteClosed(by: timestamp, seenAt: now)
            if isRemoved { history.leases[lease]?.noteEnded(by: timestamp, seenAt: now) }
        }
    }

    private func newTimestamp() async throws -> Timestamp { try await observe(KeySelection(key: Self.locks[0])).at }

    private func renew(_ lease: LeaseID, ttlSeconds: Int64) async throws {
        for _ in 0..<connection.draw(5) where connection.isFaultPhase {
            // Some renewals race with the expiry.
            let percent = connection.percent(30) ? 95 + connection.draw(70) : 10 + connection.draw(60)
            try await connection.sleep(.seconds(ttlSeconds) * percent / 100)
            try await connection.persist {
                let sentAt = connection.elapsed
                let sentAfter = latest
                try await connection.renewLease(lease)
                history.withLock { history in
                    history.leases[lease]?.guaranteedUntil = sentAt + .seconds(ttlSeconds)
                    history.leases[lease]?.noteOpen(at: sentAfter)
                }
            }
            count("renewals")
        }
        guard connection.percent(25) else { return }
        history.withLock { $0.leases[lease]?.revokedAt = connection.elapsed }
        do {
            try await connection.persist { try await connection.revokeLease(lease) }
            count("revocations")
        } catch let error as ServiceError where error.code == .leaseNotFound {
            count("ended leases refused")
        }
        try await noteEnd(of: lease, isRemoved: true)
    }

    private func work(with lease: LeaseID, _ key: [UInt8]) async throws {
        var keys = [key]
        while connection.isFaultPhase {
            var request = TransactionRequest(timeout: .seconds(2))
            request.writes = (keys + [connection.pick(Self.shared)]).map { put($0, .lease(lease)) }
            if try await commitUnlessConflicting(request) { keys = [] }
            if connection.percent(70) { try await useLock(connection.pick(Self.locks), lease) }
            try await connection.pause(upTo: 600)
        }
    }

    private func useLock(_ name: [UInt8], _ lease: LeaseID) async throws {
        guard let (token, tenure) = try await acquire(name, lease, wait: .seconds(connection.draw(3))) else {
            return count("locks refused")
        }
        count("locks")
        for _ in 0..<connection.pick([1, 1, 1, 2, 20]) where connection.isFaultPhase {
            try await write(under: name, token)
            try await connection.pause(upTo: 250)
        }
        if connection.percent(20), try await acquire(name, lease, wait: .zero)?.token != token {
            fail("the repeated request of the token \(token)'s holder got another response")
        }
        // This write races with the release.
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [self] in
                try await connection.pause(upTo: 10)
                try await release(name, token, tenure: tenure)
            }
            do {
                try await connection.pause(upTo: 20)
                if connection.percent(50) { try await write(under: name, token) }
            } catch let error as ServiceError where error.code == .staleToken {
                count("released tokens refused")
            }
            try await group.waitForAll()
        }
    }

    private func write(under name: [UInt8], _ token: Timestamp) async throws {
        var request = TransactionRequest(timeout: .seconds(2))
        request.lockChecks = [(name, token)]
        request.writes = [put(name)]
        if try await commitUnlessConflicting(request) { count("fenced writes") }
    }

    private func release(_ name: [UInt8], _ token: Timestamp, tenure: Int) async throws {
        try await connection.persist { try await connection.unlock(name, token: token) }
        let timestamp = try await newTimestamp()
        history.withLock { $0.tenures[tenure].releasedBy = timestamp }
    }

    /// Returns the token and the index of its tenure, or nil if another lease holds the lock.
    private func acquire(
        _ name: [UInt8],
        _ lease: LeaseID,
        wait: Duration
    ) async throws -> (token: Timestamp, tenure: Int)? {
        var sentAfter = Timestamp.zero
        let token: Timestamp
        do {
            token = try await connection.persist {
                sentAfter = latest
                return try await connection.lock(name, lease: lease, wait: wait)
            }
        } catch let error as ServiceError where error.code == .lockHeld {
            return nil
        }
        let grantedBy = try await newTimestamp()
        return history.withLock { history in
            history.leases[lease]?.noteOpen(at: sentAfter)
            history.tenures.append(
                .init(lock: name, token: token, lease: lease, grantedBy: grantedBy, heldAt: sentAfter)
            )
            return (token, history.tenures.count - 1)
        }
    }

    private func commitUnlessConflicting(_ request: TransactionRequest) async throws -> Bool {
        do {
            try await commit(request)
            return true
        } catch let error as ServiceError where error.code == .conflict {
            return false
        }
    }
}
