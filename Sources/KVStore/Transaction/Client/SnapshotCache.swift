/// The read cache of a snapshot. A snapshot is immutable, so nothing is ever invalidated.
///
/// The cache holds at most ``maxBytes``, or one larger response. A full cache starts again empty, so that it always serves the
/// latest reads. What it has dropped is read again at the same timestamp.
///
/// `lock` guards all fields.
final class SnapshotCache: @unchecked Sendable {
    static let maxBytes = 4 << 20
    /// An estimate of what a row or a page takes beyond its keys and value.
    private static let overheadBytes = 128

    private let lock = ReadWriteLock()
    /// Never iterated.
    private var entries: [HashedKey: StoredEntry?] = [:]
    /// Never iterated.
    private var pages: [Scan: EntryPage] = [:]
    /// The keys to add to the next read that misses.
    private var expected: [[UInt8]] = []
    private var sizeBytes = 0

    private struct Scan: Hashable {
        let range: KeyRange
        let limit: Int
    }

    /// Returns the keys that are not cached, without duplicates.
    func missing(of keys: [[UInt8]]) -> [[UInt8]] {
        lock.withShared {
            if keys.count == 1 { return entries[HashedKey(keys[0])] == nil ? keys : [] }
            var seen: Set<HashedKey> = []
            return keys.filter { key in
                let key = HashedKey(key)
                return entries[key] == nil && seen.insert(key).inserted
            }
        }
    }

    func expect(_ keys: [[UInt8]]) { lock.withExclusive { expected += keys } }

    /// Returns the keys to fetch for a read: those that it misses and, if there are any, the expected ones that fit.
    func takeBatch(for keys: [[UInt8]]) -> [[UInt8]] {
        let needed = missing(of: keys)
        if needed.isEmpty { return [] }
        let more = lock.withExclusive { () -> [[UInt8]] in
            defer { expected = [] }
            return expected
        }
        if more.isEmpty { return needed }
        return Array(missing(of: needed + more).prefix(max(needed.count, TransactionLimits.operations)))
    }

    func note(_ found: [StoredEntry?], of keys: [[UInt8]]) {
        let bytes = zip(keys, found).reduce(0) { $0 + Self.overheadBytes + $1.0.count + ($1.1?.sizeBytes ?? 0) }
        lock.withExclusive { () -> Void in
            reserve(bytes)
            for (key, entry) in zip(keys, found) { entries[HashedKey(key)] = .some(entry) }
        }
    }

    /// Returns the entries of keys, or nil unless all of them are cached.
    func entries(of keys: [[UInt8]]) -> [StoredEntry?]? {
        lock.withShared {
            var found: [StoredEntry?] = []
            for key in keys {
                guard let entry = entries[HashedKey(key)] else { return nil }
                found.append(entry)
            }
            return found
        }
    }

    /// Returns the cached result of a scan, if any.
    func page(of range: KeyRange, limit: Int) -> EntryPage? {
        lock.withShared { pages[Scan(range: range, limit: limit)] }
    }

    func note(_ page: EntryPage, of range: KeyRange, limit: Int) {
        let rowBytes = page.entries.reduce(0) { $0 + Self.overheadBytes + $1.sizeBytes }
        lock.withExclusive { () -> Void in
            reserve(Self.overheadBytes + range.lower.count + range.upper.count + rowBytes)
            pages[Scan(range: range, limit: limit)] = page
        }
    }

    private func reserve(_ bytes: Int) {
        if sizeBytes + bytes > Self.maxBytes {
            entries = [:]
            pages = [:]
            sizeBytes = 0
        }
        sizeBytes += bytes
    }
}
