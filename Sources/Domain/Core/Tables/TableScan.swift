package import KVStore

/// Reads one table across all buckets, and skips the other tables between its rows.
package struct TableScan: Sendable {
    private static let rowsPerRead = 100
    private static let maxReadsPerPage = 16

    private let table: TableDeclaration
    /// The key to resume from, or nil at the end.
    package private(set) var cursor: [UInt8]?

    package init(_ table: TableDeclaration, from cursor: [UInt8]? = nil) {
        self.table = table
        self.cursor = cursor ?? DomainKey(table.table, in: Bucket(0)).bytes
    }

    /// Returns fewer than 200 rows. There may be none although the scan has not ended.
    package mutating func nextPage(in snapshot: Snapshot) async throws(TransactionError) -> [EntryPage.Entry] {
        var rows: [EntryPage.Entry] = []
        for _ in 0..<Self.maxReadsPerPage where rows.count < Self.rowsPerRead {
            guard let start = cursor else { break }
            let page = try await snapshot.scan(KeyRange(start, DomainKey.everything.upper), limit: Self.rowsPerRead)
            rows += page.entries.filter { (try? KeyReader($0.key)).map(table.contains) ?? false }
            cursor = page.next.flatMap { table.table.firstPossibleKey(from: $0) }
        }
        return rows
    }

    /// A cursor may be a partition's boundary, which is shorter than a key.
    static func bucket(of cursor: [UInt8]) -> Bucket {
        let padded = cursor + [0, 0, 0]
        return Bucket(UInt16(padded[1]) << 8 | UInt16(padded[2]))
    }
}

extension Table {
    /// Returns the first key from `key` on that can belong to this table, or nil if there is none.
    package func firstPossibleKey(from key: [UInt8]) -> [UInt8]? {
        guard key.first == DomainKey.space else { return nil }
        let bucket = TableScan.bucket(of: key)
        let range = DomainKey(self, in: bucket).range
        if key.lexicographicallyPrecedes(range.lower) { return range.lower }
        if key.lexicographicallyPrecedes(range.upper) { return key }
        return bucket.rawValue == .max ? nil : DomainKey(self, in: Bucket(bucket.rawValue + 1)).bytes
    }
}
