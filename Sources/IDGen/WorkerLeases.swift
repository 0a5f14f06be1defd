import DomainCore
public import KVStore

/// Grants and renews leases, using transactions over one small record per worker.
public struct WorkerLeases: Sendable {
    private let database: Database
    private let milliseconds: UInt64
    private let now: @Sendable () -> MonotonicTime

    /// A lease and the time at which it was granted.
    public struct Grant: Hashable, Sendable {
        public let lease: WorkerLease
        /// The cluster time of the grant, in milliseconds since 1970.
        public let milliseconds: UInt64
        /// The process's monotonic time at the grant.
        public let clock: MonotonicTime
    }

    /// All ``SnowflakeID/workerCount`` workers are leased.
    public struct NoWorkerFree: Error, Hashable, Sendable {}

    /// Creates a lease manager on `database`.
    ///
    /// - Parameters:
    ///   - length: The duration of a lease. After a process exits, its worker is unavailable for at most this long.
    ///   - now: The process's monotonic clock.
    public init(
        _ database: Database,
        length: Duration = .seconds(60),
        now: @escaping @Sendable () -> MonotonicTime = { .zero }
    ) {
        precondition(length >= .seconds(1), "a lease lasts at least a second")
        self.database = database
        self.now = now
        milliseconds = UInt64(length.nanoseconds / 1_000_000)
    }

    /// Leases a free worker.
    public func grant() async throws -> Grant {
        try await database.transact { transaction in
            let start = try await transaction.startTimestamp()
            // Read the clock now, not after the commit: IDs of different processes are only as ordered as their times
            // agree.
            let clock = now()
            let worker = try await freeWorker(transaction, start.milliseconds)
            let from = max(start.milliseconds, SnowflakeID.epoch + 1)
            let lease = WorkerLease(
                worker: worker,
                from: from,
                upTo: from + milliseconds,
                token: start.rawValue
            )
            // A login needs an ID.
            transaction.allowDiskReserve()
            transaction.put(LeaseRecord(lease), at: LeaseRecord.key(of: lease.worker))
            return Grant(lease: lease, milliseconds: start.milliseconds, clock: clock)
        }.value
    }

    /// Extends a lease. Returns nil if the worker now has another holder.
    ///
    /// Safe to retry after an unknown outcome, because the stored record is authoritative.
    public func renew(_ lease: WorkerLease) async throws -> Grant? {
        try await database.transact { transaction -> Grant? in
            let start = try await transaction.startTimestamp()
            // Read the clock now, not after the commit, for the same reason as in `grant`.
            let clock = now()
            let key = LeaseRecord.key(of: lease.worker)
            guard let stored = try await transaction.record(LeaseRecord.self, at: key),
                stored.record.token == lease.token
            else { return nil }
            let from = max(lease.from, start.milliseconds > stored.record.upTo ? start.milliseconds : lease.from)
            let renewed = WorkerLease(
                worker: lease.worker,
                from: from,
                // Extend the lease even if its holder has consumed milliseconds faster than time has passed.
                upTo: max(start.milliseconds + milliseconds, stored.record.upTo + milliseconds / 10),
                token: lease.token
            )
            var record = LeaseRecord(renewed)
            record.unknownFields = stored.record.unknownFields
            transaction.allowDiskReserve()
            transaction.put(record, at: key)
            return Grant(lease: renewed, milliseconds: start.milliseconds, clock: clock)
        }.value
    }

    /// Returns the first worker that was never leased or whose lease has ended.
    private func freeWorker(_ transaction: Transaction, _ now: UInt64) async throws -> UInt16 {
        let page = try await transaction.scan(LeaseRecord.all.range, limit: Int(SnowflakeID.workerCount))
        var next: UInt16 = 0
        for entry in page.entries {
            guard case .bytes(let bytes) = entry.entry.content else { throw RecordError("a lease is no record") }
            let record = try LeaseRecord(encoded: bytes)
            if record.worker > next { break }
            if record.upTo <= now { return record.worker }
            next = record.worker + 1
        }
        guard next < SnowflakeID.workerCount else { throw NoWorkerFree() }
        return next
    }
}
