/// A read-only view of the store at one timestamp.
public struct Snapshot: Sendable {
    public let timestamp: Timestamp
    let backend: any TransactionBackend
    /// The read cache; nil if caching is off.
    private let memory: SnapshotCache?
    private static let timeout = Duration.seconds(5)

    init(_ backend: any TransactionBackend, at timestamp: Timestamp, _ memory: SnapshotCache? = nil) {
        self.backend = backend
        self.timestamp = timestamp
        self.memory = memory
    }

    /// Returns the same snapshot with a read cache, for work that reads the same data repeatedly.
    public func remembering() -> Snapshot { Snapshot(backend, at: timestamp, memory ?? SnapshotCache()) }

    /// Returns a key's entry, or nil if it is absent.
    public func get(_ key: [UInt8]) async throws(TransactionError) -> StoredEntry? {
        try await get([key])[0]
    }

    /// Returns the entries in the order of `keys`.
    public func get(_ keys: [[UInt8]]) async throws(TransactionError) -> [StoredEntry?] {
        try await get(keys, timeout: Self.timeout)
    }

    func get(_ keys: [[UInt8]], timeout: Duration) async throws(TransactionError) -> [StoredEntry?] {
        if let memory {
            if let known = memory.entries(of: keys) { return known }
            let batch = memory.takeBatch(for: keys)
            if !batch.isEmpty {
                memory.note(try await backend.read(batch, at: timestamp, patience: timeout), of: batch)
            }
            // This fails only if the cache has just been full, and has dropped some of the keys.
            if let known = memory.entries(of: keys) { return known }
        }
        return try await backend.read(keys, at: timestamp, patience: timeout)
    }

    /// Returns the entries of any number of keys, with only the first bytes of each value.
    package func get(_ keys: [[UInt8]], valueBytes: Int) async throws(TransactionError) -> [StoredEntry?] {
        try await get(keys, valueBytes: valueBytes, timeout: Self.timeout)
    }

    func get(_ keys: [[UInt8]], valueBytes: Int, timeout: Duration) async throws(TransactionError) -> [StoredEntry?] {
        if let known = memory?.entries(of: keys) { return known.map { $0?.truncated(to: valueBytes) } }
        return try await backend.read(keys, at: timestamp, valueBytes: valueBytes, timeout: timeout)
    }

    /// Announces keys that will be read. They are fetched with the next read that needs a round trip, so this never
    /// adds one. Does nothing without a read cache.
    package func expect(_ keys: [[UInt8]]) { memory?.expect(keys) }

    /// Returns at most `limit` entries of a range in key order, and the start of the next page.
    public func scan(_ range: KeyRange, limit: Int) async throws(TransactionError) -> EntryPage {
        if let known = memory?.page(of: range, limit: limit) { return known }
        let scanLimit = ScanLimit(entries: max(1, min(limit, ScanLimit.mostEntries)))
        let page = try await backend.scan(range, at: timestamp, limit: scanLimit, patience: Self.timeout)
        memory?.note(page, of: range, limit: limit)
        return page
    }

    /// Returns a page of a range, without using the read cache.
    package func scan(_ range: KeyRange, _ limit: ScanLimit) async throws(TransactionError) -> EntryPage {
        try await backend.scan(range, at: timestamp, limit: limit, patience: Self.timeout)
    }

    /// Returns a page of each range in one round trip, without using the read cache.
    package func scan(_ ranges: [KeyRange], _ limit: ScanLimit) async throws(TransactionError) -> [EntryPage] {
        try await backend.scan(ranges, at: timestamp, limit: limit, patience: Self.timeout)
    }

    /// Counts the entries of a range at its partitions.
    package func size(of range: KeyRange) async throws(TransactionError) -> RangeSize {
        var size = RangeSize()
        var next: [UInt8]? = range.lower
        while let lower = next {
            let page = try await scan(KeyRange(lower, range.upper), .counting)
            size.add(page.counted)
            next = page.next
        }
        return size
    }

    /// Scans several ranges in one round trip, each like ``scan(_:limit:)-(KeyRange,_)``.
    public func scan(_ ranges: [KeyRange], limit: Int) async throws(TransactionError) -> [EntryPage] {
        let scanLimit = ScanLimit(entries: max(1, min(limit, ScanLimit.mostEntries)))
        if let memory, !ranges.isEmpty {
            let known = ranges.compactMap { memory.page(of: $0, limit: limit) }
            if known.count == ranges.count { return known }
        }
        let pages = try await backend.scan(ranges, at: timestamp, limit: scanLimit, patience: Self.timeout)
        for (range, page) in zip(ranges, pages) { memory?.note(page, of: range, limit: limit) }
        return pages
    }
}
