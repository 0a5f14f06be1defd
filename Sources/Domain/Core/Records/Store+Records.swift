public import KVStore

/// A record and the timestamp of the commit that wrote it.
public struct Stored<Value: Record>: Sendable {
    public let record: Value
    /// The commit timestamp, which uniquely identifies this version of the record.
    public let version: Timestamp

    public init(_ record: Value, version: Timestamp) {
        self.record = record
        self.version = version
    }

    package init(_ entry: StoredEntry, at key: [UInt8]) throws(TransactionError) {
        guard case .bytes(let bytes) = entry.content else { throw .unreadable("expected a record, found a counter") }
        do throws(RecordError) {
            self.init(try Value(encoded: bytes), version: entry.version)
        } catch {
            throw .unreadable("\(Value.self) at \(key.map { String($0, radix: 16) }.joined(separator: " ")): \(error)")
        }
    }
}

/// A view to read records from: a snapshot, or a transaction including its own writes.
public protocol RecordView {
    /// Returns the entry at a key, or nil if there is none.
    func get(_ key: [UInt8]) async throws(TransactionError) -> StoredEntry?
    /// Returns up to `limit` entries of a range in key order, and the key to resume from.
    func scan(_ range: KeyRange, limit: Int) async throws(TransactionError) -> EntryPage
}

extension Snapshot: RecordView {}
extension Transaction: RecordView {}

extension RecordView {
    /// Returns the record at a key, or nil if there is none.
    public func record<R: Record>(
        _ type: R.Type = R.self,
        at key: DomainKey
    ) async throws(TransactionError) -> Stored<R>? {
        guard let entry = try await get(key.bytes) else { return nil }
        return try Stored(entry, at: key.bytes)
    }

    /// Returns one page of the records under a prefix.
    public func records<R: Record>(
        _ type: R.Type = R.self,
        under prefix: DomainKey,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<Stored<R>> {
        let found = try await entries(under: prefix, page)
        var items: [Stored<R>] = []
        for entry in found.items { items.append(try Stored(entry.entry, at: entry.key)) }
        return Page(items: items, places: found.places, next: found.next)
    }

    /// Returns all records under a prefix. Use it for small ranges if a decision depends on every record.
    package func allRecords<R: Record>(
        _ type: R.Type = R.self,
        under prefix: DomainKey
    ) async throws(TransactionError) -> [Stored<R>] {
        try await all(under: prefix).collect()
    }

    /// Returns one page of the entries under a prefix.
    ///
    /// One scan skips a limited number of rows that are invisible in this view because they are newer or deleted. If a
    /// scan finds only such rows, this method scans on, up to some tens of thousands of rows. It then returns an empty
    /// page with a cursor.
    package func entries(
        under prefix: DomainKey,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<EntryPage.Entry> {
        var after = page.after
        for _ in 0..<PageRequest.maxScans {
            let found = try await scan(prefix.range(after: after), limit: page.limit)
            guard found.entries.isEmpty, let next = found.next else {
                let places = found.entries.map { prefix.place(of: $0.key) }
                return Page(items: found.entries, places: places, next: found.next == nil ? nil : places.last)
            }
            after = prefix.place(before: next)
        }
        return Page(items: [], places: [], next: after)
    }
}

extension Transaction {
    /// Writes a record, replacing any existing value.
    public func put(_ record: some Record, at key: DomainKey) { put(encode(record), at: key.bytes) }

    /// Writes a record at a new key. The transaction is refused with `check-failed` if the key exists.
    ///
    /// - Parameter isNew: See ``Transaction/insert(_:at:isNew:)-([UInt8],_,_)``.
    public func insert(_ record: some Record, at key: DomainKey, isNew: Bool = false) throws(TransactionError) {
        try insert(encode(record), at: key.bytes, isNew: isNew)
    }

    public func delete(_ key: DomainKey) { delete(key.bytes) }
}
