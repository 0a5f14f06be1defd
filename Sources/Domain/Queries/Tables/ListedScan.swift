import DomainCore
import KVStore

/// Reads single entries of a list by ascending id. Each must exist.
struct ListedScan: Sendable {
    private var ids: ArraySlice<UInt64>
    private var lastReturned: UInt64
    private let limit: Int
    private let key: @Sendable (UInt64) -> DomainKey

    /// All entries up to this id have been returned.
    var after: UInt64 { ids.isEmpty ? .max : lastReturned }

    /// - Parameters:
    ///   - ids: In any order, and possibly repeated.
    ///   - key: Returns the key of the entry with an id.
    init(_ ids: [UInt64], after: UInt64, limit: Int, key: @escaping @Sendable (UInt64) -> DomainKey) {
        self.ids = Set(ids).filter { $0 > after }.sorted()[...]
        lastReturned = after
        self.limit = limit
        self.key = key
    }

    mutating func next(in snapshot: Snapshot) async throws -> [EntryPage.Entry] {
        let batch = ids.prefix(limit)
        let entries = try await snapshot.requiredEntries(at: batch.map(key))
        ids = ids.dropFirst(batch.count)
        lastReturned = batch.last ?? lastReturned
        return entries
    }
}

extension Snapshot {
    /// Returns the entries at some keys, in order. Throws if one is missing.
    func requiredEntries(at keys: [DomainKey]) async throws -> [EntryPage.Entry] {
        try await zip(keys, neighboringEntries(at: keys)).map { key, entry in
            guard let entry else { throw TransactionError.unreadable("a record is listed that does not exist") }
            return EntryPage.Entry(key: key.bytes, entry: entry)
        }
    }
}
