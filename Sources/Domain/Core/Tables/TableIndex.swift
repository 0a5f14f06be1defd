package import KVStore

/// One row of a ``TableIndex``.
package struct IndexEntry: Hashable, Sendable {
    package let key: DomainKey
    package let value: [UInt8]

    package init(_ key: DomainKey, _ value: some Record) { self.init(key, bytes: value.encoded) }

    /// The default value is for entries whose key says everything.
    package init(_ key: DomainKey, bytes: [UInt8] = [1]) {
        self.key = key
        value = bytes
    }
}

/// A table whose entries are a function of single records. Listing it in their ``RecordTable`` provides its upkeep,
/// verification and backfill.
///
/// The function is part of the stored format: once it is released, a change needs a new index.
package final class TableIndex<R: Record>: Sendable {
    package let declaration: TableDeclaration
    package let entries: @Sendable (R) -> [IndexEntry]
    let hasSameEntries: (@Sendable (R, R) -> Bool)?
    let definition: IndexDefinition

    /// - Parameters:
    ///   - isUnique: Whether a transaction that adds an existing entry is refused with `check-failed`.
    ///   - backfill: Nil only if the index is as old as the records that have entries in it.
    ///   - hasSameEntries: For entries that are costly to make: returns true only if two versions of a record have the
    ///     same entries.
    ///   - record: Returns the key of the record that an entry belongs to.
    package init(
        _ table: Table,
        _ name: String,
        key keyLayout: String,
        value: TableDeclaration.Value = .bytes("1"),
        where pattern: TableDeclaration.KeyPattern? = nil,
        isUnique: Bool = false,
        backfill: Backfill? = nil,
        entries: @escaping @Sendable (R) -> [IndexEntry],
        hasSameEntries: (@Sendable (R, R) -> Bool)? = nil,
        record: @escaping @Sendable (ScannedEntry) throws -> DomainKey
    ) {
        precondition(!isUnique || backfill == nil, "existing records could violate a new unique index")
        self.entries = entries
        self.hasSameEntries = hasSameEntries
        definition = IndexDefinition(name: name, isUnique: isUnique, backfill: backfill, recordKey: record) {
            entries(try $0.record())
        }
        var declaration =
            TableDeclaration(table, name, key: keyLayout, value: value, personalData: .derived, where: pattern)
        declaration.index = definition
        self.declaration = declaration
    }
}

/// A ``TableIndex`` without its record type.
package struct IndexDefinition: Sendable {
    package let name: String
    let isUnique: Bool
    package let backfill: Backfill?
    package let recordKey: @Sendable (_ entry: ScannedEntry) throws -> DomainKey
    package let entries: @Sendable (_ record: ScannedEntry) throws -> [IndexEntry]
}

extension RecordView {
    /// Whether an index has the entries of all records. Until then, readers must take another path.
    package func isReadable(_ index: TableIndex<some Record>) async throws(TransactionError) -> Bool {
        guard let backfill = index.definition.backfill, !backfill.isMigration else { return true }
        return try await state(of: backfill) == .readable
    }
}

extension Snapshot {
    /// Returns one page of the records that an index lists under a prefix.
    package func page<R>(
        _ index: TableIndex<R>,
        under prefix: DomainKey,
        _ request: PageRequest
    ) async throws(TransactionError) -> Page<Stored<R>> {
        try await page(index, under: [prefix], request)
    }

    /// Merges the lists under several prefixes in the order of their key suffixes.
    package func page<R>(
        _ index: TableIndex<R>,
        under prefixes: [DomainKey],
        _ request: PageRequest
    ) async throws(TransactionError) -> Page<Stored<R>> {
        if prefixes.isEmpty { return Page(items: [], places: [], next: nil) }
        let found = try await entries(under: prefixes, request)
        let keys: [DomainKey]
        do {
            keys = try found.items.map { try index.definition.recordKey(ScannedEntry($0)) }
        } catch {
            throw .unreadable("an entry of \(index.definition.name): \(error)")
        }
        return Page(items: try await records(at: keys), places: found.places, next: found.next)
    }

    /// Returns all records that an index lists under a prefix.
    package func all<R>(_ index: TableIndex<R>, under prefix: DomainKey) -> ListCursor<Stored<R>, TransactionError> {
        ListCursor { request throws(TransactionError) in try await page(index, under: prefix, request) }
    }
}
