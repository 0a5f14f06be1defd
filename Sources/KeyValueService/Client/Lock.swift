import FoundationEssentials
import Synchronization

/// A lock that this process holds.
public struct Lock: Sendable {
    public let name: String
    /// The fencing token, which is greater than that of every earlier holder. Pass it to
    /// ``Transaction/check(lock:token:)``, or to any system that refuses tokens below the greatest that it has seen.
    public let token: Timestamp
    public let lease: Lease
}

/// The present holder of a lock.
public struct LockHolder: Hashable, Sendable {
    public let token: Timestamp
    public let value: ByteString
}

private struct LockResponse: Decodable {
    let token: Timestamp
    let value: Data?
}

extension KeyValueClient {
    /// Waits for a lock in order of arrival, runs `body`, and releases the lock.
    ///
    /// The lock has a lease of its own, and `body` is cancelled as in ``withLease(ttlSeconds:_:)``. A waiter keeps its
    /// position in the queue across failovers. If it loses its lease, it queues again.
    ///
    /// - Parameters:
    ///   - value: Returned to other clients by ``holder(ofLock:)``, such as a leader's address.
    ///   - timeout: How long to wait, rounded up to seconds. Nil for no limit.
    /// - Throws: ``ClientError/Code/lockHeld`` after the timeout; ``ClientError/Code/leaseLost`` if the lock was lost
    ///   while `body` ran.
    public func withLock<Value: Sendable>(
        _ name: String,
        value: ByteString = "",
        ttlSeconds: Int = 15,
        timeout: Duration? = nil,
        _ body: @escaping @Sendable (Lock) async throws -> Value
    ) async throws -> Value {
        let path = try Self.path("locks", ByteString(name))
        let deadline = timeout.map { ContinuousClock.now + $0 }
        let hasBegun = Atomic(false)
        var hasQueued = false
        while true {
            do {
                return try await withLease(ttlSeconds: ttlSeconds) { lease in
                    let token = try await acquire(path, lease, value, until: deadline)
                    guard lease.isValid else { throw lease.loss }
                    hasBegun.store(true, ordering: .sequentiallyConsistent)
                    return try await run(body, under: Lock(name: name, token: token, lease: lease))
                }
            } catch let error as ClientError where !hasBegun.load(ordering: .sequentiallyConsistent) {
                let wasLost = [.leaseLost, .leaseNotFound, .cursorExpired].contains(error.code)
                guard wasLost || (hasQueued && error.isTransient) else { throw error }
                if let deadline, ContinuousClock.now >= deadline { throw ClientError(.unavailable, "\(error)") }
                hasQueued = true
            }
        }
    }

    /// Returns the holder of a lock, or nil if it is free.
    public func holder(ofLock name: String) async throws -> LockHolder? {
        let lock: LockResponse? = try await find(Self.path("locks", ByteString(name)))?.decoded()
        return lock.map { LockHolder(token: $0.token, value: ByteString($0.value ?? Data())) }
    }

    private func acquire(
        _ path: String,
        _ lease: Lease,
        _ value: ByteString,
        until deadline: ContinuousClock.Instant?
    ) async throws -> Timestamp {
        while true {
            let remaining = deadline.map { ($0 - .now) / .seconds(1) } ?? .infinity
            let wait = Int(max(0, min(remaining, Double(transport.options.heartbeatSeconds))).rounded(.up))
            let body: JSONObject = [
                "lease": lease.id, "value": value.base64, "waitSeconds": wait, "stayQueued": wait > 0,
            ]
            var request = Transport.Request("POST", path, body: try body.encoded())
            request.timeout = .seconds(wait) + transport.options.requestTimeout
            request.retryTimeout = .seconds(wait)
            do {
                return try await transport.send(request).decoded(LockResponse.self).token
            } catch let error as ClientError where error.code == .lockHeld || error.isTransient {
                if let deadline, ContinuousClock.now >= deadline { throw error }
            }
        }
    }

    /// An operator can release a lock without ending its lease, which renewals would not notice.
    private func run<Value: Sendable>(
        _ body: @escaping @Sendable (Lock) async throws -> Value,
        under lock: Lock
    ) async throws -> Value {
        try Task.checkCancellation()
        let work = Task { try await body(lock) }
        let monitor = Task {
            repeat { try await Task.sleep(for: lock.lease.renewalInterval) } while await mayStillHold(lock)
            try Task.checkCancellation()
            lock.lease.giveUp("The lock was released by another client.")
            work.cancel()
        }
        defer { monitor.cancel() }
        return try await work.forwardingCancellation().get()
    }

    /// Checks the token, which any API key that can take the lock may do. Without an id, the check stores nothing.
    private func mayStillHold(_ lock: Lock) async -> Bool {
        let check: JSONObject = ["lock": lock.name, "token": lock.token]
        do {
            let body = try (["checks": [check]] as JSONObject).encoded()
            _ = try await transport.send(Transport.Request("POST", "/transactions", body: body))
            return true
        } catch {
            return (error as? ClientError)?.code != .staleToken
        }
    }
}
