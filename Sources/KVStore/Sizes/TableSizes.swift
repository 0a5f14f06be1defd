/// The number and size of a namespace's rows, by table and by the age of their versions. It can also be the difference
/// between two snapshots, and then has negative numbers.
///
///     boundaries        20        50
///     buckets      …20  │  21…50  │  51…
package struct TableSizes: Hashable, Sendable {
    private struct Table: Hashable {
        /// The byte that follows the namespace's id.
        let id: UInt8
        var buckets: [RangeSize]
        var replacements = 0
    }

    /// In ascending order.
    package let boundaries: [Timestamp]
    private var tables: [Table] = []

    package init(boundaries: [Timestamp]) { self.boundaries = boundaries }

    /// Returns the rows of a table whose versions are not above one of the boundaries.
    package func size(ofTable id: UInt8, upTo boundary: Timestamp = .max) -> RangeSize {
        let buckets = tables.first { $0.id == id }?.buckets[...bucket(of: boundary)] ?? []
        return buckets.reduce(into: RangeSize()) { $0.add($1) }
    }

    /// In a difference: the number of writes that have replaced or deleted a row. It may be too high for keys that were
    /// written again after a deletion.
    package func replacements(inTable id: UInt8) -> Int { tables.first { $0.id == id }?.replacements ?? 0 }

    package mutating func add(_ item: EntryPage.Entry) { count(writes: 1, of: item.key, from: nil, to: item.entry) }

    /// Adds the net effect of a key's writes.
    package mutating func count(writes: Int, of key: [UInt8], from old: StoredEntry?, to new: StoredEntry?) {
        let change = SizeChange(old: old.map { RowSize($0) }, new: new.map { RowSize($0) })
        key.withUnsafeBytes { count(change, of: $0, writes: writes) }
    }

    mutating func count(_ change: SizeChange, of key: UnsafeRawBufferPointer, writes: Int = 1) {
        guard key.count > Timeline.namespaceBytes else { return }
        let index = insertTable(key[Timeline.namespaceBytes])
        tables[index].replacements += change.old == nil ? writes - 1 : writes
        if let old = change.old {
            tables[index].buckets[bucket(of: old.version)].remove(keyBytes: key.count, valueBytes: old.valueBytes)
        }
        if let new = change.new {
            tables[index].buckets[bucket(of: new.version)].add(keyBytes: key.count, valueBytes: new.valueBytes)
        }
    }

    package mutating func add(_ other: TableSizes) {
        precondition(other.boundaries == boundaries, "only sizes with the same boundaries can be added")
        for table in other.tables {
            let index = insertTable(table.id)
            tables[index].replacements += table.replacements
            for (bucket, size) in table.buckets.enumerated() { tables[index].buckets[bucket].add(size) }
        }
    }

    package mutating func removeTables(from first: UInt8) { tables.removeAll { $0.id >= first } }

    /// Returns the same rows in other buckets. Each new boundary must be an old one, or the time of the snapshot.
    package func regrouped(by newBoundaries: [Timestamp], at snapshot: Timestamp) -> TableSizes {
        var result = TableSizes(boundaries: newBoundaries)
        for table in tables {
            let index = result.insertTable(table.id)
            for (newest, size) in zip(boundaries + [snapshot], table.buckets) {
                result.tables[index].buckets[result.bucket(of: newest)].add(size)
            }
        }
        return result
    }

    private func bucket(of version: Timestamp) -> Int { boundaries.firstIndex { version <= $0 } ?? boundaries.count }

    /// Returns the index of a table, which is added if it is missing.
    private mutating func insertTable(_ id: UInt8) -> Int {
        if let index = tables.firstIndex(where: { $0.id == id }) { return index }
        tables.append(Table(id: id, buckets: Array(repeating: RangeSize(), count: boundaries.count + 1)))
        return tables.count - 1
    }
}

/// The encoding, which is both sent and stored.
///
///     boundaries │ number of tables │ each: id │ replacements │ each bucket: keys, key bytes, value bytes
extension TableSizes {
    package var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBoundaries(boundaries)
        bytes.appendNumber(tables.count)
        for table in tables {
            bytes.append(table.id)
            for number in [table.replacements] + table.buckets.flatMap({ [$0.keys, $0.keyBytes, $0.valueBytes] }) {
                bytes.appendNumber(UInt64(truncatingIfNeeded: number))
            }
        }
        return bytes
    }

    package init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        try self.init(from: &reader)
        try reader.expectEnd("sizes")
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        boundaries = try reader.boundaries()
        for _ in 0..<(try reader.count("tables", upTo: 256)) {
            var table = Table(id: try reader.byte("table"), buckets: [], replacements: try reader.difference())
            for _ in 0...boundaries.count {
                var size = RangeSize()
                size.keys = try reader.difference()
                size.keyBytes = try reader.difference()
                size.valueBytes = try reader.difference()
                table.buckets.append(size)
            }
            tables.append(table)
        }
    }
}

extension [UInt8] {
    mutating func appendBoundaries(_ boundaries: [Timestamp]) {
        appendNumber(boundaries.count)
        for boundary in boundaries { appendTimestamp(boundary) }
    }
}

extension FieldReader {
    mutating func boundaries() throws(FieldError) -> [Timestamp] {
        var boundaries: [Timestamp] = []
        for _ in 0..<(try count("boundaries", upTo: 256)) { boundaries.append(try timestamp("boundary")) }
        return boundaries
    }

    fileprivate mutating func difference() throws(FieldError) -> Int {
        let difference = Int(truncatingIfNeeded: try number("size"))
        guard difference.magnitude < 1 << 54 else { throw FieldError("size", "must be below 2^54") }
        return difference
    }
}
