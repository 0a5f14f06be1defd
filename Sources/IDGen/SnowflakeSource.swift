public import DomainCore
public import KVStore
import Synchronization  // impure: a briefly held lock, so that threads can mint without suspending

/// Mints IDs for a whole process, using one minter and a lease that is renewed ahead of time.
///
/// Its time is the cluster time of the last grant plus the monotonic time since. IDs are unique regardless of that
/// clock; only their time order depends on it.
public final class SnowflakeSource: IdentifierSource, ExchangingIdentifierSource {
    /// The clock and timer that a source uses.
    public struct Dependencies: Sendable {
        /// A monotonic clock.
        public let now: @Sendable () -> MonotonicTime
        public let sleep: @Sendable (Duration) async throws -> Void
        /// Unpredictable bits for ``SnowflakeSource/obscure(_:)``, or nil to leave IDs unchanged.
        package var random: (@Sendable () -> UInt16)?
        /// The node's estimate of cluster time in milliseconds, or nil to notice a step only with the next renewal.
        package var clusterTime: (@Sendable () -> UInt64)?

        public init(
            now: @escaping @Sendable () -> MonotonicTime,
            sleep: @escaping @Sendable (Duration) async throws -> Void
        ) {
            self.now = now
            self.sleep = sleep
        }
    }

    /// The maximum number of IDs per call.
    public static let mostAtOnce = 10_000

    private let leases: WorkerLeases
    private let length: Duration
    private let dependencies: Dependencies
    private let state = Mutex(State())

    private struct State {
        var minter: SnowflakeMinter?
        /// IDs that were minted and that no caller holds.
        var spares: [UInt64] = []
        var grantedAt: (milliseconds: UInt64, clock: MonotonicTime) = (0, .zero)
        var isRenewing = false
        var waiting: [CheckedContinuation<Void, any Error>] = []

        /// Follows a step of cluster time, which ends the lease.
        mutating func follow(_ clusterTime: UInt64?, at clock: MonotonicTime, leaseLength: Duration) {
            guard let clusterTime, minter != nil, clusterTime > milliseconds(at: clock),
                .milliseconds(clusterTime - milliseconds(at: clock)) > leaseLength * 2
            else { return }
            grantedAt = (clusterTime, clock)
        }

        /// Returns the estimated cluster time.
        func milliseconds(at clock: MonotonicTime) -> UInt64 {
            let start = grantedAt.clock.nanoseconds
            let elapsed = clock.nanoseconds > start ? clock.nanoseconds - start : 0
            return grantedAt.milliseconds + elapsed / 1_000_000
        }

        mutating func take(_ grant: WorkerLeases.Grant) {
            grantedAt = (grant.milliseconds, grant.clock)
        }
    }

    /// Creates a source that obtains its leases from `database`.
    ///
    /// - Parameter leaseLength: The duration of a lease. It is renewed halfway through.
    public init(_ database: Database, leaseLength: Duration = .seconds(60), _ dependencies: Dependencies) {
        leases = WorkerLeases(database, length: leaseLength, now: dependencies.now)
        length = leaseLength
        self.dependencies = dependencies
    }

    /// Mints `count` IDs, each greater than all IDs previously minted by this method of this source.
    ///
    /// - Throws: The store's error if a lease is needed and cannot be obtained.
    public func mint(_ count: Int) async throws -> [UInt64] {
        precondition((1...Self.mostAtOnce).contains(count), "count out of range")
        var ids: [SnowflakeID] = []
        ids.reserveCapacity(count)
        while let shortage = mint(into: &ids, { $0.mint(upTo: count, into: &$1, at: $2) }) { try await end(shortage) }
        return ids.map(\.rawValue)
    }

    /// Mints an ID for each home, in order. Each is greater than all of this source's earlier IDs of its home.
    ///
    /// - Throws: The store's error if a lease is needed and cannot be obtained.
    public func mint(at homes: [Home]) async throws -> [UInt64] {
        precondition((1...Self.mostAtOnce).contains(homes.count), "count out of range")
        var ids: [SnowflakeID] = []
        ids.reserveCapacity(homes.count)
        while let shortage = mint(homes, into: &ids) { try await end(shortage) }
        return ids.map(\.rawValue)
    }

    /// Like ``mint(at:)``, but without waiting. Returns nil if a lease is needed or the millisecond is exhausted.
    public func mintNow(at homes: [Home]) -> [UInt64]? {
        precondition((1...Self.mostAtOnce).contains(homes.count), "count out of range")
        let clock = dependencies.now()
        let clusterTime = dependencies.clusterTime?()
        return state.withLock { state in
            state.follow(clusterTime, at: clock, leaseLength: length)
            let now = state.milliseconds(at: clock)
            var ids: [UInt64] = []
            ids.reserveCapacity(homes.count)
            for home in homes {
                guard let id = try? state.minter?.mint(of: home, at: now) else { return nil }
                ids.append(id.rawValue)
            }
            return ids
        }
    }

    /// Returns no ID of an earlier millisecond than `id`, so that histories stay in order.
    package func exchange(_ id: UInt64, where isAccepted: (UInt64) -> Bool) -> UInt64? {
        let clock = dependencies.now()
        let homes = UInt64(Home.count)
        func time(of id: UInt64) -> UInt64 { SnowflakeID(rawValue: id)?.milliseconds ?? 0 }
        return state.withLock { state in
            state.spares.removeAll { time(of: $0) < time(of: id) }
            var found = state.spares.firstIndex { $0 % homes == id % homes && isAccepted($0) }
            let now = state.milliseconds(at: clock)
            for _ in 0..<Services.drawsPerSlice {
                guard found == nil, let next = try? state.minter?.mint(of: Home(UInt8(id % homes)), at: now) else {
                    break
                }
                if isAccepted(next.rawValue) { found = state.spares.count }
                state.spares.append(next.rawValue)
            }
            guard let found else { return nil }
            state.spares.append(id)
            return state.spares.remove(at: found)
        }
    }

    /// Replaces the 16 bits between an ID's time and its home. Leases take the lowest free worker, so setting the
    /// highest of these bits keeps the result apart from minted IDs in any cluster of up to 512 processes.
    public func obscure(_ id: UInt64) -> UInt64 {
        guard let random = dependencies.random else { return id }
        return id & ~(0xFFFF << 6) | UInt64(random() | 0x8000) << 6
    }

    private func mint(_ homes: [Home], into ids: inout [SnowflakeID]) -> SnowflakeMinter.Shortage? {
        mint(into: &ids) { $0.mint(homes: homes, into: &$1, at: $2) }
    }

    /// Runs `body` on the minter under the lock, with the estimated cluster time.
    private func mint(
        into ids: inout [SnowflakeID],
        _ body: (inout SnowflakeMinter, inout [SnowflakeID], UInt64) -> SnowflakeMinter.Shortage?
    ) -> SnowflakeMinter.Shortage? {
        let clock = dependencies.now()
        let clusterTime = dependencies.clusterTime?()
        return state.withLock { state in
            state.follow(clusterTime, at: clock, leaseLength: length)
            guard var minter = state.minter else { return .leaseIsOver }
            defer { state.minter = minter }
            return body(&minter, &ids, state.milliseconds(at: clock))
        }
    }

    private func end(_ shortage: SnowflakeMinter.Shortage) async throws {
        switch shortage {
        case .waitForNextMillisecond: try await dependencies.sleep(.milliseconds(1))
        case .leaseIsOver: try await renewOrWait()
        }
    }

    /// Renews the lease ahead of time until the task is cancelled. Failures are retried; minting continues in the
    /// meantime while the lease lasts.
    public func keepLease() async {
        while !Task.isCancelled {
            let clock = dependencies.now()
            let left = state.withLock { $0.minter?.millisecondsLeft(at: $0.milliseconds(at: clock)) ?? 0 }
            let wanted = length / 2 - (length - .milliseconds(Int64(left)))
            do {
                if wanted > .zero { try await dependencies.sleep(wanted) }
                try await renewOrWait()
            } catch {
                do { try await dependencies.sleep(.seconds(1)) } catch { return }
            }
        }
    }

    /// Renews the lease. Concurrent callers wait for the same renewal and share its result.
    private func renewOrWait() async throws {
        let isFirst = state.withLock { state in
            defer { state.isRenewing = true }
            return !state.isRenewing
        }
        guard isFirst else { return try await waitForRenewal() }
        let outcome: Result<Void, any Error>
        // The lease serves all callers, and its time must be current.
        do { outcome = .success(try await ReadScope.outside { try await renew() }) } catch { outcome = .failure(error) }
        let callers = state.withLock { state in
            defer { state.waiting = [] }
            state.isRenewing = false
            return state.waiting
        }
        for caller in callers { caller.resume(with: outcome) }
        try outcome.get()
    }

    private func waitForRenewal() async throws {
        try await withCheckedThrowingContinuation { continuation in
            let isUnderWay = state.withLock { state in
                if state.isRenewing { state.waiting.append(continuation) }
                return state.isRenewing
            }
            // The renewal has just finished, so let the caller check again.
            if !isUnderWay { continuation.resume() }
        }
    }

    private func renew() async throws {
        if let lease = state.withLock({ $0.minter?.lease }), let grant = try await leases.renew(lease) {
            state.withLock { state in
                state.minter?.renew(grant.lease)
                state.take(grant)
            }
            return
        }
        let grant = try await leases.grant()
        state.withLock { state in
            state.minter = SnowflakeMinter(grant.lease)
            state.take(grant)
        }
    }
}
