import Raft

/// A key's latest version, stored as one row per key so that a single lookup finds it.
///
///     kind: 1 byte │ timestamp: 8 bytes │ content
///
///     0 tombstone   empty; kept until no older version remains that removing it would expose
///     1 bytes       the value
///     2 counter     sum: 8 bytes │ born: 8 bytes │ base: 8 bytes
///
/// A counter's timestamp is the greatest of its additions' timestamps, which need not be that of the last one applied.
struct CurrentVersion: Hashable {
    let timestamp: Timestamp
    let kind: Kind

    enum Kind: Hashable {
        case tombstone
        /// The value is not decoded with the header.
        case bytes
        case counter(CounterState)
    }

    private enum Tag {
        static let tombstone: UInt8 = 0
        static let bytes: UInt8 = 1
        static let counter: UInt8 = 2
    }

    /// The number of bytes before the value.
    static let headerBytes = 9

    init(_ kind: Kind, _ timestamp: Timestamp) {
        self.kind = kind
        self.timestamp = timestamp
    }

    /// Decodes a row, except for the value of a `bytes` row.
    init(row: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(row)
        let tag = try reader.byte("version kind")
        timestamp = try reader.timestamp("version timestamp")
        switch tag {
        case Tag.tombstone: kind = .tombstone
        case Tag.bytes:
            kind = .bytes
            return
        case Tag.counter: kind = .counter(try CounterState(from: &reader))
        case let tag: throw FieldError("version kind", "\(tag) is none of this version")
        }
        try reader.expectEnd("version")
    }

    /// Decodes a row without copying its value.
    init(row: Span<UInt8>) throws(FieldError) {
        let short = [UInt8](copying: row.extracting(first: Self.headerBytes + CounterState.sizeBytes + 1))
        try self.init(row: short[...])
    }

    /// Returns a row's timestamp without decoding the rest.
    static func timestamp(of row: Span<UInt8>) throws(FieldError) -> Timestamp {
        guard row.count >= headerBytes else { throw FieldError("version", "must be complete") }
        var number: UInt64 = 0
        for index in 0..<8 { number |= UInt64(row[index + 1]) << UInt64(8 * index) }
        return Timestamp(number)
    }

    /// The encoded size of a tombstone or counter.
    var rowBytes: Int {
        if case .counter = kind { Self.headerBytes + CounterState.sizeBytes } else { Self.headerBytes }
    }

    /// Encodes a tombstone or counter.
    func append(to row: inout ByteCursor) {
        switch kind {
        case .tombstone:
            row.append(Tag.tombstone)
            row.append(number: timestamp.rawValue)
        case .counter(let counter):
            row.append(Tag.counter)
            row.append(number: timestamp.rawValue)
            counter.append(to: &row)
        case .bytes: preconditionFailure("a bytes row must be encoded with its value")
        }
    }

    /// Returns the encoded row for a byte value.
    static func row(_ value: ArraySlice<UInt8>, _ timestamp: Timestamp) -> [UInt8] {
        var row: [UInt8] = []
        row.append(upTo: headerBytes + value.count) { append(value, timestamp, to: &$0) }
        return row
    }

    /// Encodes the row for a byte value.
    fileprivate static func append(_ value: ArraySlice<UInt8>, _ timestamp: Timestamp, to row: inout ByteCursor) {
        row.append(Tag.bytes)
        row.append(number: timestamp.rawValue)
        row.append(value)
    }

    static func isTombstone(_ row: Span<UInt8>) -> Bool { row.count > 0 && row[0] == Tag.tombstone }

    /// Returns the ``StoredEntry/storedBytes`` of a row, zero for a tombstone, or nil for an unknown kind.
    static func valueBytes(of row: Span<UInt8>) -> Int? {
        guard row.count >= headerBytes else { return nil }
        switch row[0] {
        case Tag.tombstone: return 0
        case Tag.bytes: return row.count - headerBytes
        case Tag.counter: return 8
        default: return nil
        }
    }

    /// Returns a row's entry, and copies at most `valueBytes` of its value.
    static func entry(of row: Span<UInt8>, valueBytes: Int?) throws(FieldError) -> StoredEntry? {
        let version = try timestamp(of: row)
        guard row[0] == Tag.bytes else { return try CurrentVersion(row: row).entry(row: []) }
        let value = row.extracting(droppingFirst: headerBytes)
        let prefix = [UInt8](copying: value.extracting(first: valueBytes ?? .max))
        return StoredEntry(prefix: prefix, omittedBytes: value.count - prefix.count, version: version)
    }

    /// Whether the key has a value.
    var exists: Bool { kind != .tombstone }

    /// Returns the entry that readers see, or nil for a tombstone.
    func entry(row: ArraySlice<UInt8>) -> StoredEntry? {
        switch kind {
        case .tombstone: nil
        case .bytes: StoredEntry(.bytes(Array(row.dropFirst(Self.headerBytes))), version: timestamp)
        case .counter(let counter): StoredEntry(.counter(counter.sum), version: timestamp)
        }
    }
}

extension WriteBatch {
    /// Writes a byte value as a user key's latest version.
    mutating func putCurrent(
        _ key: ArraySlice<UInt8>,
        _ value: ArraySlice<UInt8>,
        _ timestamp: Timestamp,
        in partition: PartitionID
    ) {
        putCurrent(key, rowBytes: CurrentVersion.headerBytes + value.count, in: partition) { row in
            CurrentVersion.append(value, timestamp, to: &row)
        }
    }

    /// Writes a user key's latest version.
    mutating func putCurrent(_ key: ArraySlice<UInt8>, _ latest: LatestVersion, in partition: PartitionID) {
        if case .bytes = latest.version.kind {
            putCurrent(key, rowBytes: latest.row.count, in: partition) { $0.append(latest.row[...]) }
        } else {
            let version = latest.version
            putCurrent(key, rowBytes: version.rowBytes, in: partition) { version.append(to: &$0) }
        }
    }

    @inline(__always)
    private mutating func putCurrent(
        _ key: ArraySlice<UInt8>,
        rowBytes: Int,
        in partition: PartitionID,
        row: (inout ByteCursor) -> Void
    ) {
        put(
            keyBytes: PartitionKeys.prefixBytes + key.count,
            valueBytes: rowBytes,
            key: { cursor in
                cursor.append(PartitionKeys.Space.current, of: partition)
                cursor.append(key)
            },
            value: row
        )
    }
}

/// The state of a counter between two exclusive writes.
struct CounterState: Hashable {
    /// The sum of all additions.
    var sum: Int64
    /// The timestamp of the earliest addition. Before it, the key had another value or none.
    var born: Timestamp
    /// The timestamp of the preceding write, or zero if there was none. Every addition is later.
    let base: Timestamp

    static let sizeBytes = 24

    func append(to bytes: inout ByteCursor) {
        bytes.append(number: sum)
        bytes.append(number: born.rawValue)
        bytes.append(number: base.rawValue)
    }

    init(sum: Int64, born: Timestamp, base: Timestamp) {
        self.sum = sum
        self.born = born
        self.base = base
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        sum = try reader.fixed("sum", as: Int64.self)
        born = try reader.timestamp("born")
        base = try reader.timestamp("base")
    }
}
