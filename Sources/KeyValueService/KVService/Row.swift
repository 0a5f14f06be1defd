import KVStore

/// The encoding of the service's records: `format: 1 │ count: 1 byte │ numbers: 8 bytes each │ bytes`.
///
/// A later release may append numbers, which this one ignores.
struct Row {
    let numbers: [UInt64]
    let bytes: [UInt8]

    private static let format: UInt8 = 1

    init(_ numbers: [UInt64], _ bytes: [UInt8] = []) {
        self.numbers = numbers
        self.bytes = bytes
    }

    /// - Parameter count: The least number of numbers.
    init(_ entry: StoredEntry, count: Int) throws(TransactionError) {
        guard case .bytes(let row) = entry.content, row.count >= 2, row[0] == Self.format, row[1] >= count,
            row.count >= 2 + 8 * Int(row[1])
        else { throw .unreadable("a record of the key-value service has an unknown format") }
        let end = 2 + 8 * Int(row[1])
        numbers = stride(from: 2, to: end, by: 8).map { UInt64(bytes: row[$0..<$0 + 8]) }
        bytes = Array(row[end...])
    }

    var encoded: [UInt8] { [Self.format, UInt8(numbers.count)] + numbers.flatMap(\.bytes) + bytes }

    var text: String { String(decoding: bytes, as: UTF8.self) }

    func integer(_ index: Int) -> Int64 { Int64(clamping: numbers[index]) }
}

/// A snapshot or a transaction.
protocol EntrySource {
    func get(_ key: [UInt8]) async throws(TransactionError) -> StoredEntry?
    func scan(_ range: KeyRange, limit: Int) async throws(TransactionError) -> EntryPage
    func get(_ keys: [[UInt8]], valueBytes: Int) async throws(TransactionError) -> [StoredEntry?]
    func scan(_ range: KeyRange, _ limit: ScanLimit) async throws(TransactionError) -> EntryPage
    func scan(_ ranges: [KeyRange], _ limit: ScanLimit) async throws(TransactionError) -> [EntryPage]
    func size(of range: KeyRange) async throws(TransactionError) -> RangeSize
}

extension Snapshot: EntrySource {}
extension Transaction: EntrySource {}

extension EntrySource {
    /// Passes the entries of a range to `body` a page at a time, until it returns false.
    ///
    /// - Parameter expected: The size of the first page, if `body` usually needs fewer entries than `limit`.
    func scanPages(
        _ range: KeyRange,
        expecting expected: Int = .max,
        limit: Int = 1_000,
        valueBytes: Int? = nil,
        _ body: ([EntryPage.Entry]) async throws -> Bool
    ) async throws {
        var next: [UInt8]? = range.lower
        var entries = min(expected, limit)
        while let from = next {
            let page = try await scan(KeyRange(from, range.upper), ScanLimit(entries: entries, valueBytes: valueBytes))
            guard try await body(page.entries) else { return }
            next = page.next
            entries = limit
        }
    }

    /// Returns all entries of a range whose size is limited otherwise.
    func entries(in range: KeyRange) async throws -> [EntryPage.Entry] {
        var entries: [EntryPage.Entry] = []
        try await scanPages(range) { page in
            entries += page
            return true
        }
        return entries
    }
}

extension Snapshot {
    /// Returns the versions of keys, without reading their values.
    func versions(of keys: [[UInt8]]) async throws -> [Timestamp?] {
        try await get(keys, valueBytes: 0).map { $0?.version }
    }
}

extension StoredEntry {
    var valueBytes: Int { if case .bytes(let bytes) = content { bytes.count } else { 8 } }

    var sum: Int64? { if case .counter(let sum) = content { sum } else { nil } }
}
