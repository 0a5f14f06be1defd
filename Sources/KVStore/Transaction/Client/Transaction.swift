/// The client's handle for a transaction. It reads one snapshot and its own writes, which become visible to others
/// atomically at commit.
///
/// It is valid only inside the closure passed to ``Database/transact(patience:_:)``.
public final class Transaction {
    private let backend: any TransactionBackend
    private let deadline: MonotonicTime
    private var changes = ChangeSet()
    private(set) var reads: [[UInt8]] = []
    private var readValues: [HashedKey: StoredEntry?] = [:]
    /// The reads that have left out part of a value. Never iterated.
    private var partialValues: [HashedKey: StoredEntry] = [:]
    private var ranges: [KeyRange] = []
    private var hasScanned = false
    private var checks: [TransactionDraft.Check] = []
    private var snapshot: Snapshot?
    private var expected: [[UInt8]] = []
    private let scope: ReadScope?
    /// Whether the attempt reads a snapshot that its request has renewed, so that only its commit counts.
    private(set) var isOutdated = false
    /// Whether the closure knows the snapshot's timestamp, and so may depend on more than the commit checks.
    private(set) var hasUsedTime = false
    private var mayUseReserve = false
    private var isExpiry = false
    private var isDated = false
    private(set) var attempt: TransactionAttempt
    /// The error of a failed locking read. The lock may or may not be held, so this attempt must not lock or commit
    /// anything more, even if the closure catches the error.
    private(set) var lockFailure: TransactionError?
    /// Whether reads take locks, because earlier attempts conflicted too often.
    private let isLocking: Bool
    private let permanentKeys: PermanentKeys?

    init(
        _ backend: any TransactionBackend,
        attempt: TransactionAttempt,
        isLocking: Bool,
        deadline: MonotonicTime,
        permanentKeys: PermanentKeys? = nil,
        scope: ReadScope? = nil
    ) {
        self.backend = backend
        self.attempt = attempt
        self.isLocking = isLocking
        self.deadline = deadline
        self.permanentKeys = permanentKeys
        self.scope = scope
    }

    /// See ``Database/level``.
    package var level: FeatureLevel { backend.level }

    // MARK: Reading

    /// Returns a key's entry, or nil if it is absent. The transaction commits only if the key is unchanged by then.
    public func get(_ key: [UInt8]) async throws(TransactionError) -> StoredEntry? {
        if let change = changes[key]?.kind { return try await withChange(change, at: key) }
        return try await stored(key)
    }

    /// Like ``get(_:)`` for many keys together, with only the first bytes of each value.
    package func get(_ keys: [[UInt8]], valueBytes: Int) async throws(TransactionError) -> [StoredEntry?] {
        if !isLocking { try await fetch(keys.filter { changes[$0] == nil }, valueBytes: valueBytes) }
        var entries: [StoredEntry?] = []
        for key in keys {
            var entry = changes[key] == nil ? partialValues[HashedKey(key)] : nil
            if entry.map({ $0.sizeBytes < valueBytes }) ?? true {
                entry = try await get(key)
                if isLocking { discardLargeValue(of: key, keeping: valueBytes) }
            }
            entries.append(entry?.truncated(to: valueBytes))
        }
        return entries
    }

    /// A locking read returns the whole value, for which the caller has reserved no memory.
    private func discardLargeValue(of key: [UInt8], keeping valueBytes: Int) {
        let hashed = HashedKey(key)
        guard let part = readValues[hashed]??.truncated(to: valueBytes), part.omittedBytes > 16 << 10 else { return }
        partialValues[hashed] = part
        readValues.removeValue(forKey: hashed)
    }

    /// Like ``Snapshot/expect(_:)``. A key enters the read set only when it is read.
    package func expect(_ keys: [[UInt8]]) { expected += keys }

    /// Returns whether a key that is never deleted exists at commit, regardless of this transaction's writes. Once a
    /// transaction of the same ``Database`` has found it, this reads nothing.
    package func exists(permanentKey key: [UInt8]) async throws(TransactionError) -> Bool {
        if permanentKeys?.contains(key) == true { return true }
        guard try await stored(key) != nil else { return false }
        permanentKeys?.insert(key)
        return true
    }

    /// Returns a key's bytes, or nil if it is absent.
    ///
    /// - Throws: `refused` with `wrong-type` for a counter.
    public func bytes(_ key: [UInt8]) async throws(TransactionError) -> [UInt8]? {
        switch try await get(key)?.content {
        case nil: return nil
        case .bytes(let bytes): return bytes
        case .counter: throw .refused(.wrongType, key: key)
        }
    }

    /// Returns a counter's value, or 0 if it is absent.
    ///
    /// Reads and additions of a counter block each other, so add without reading if possible.
    public func counter(_ key: [UInt8]) async throws(TransactionError) -> Int64 {
        switch try await get(key)?.content {
        case nil: return 0
        case .counter(let value): return value
        case .bytes: throw .refused(.wrongType, key: key)
        }
    }

    /// Returns at most `limit` stored entries of a range in key order, merged with the transaction's own writes. The
    /// transaction commits only if the scanned part is unchanged by then.
    ///
    /// - Returns: The entries and the start of the next page, which is nil at the end of the range.
    public func scan(_ range: KeyRange, limit: Int) async throws(TransactionError) -> EntryPage {
        try await scan(range, ScanLimit(entries: limit, valueBytes: nil))
    }

    package func scan(_ range: KeyRange, _ limit: ScanLimit) async throws(TransactionError) -> EntryPage {
        precondition(!limit.isReversed, "a transaction scans forwards")
        let start = try await begin().timestamp
        let page = try await backend.scan(range, at: start, limit: limit, patience: backend.remaining(until: deadline))
        return accept(page, of: range, limit)
    }

    /// Returns a page of each range in one round trip.
    package func scan(_ ranges: [KeyRange], _ limit: ScanLimit) async throws(TransactionError) -> [EntryPage] {
        precondition(!limit.isReversed, "a transaction scans forwards")
        let start = try await begin().timestamp
        let pages = try await backend.scan(
            ranges,
            at: start,
            limit: limit,
            patience: backend.remaining(until: deadline)
        )
        return zip(ranges, pages).map { accept($1, of: $0, limit) }
    }

    /// Adds a page to the read set, and returns it with the transaction's own writes.
    private func accept(_ page: EntryPage, of range: KeyRange, _ limit: ScanLimit) -> EntryPage {
        let seen = KeyRange(range.lower, page.next ?? range.upper)
        noteRead(of: seen)
        return merge(page, in: seen).projected(by: limit)
    }

    /// Counts the entries of a range, including the transaction's own writes. It commits only if the range is unchanged.
    package func size(of range: KeyRange) async throws(TransactionError) -> RangeSize {
        let snapshot = try await begin()
        var size = try await snapshot.size(of: range)
        noteRead(of: range)
        let own = changes.ordered.filter { range.contains($0.key) }
        for (change, stored) in zip(own, try await snapshot.get(own.map(\.key), valueBytes: 0)) {
            if let stored { size.remove(keyBytes: change.key.count, valueBytes: stored.storedBytes) }
        }
        size.add(RangeSize(of: merge(EntryPage(entries: [], next: nil), in: range).entries))
        return size
    }

    // MARK: Conditions and changes

    /// Adds a condition that must hold at commit. Unlike a read, it costs no round trip.
    public func check(_ key: [UInt8], _ condition: TransactionDraft.Condition) {
        checks.append(TransactionDraft.Check(key: key, condition))
    }

    /// Makes the transaction commit only if nothing in a range was written after a timestamp, as if it had scanned the
    /// range then. That timestamp becomes its snapshot, so it must not have another one.
    package func require(_ range: KeyRange, unchangedSince timestamp: Timestamp) {
        precondition(snapshot == nil || snapshot?.timestamp == timestamp, "a transaction has only one snapshot")
        snapshot = Snapshot(backend, at: timestamp)
        ranges.append(range)
    }

    /// Sets a key's value unconditionally.
    public func put(_ value: [UInt8], at key: [UInt8]) {
        // Overwriting an insert keeps its absence check.
        if var earlier = changes[key], case .insert = earlier.kind {
            earlier.kind = .insert(value)
            changes.set(earlier)
        } else {
            set(.put(value), at: key)
        }
    }

    /// Sets a key to a value that begins with the ``WriteCount`` of a first write. The partition completes it, so the
    /// transaction must not read the key back. After the transaction's own delete or insert, it stays a first write.
    package func putCounted(_ value: [UInt8], at key: [UInt8]) {
        if changes[key]?.isCounted == false { return put(value, at: key) }
        var change = TransactionDraft.Change(key: key, .put(value))
        change.isCounted = true
        changes.set(change)
    }

    /// Inserts a value. The transaction is refused with `check-failed` if the key exists.
    ///
    /// - Parameter isNew: Pass true if the key contains a new id and the transaction also inserts a key made of that id
    ///   alone. If that insert succeeds, this key cannot exist, so the store skips the lookup.
    public func insert(_ value: [UInt8], at key: [UInt8], isNew: Bool = false) throws(TransactionError) {
        if changes.add(TransactionDraft.Change(key: key, .insert(value), isNew: isNew)) { return }
        guard case .delete = changes[key]?.kind else { throw .refused(.checkFailed, key: key) }
        set(.put(value), at: key)
    }

    /// Deletes a key, if it exists.
    public func delete(_ key: [UInt8]) { set(.delete, at: key) }

    /// Adds to a counter; an absent counter is 0. The transaction is refused with `bound-reached` if the result is out
    /// of bounds. Additions to the same counter do not conflict.
    public func add(
        _ delta: Int64,
        to key: [UInt8],
        floor: Int64? = nil,
        ceiling: Int64? = nil
    ) throws(TransactionError) {
        let addition = TransactionDraft.Addition(delta, floor: floor, ceiling: ceiling)
        if changes.add(TransactionDraft.Change(key: key, .add(addition))) { return }
        guard case .add(let earlier) = changes[key]?.kind else { throw .refused(.wrongType, key: key) }
        let (sum, overflows) = earlier.delta.addingReportingOverflow(delta)
        if overflows { throw .refused(.boundReached, key: key) }
        let floor = [earlier.floor, floor].compactMap { $0 }.max()
        let ceiling = [earlier.ceiling, ceiling].compactMap { $0 }.min()
        if let floor, let ceiling, floor > ceiling { throw .refused(.boundReached, key: key) }
        set(.add(TransactionDraft.Addition(sum, floor: floor, ceiling: ceiling)), at: key)
    }

    /// Lets the transaction commit on disks that are too full for ordinary writes, as one that only deletes can. It is
    /// for small writes that are essential or help to free space.
    package func allowDiskReserve() { mayUseReserve = true }

    /// Like ``allowDiskReserve()``, for the end of a lease, a lock or a credential. It goes on while other
    /// deletes are refused.
    package func allowExpiryReserve() {
        allowDiskReserve()
        isExpiry = true
    }

    /// Declares that the transaction's writes carry today's date. It then fails with `timeIsLate` while
    /// ``Database/isTimeLate`` holds.
    package func markDated() { isDated = true }

    /// Called before the commit.
    func requireCurrentTime() throws(TransactionError) {
        if isDated, backend.isTimeLate { throw .timeIsLate }
    }

    // MARK: Locks

    /// Whether the transaction has both read and written a key.
    func rewrites(_ key: [UInt8]) -> Bool { changes[key] != nil && readValues[HashedKey(key)] != nil }

    /// Returns the scanned range that a conflict on `key` has invalidated, if later attempts should lock it.
    ///
    /// The domain's ranges are not locked, so that no scan delays a donation. Neither is a range into which the
    /// transaction only puts keys, as a lock's waiter does: its rivals do the same, and one of them commits in every
    /// round, whereas their shared locks would block each other.
    func rangeToLock(afterConflictOn key: [UInt8]) -> KeyRange? {
        guard hasScanned, key.first != KeySpace.domain, let range = ranges.first(where: { $0.contains(key) }) else {
            return nil
        }
        let own = changes.ordered.filter { range.contains($0.key) }
        return own.isEmpty || own.contains { $0.kind == .delete } ? range : nil
    }

    func lock(_ keys: [[UInt8]], and ranges: [KeyRange]) async throws(TransactionError) {
        precondition(snapshot == nil, "locks must be taken before the snapshot")
        for range in ranges { try await backend.lock(range, &attempt, until: deadline) }
        try await backend.lock(keys, &attempt, until: deadline)
    }

    // MARK: Draft

    /// What counts towards ``TransactionLimits/operations`` so far.
    package var operationCount: Int { reads.count + ranges.count + checks.count + changes.count }

    /// The reads, checks and changes so far.
    var draft: TransactionDraft {
        var draft = TransactionDraft(
            start: snapshot?.timestamp,
            reads: reads,
            ranges: ranges,
            checks: checks,
            changes: changes.ordered
        )
        draft.mayUseReserve = mayUseReserve
        draft.isExpiry = isExpiry
        return draft
    }

    /// Returns the snapshot timestamp, fetching it if the transaction has none yet.
    public func startTimestamp() async throws(TransactionError) -> Timestamp {
        hasUsedTime = true
        return try await begin().timestamp
    }

    /// Returns the entries that the commit proves at its timestamp: those read, and those written as they were sent.
    func knownEntries(committedAt timestamp: Timestamp) -> SnapshotCache {
        var keys = reads.filter { changes[$0] == nil && partialValues[HashedKey($0)] == nil }
        var entries = keys.map { readValues[HashedKey($0)] ?? nil }
        for change in changes.ordered where !change.isCounted {
            switch change.kind {
            case .put(let value), .insert(let value): entries.append(StoredEntry(.bytes(value), version: timestamp))
            case .delete: entries.append(nil)
            case .add: continue
            }
            keys.append(change.key)
        }
        let cache = SnapshotCache()
        cache.note(entries, of: keys)
        return cache
    }

    private func begin() async throws(TransactionError) -> Snapshot {
        if let snapshot { return snapshot }
        let first = scope?.last
        let timeout = backend.remaining(until: deadline)
        let begun: Snapshot
        if let first, first.isOutdated, !hasUsedTime {
            begun = first.snapshot
            isOutdated = true
        } else if let scope {
            begun = try await scope.snapshot(timeout: timeout)
        } else {
            begun = Snapshot(backend, at: try await backend.timestamp(patience: timeout))
        }
        snapshot = begun
        return begun
    }

    private func set(_ kind: TransactionDraft.Change.Kind, at key: [UInt8]) {
        changes.set(TransactionDraft.Change(key: key, kind))
    }

    private func stored(_ key: [UInt8]) async throws(TransactionError) -> StoredEntry? {
        if let known = readValues[HashedKey(key)] { return known }
        let entry: StoredEntry?
        if isLocking {
            if let lockFailure { throw lockFailure }
            do throws(TransactionError) {
                guard backend.remaining(until: deadline) > .zero else { throw .conflict(key: key) }
                entry = try await backend.readLocking(key, &attempt, patience: backend.remaining(until: deadline))
            } catch {
                lockFailure = error
                throw error
            }
            // The entry may be newer than the request's snapshot.
            ReadScope.renew()
        } else {
            var view = try await begin()
            if !expected.isEmpty {
                view = view.remembering()
                view.expect(expected)
                snapshot = view
                expected = []
            }
            entry = try await view.get([key], timeout: backend.remaining(until: deadline))[0]
            if partialValues.isEmpty || partialValues.removeValue(forKey: HashedKey(key)) == nil { reads.append(key) }
        }
        readValues[HashedKey(key)] = .some(entry)
        return entry
    }

    /// Reads the keys of whose values it does not know that many bytes yet.
    private func fetch(_ keys: [[UInt8]], valueBytes: Int) async throws(TransactionError) {
        let missing = keys.filter { key in
            let key = HashedKey(key)
            return partialValues[key].map { $0.sizeBytes < valueBytes } ?? (readValues[key] == nil)
        }
        if missing.isEmpty { return }
        let found = try await begin().get(missing, valueBytes: valueBytes, timeout: backend.remaining(until: deadline))
        for (key, entry) in zip(missing, found) {
            let hashed = HashedKey(key)
            if partialValues.removeValue(forKey: hashed) == nil, readValues[hashed] == nil { reads.append(key) }
            if let entry, entry.omittedBytes > 0 {
                partialValues[hashed] = entry
            } else {
                readValues[hashed] = .some(entry)
            }
        }
    }

    /// The pages of a range count as one operation.
    private func noteRead(of range: KeyRange) {
        if range.isEmpty { return }
        hasScanned = true
        guard let last = ranges.last, last.upper == range.lower else { return ranges.append(range) }
        ranges[ranges.count - 1] = KeyRange(last.lower, range.upper)
    }

    private func withChange(
        _ change: TransactionDraft.Change.Kind,
        at key: [UInt8]
    ) async throws(TransactionError) -> StoredEntry? {
        switch change {
        case .put(let value), .insert(let value): return StoredEntry(.bytes(value), version: .max)
        case .delete: return nil
        case .add(let addition):
            switch try await stored(key)?.content {
            case nil: return StoredEntry(.counter(addition.delta), version: .max)
            case .counter(let value):
                let (sum, overflows) = value.addingReportingOverflow(addition.delta)
                if overflows { throw .refused(.boundReached, key: key) }
                return StoredEntry(.counter(sum), version: .max)
            case .bytes: throw .refused(.wrongType, key: key)
            }
        }
    }

    /// Merges the transaction's own writes into a page.
    private func merge(_ page: EntryPage, in seen: KeyRange) -> EntryPage {
        let own = changes.ordered.filter { seen.contains($0.key) }
        if own.isEmpty { return page }
        var entries: [[UInt8]: StoredEntry] = [:]
        for found in page.entries { entries[found.key] = found.entry }
        for change in own {
            let key = change.key
            switch change.kind {
            case .put(let value), .insert(let value): entries[key] = StoredEntry(.bytes(value), version: .max)
            case .delete: entries[key] = nil
            case .add(let addition):
                let before = if case .counter(let value) = entries[key]?.content { value } else { Int64(0) }
                entries[key] = StoredEntry(.counter(before &+ addition.delta), version: .max)
            }
        }
        let merged = entries.sorted { KeyOrder.compare($0.key, $1.key) < 0 }
        return EntryPage(entries: merged.map { EntryPage.Entry(key: $0.key, entry: $0.value) }, next: page.next)
    }
}
