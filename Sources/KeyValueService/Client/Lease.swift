import Synchronization

/// A lease that is being renewed.
///
/// The service ends a lease no sooner than its TTL after a renewal was *sent*. The holder gives it up a fifth of the TTL
/// earlier, by its own monotonic clock, so that it has time to stop:
///
///     renewal sent                       lost     earliest end
///          |-------------------------------|--------|
///          0                            4/5 TTL    TTL
public final class Lease: Sendable {
    private struct State {
        var validUntil: ContinuousClock.Instant
        /// Why the lease was lost.
        var reason = "No renewal was confirmed in time."
    }

    private struct Grant: Decodable {
        let id: String
        let ttlSeconds: Int
    }

    public let id: String
    public let ttlSeconds: Int
    private let state: Mutex<State>

    /// - Parameter response: Of a grant or a renewal.
    package init(_ response: Transport.Response) throws {
        let grant: Grant = try response.decoded()
        id = grant.id
        ttlSeconds = grant.ttlSeconds
        state = Mutex(State(validUntil: response.sentAt + Self.validity(grant.ttlSeconds)))
    }

    /// False once the lease is lost; it never becomes true again. It reads the clock, so it is right after a pause of the
    /// process, when the body may not have been cancelled yet.
    public var isValid: Bool { state.withLock { ContinuousClock.now < $0.validUntil } }

    package var validUntil: ContinuousClock.Instant { state.withLock { $0.validUntil } }

    /// The time from the loss to the earliest end.
    package var margin: Duration { .seconds(ttlSeconds) - Self.validity(ttlSeconds) }

    var renewalInterval: Duration { Self.validity(ttlSeconds) / 4 }

    var loss: ClientError { ClientError(.leaseLost, state.withLock { $0.reason }) }

    fileprivate static func validity(_ ttlSeconds: Int) -> Duration { .seconds(ttlSeconds) * 4 / 5 }

    func giveUp(_ reason: String) {
        state.withLock { $0 = State(validUntil: min($0.validUntil, .now), reason: reason) }
    }

    fileprivate func note(_ error: ClientError) { state.withLock { $0.reason = "A renewal failed: \(error)" } }

    fileprivate func extend(from sentAt: ContinuousClock.Instant) {
        state.withLock {
            if ContinuousClock.now < $0.validUntil { $0 = State(validUntil: sentAt + Self.validity(ttlSeconds)) }
        }
    }
}

extension KeyValueClient {
    /// Runs `body` with a new lease, renews the lease meanwhile, and revokes it afterwards.
    ///
    /// If the lease cannot be renewed, `body` is cancelled a fifth of the TTL before the service can end it. If an
    /// operator revokes it, `body` is cancelled at the next renewal.
    ///
    /// - Throws: ``ClientError/Code/leaseLost`` if the lease was lost before `body` returned.
    public func withLease<Value: Sendable>(
        ttlSeconds: Int = 15,
        _ body: @escaping @Sendable (Lease) async throws -> Value
    ) async throws -> Value {
        guard (1...Int(Int32.max)).contains(ttlSeconds) else {
            throw ClientError(.invalidArgument, "ttlSeconds must be from 1 to the namespace's maximum")
        }
        // A repeated grant may leave a lease behind, which has no keys and expires.
        let grant = leaseRequest(
            "POST",
            "/leases",
            ttlSeconds,
            body: try (["ttlSeconds": ttlSeconds] as JSONObject).encoded()
        )
        let lease = try Lease(await transport.send(grant))
        let result: Result<Value, any Error>
        do { result = .success(try await holding(lease, body)) } catch { result = .failure(error) }

        // If this fails, the lease expires. The task lets it run when the caller is cancelled.
        var revocation = leaseRequest("DELETE", "/leases/\(lease.id)", ttlSeconds)
        revocation.retryTimeout = min(lease.validUntil - .now, transport.options.requestTimeout)
        lease.giveUp("The lease was revoked.")
        await Task { [revocation] in _ = try? await transport.send(revocation) }.value
        return try result.get()
    }

    /// Renews a lease until `body` returns, even while it winds down after the caller was cancelled.
    package func holding<Value: Sendable>(
        _ lease: Lease,
        _ body: @escaping @Sendable (Lease) async throws -> Value
    ) async throws -> Value {
        try Task.checkCancellation()
        guard lease.isValid else { throw lease.loss }
        let work = Task { try await body(lease) }
        let renewals = Task {
            try await renew(lease)
            work.cancel()
        }
        // Independent of the renewals, which may hang.
        let timer = Task {
            while lease.isValid { try await Task.sleep(until: lease.validUntil, tolerance: .zero) }
            work.cancel()
        }
        let result = await work.forwardingCancellation()
        renewals.cancel()
        timer.cancel()
        guard lease.isValid else { throw lease.loss }
        return try result.get()
    }

    /// Returns when the lease is lost.
    private func renew(_ lease: Lease) async throws {
        let request = leaseRequest("POST", "/leases/\(lease.id)/renewals", lease.ttlSeconds)
        while lease.isValid {
            try await Task.sleep(until: lease.validUntil - lease.renewalInterval * 3)
            do {
                lease.extend(from: try await transport.send(request).sentAt)
            } catch let error as ClientError where error.code == .leaseNotFound {
                lease.giveUp("\(error)")
            } catch let error as ClientError {
                lease.note(error)
                try await Task.sleep(for: lease.renewalInterval / 4)
            }
        }
    }

    /// Its timeout leaves time to try other nodes when one hangs.
    private func leaseRequest(
        _ method: String,
        _ path: String,
        _ ttlSeconds: Int,
        body: [UInt8]? = nil
    ) -> Transport.Request {
        var request = Transport.Request(method, path, body: body)
        request.timeout = min(transport.options.requestTimeout, Lease.validity(ttlSeconds) / 4)
        return request
    }
}

extension Task {
    /// Waits for the result, and cancels the task if the caller is cancelled.
    package func forwardingCancellation() async -> Result<Success, Failure> {
        await withTaskCancellationHandler(operation: { await result }, onCancel: cancel)
    }
}
