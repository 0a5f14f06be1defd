package import APISiteServices
import KVStore

/// A per-node cache for public pages. While the store is unavailable, visitors get the last value read, marked with its
/// age.
///
///     request ──▶ read, shared by concurrent requests for the key ──▶ cached and returned
///                   └─ no leader, or slower than ``timeout`` ──▶ the cached value, with its age
package actor FallbackCache<Key: Hashable & Sendable, Value: Sendable> {
    /// A value and the time at which it was read.
    package struct Snapshot: Sendable {
        package let value: Value
        let at: Instant
        /// The time of the read if the value is a stale fallback; otherwise nil.
        package var oldSince: Moment?
    }

    /// A value may contain text, so each language has its own.
    private struct Slot: Hashable, Sendable {
        let key: Key
        let language = PageLanguage.current
    }

    private struct Entry {
        let value: Value
        let at: Instant
        let readAt: ContinuousClock.Instant
    }

    /// How long a read may take if a cached value exists, and how long reads are skipped after a failure.
    private static var timeout: Duration { .seconds(2) }
    private static var maxEntries: Int { 500 }

    private let read: @Sendable (Key) async throws -> Value
    private let services: Services
    private let freshFor: Duration
    private let isCacheable: @Sendable (Value) -> Bool
    private var entries: [Slot: Entry] = [:]
    private var pendingReads: [Slot: Task<Value, any Error>] = [:]
    private var skipReadsUntil: ContinuousClock.Instant?

    /// - Parameters:
    ///   - services: Provides the clock.
    ///   - freshFor: How long a cached value is returned without a new read.
    ///   - isCacheable: False for a value that makes the page refuse visitors. A refusal cannot be marked as old, so an
    ///     outage is reported instead.
    package init(
        _ services: Services,
        freshFor: Duration = .zero,
        _ read: @escaping @Sendable (Key) async throws -> Value,
        isCacheable: @escaping @Sendable (Value) -> Bool = { _ in true }
    ) {
        self.isCacheable = isCacheable
        self.freshFor = freshFor
        self.services = services
        self.read = read
    }

    /// Returns the value for a key.
    ///
    /// - Throws: The read's error, if it is not an outage or no value is cached.
    package func value(of key: Key) async throws -> Snapshot {
        try await value(in: Slot(key: key)) { try await self.sharedRead($0) }
    }

    /// Like ``value(of:)``, for a key that belongs to one visitor. The read uses their request's snapshot and its cache.
    func ownValue(of key: Key) async throws -> Snapshot {
        try await value(in: Slot(key: key)) { try await self.timedRead($0) }
    }

    private func value(in key: Slot, read: @Sendable (Slot) async throws -> Value) async throws -> Snapshot {
        let clock = ContinuousClock()
        if let entry = entries[key] {
            if clock.now - entry.readAt < freshFor { return Snapshot(value: entry.value, at: entry.at) }
            // A recent read failed, so do not make this request wait too.
            if let skipReadsUntil, clock.now < skipReadsUntil { return stale(entry) }
        }
        let at = services.now
        do {
            let value = try await read(key)
            store(Entry(value: value, at: at, readAt: clock.now), key)
            skipReadsUntil = nil
            return Snapshot(value: value, at: at)
        } catch let error as TransactionError where error.isOutage {
            guard let entry = entries[key] else { throw error }
            skipReadsUntil = clock.now + Self.timeout
            return stale(entry)
        }
    }

    /// Keeps a value that was read elsewhere.
    package func store(_ value: Value, of key: Key, readAt: Instant) {
        store(Entry(value: value, at: readAt, readAt: .now), Slot(key: key))
    }

    /// Returns whether ``value(of:)`` would return the cached value without a read.
    func isFresh(_ key: Key) -> Bool { entries[Slot(key: key)].map { .now - $0.readAt < freshFor } ?? false }

    /// Returns the cached value, however old, without a read.
    func lastValue(of key: Key) -> Value? { entries[Slot(key: key)]?.value }

    private func stale(_ entry: Entry) -> Snapshot {
        Snapshot(value: entry.value, at: entry.at, oldSince: Moment(entry.at, now: services.now))
    }

    private func sharedRead(_ key: Slot) async throws -> Value {
        if let sharedRead = pendingReads[key] { return try await sharedRead.value }
        let database = services.database
        let task = Task { @concurrent in
            try await ReadScope.outside {
                try await ReadScope.run(on: database) { try await self.timedRead(key) }
            }
        }
        pendingReads[key] = task
        defer { pendingReads[key] = nil }
        return try await task.value
    }

    /// Fails after ``timeout`` if there is a value to fall back on.
    private func timedRead(_ key: Slot) async throws -> Value {
        let read = read
        let hasFallback = entries[key] != nil
        let services = services
        let began = services.now
        return try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask { try await read(key.key) }
            if hasFallback {
                group.addTask {
                    // The services' clock decides, so that a read on a manual clock does not time out by itself.
                    repeat {
                        try await Task.sleep(for: Self.timeout + .milliseconds(10))
                    } while services.now.duration(since: began) < Self.timeout
                    throw TransactionError.noLeader
                }
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw TransactionError.noLeader }
            return value
        }
    }

    private func store(_ value: Entry, _ key: Slot) {
        guard isCacheable(value.value) else {
            entries = entries.filter { $0.key.key != key.key }
            return
        }
        if entries.count >= Self.maxEntries, entries[key] == nil,
            let oldest = entries.min(by: { $0.value.readAt < $1.value.readAt })
        {
            entries[oldest.key] = nil
        }
        entries[key] = value
    }
}

extension TransactionError {
    /// Whether the store is temporarily unavailable.
    fileprivate var isOutage: Bool {
        switch self {
        case .noLeader, .unknown, .overloaded, .stopping, .diskFull: true
        default: false
        }
    }
}
