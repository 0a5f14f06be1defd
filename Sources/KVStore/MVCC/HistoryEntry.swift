import Raft

/// An earlier version of a key. Rows sort newest first, so seeking to a timestamp finds the version visible at it:
///
///     escaped key │ timestamp, bits inverted: 8 bytes │ kind: 1 byte
///
///     0 tombstone     the key was deleted
///     1 bytes         the value
///     2 counter end   sum │ born │ base: a counter's final state before it was overwritten, at the timestamp
///                     of its last addition
///     3 addition      delta │ bounds │ running sum: 8 bytes, optional
///
/// Each addition is an independent row, so one that arrives out of timestamp order is just another insert. A counter's
/// value at a timestamp is its sum minus all later additions:
///
///     current     sum 12, at 40
///     history     40: +2   30: +5   25: +4   20: +1          at 30: 12 − 2 = 10          at 27: 12 − 2 − 5 = 5
struct HistoryEntry: Hashable {
    let timestamp: Timestamp
    let content: Content
    /// A counter's value after this addition, so that a read need not visit the later ones. Only the keys of a
    /// ``Timeline`` have it, and only for additions that were applied in order.
    var runningSum: Int64?

    enum Content: Hashable {
        case tombstone
        case bytes(ArraySlice<UInt8>)
        case counterEnd(CounterState)
        case addition(TransactionDraft.Addition)
    }

    private enum Tag {
        static let tombstone: UInt8 = 0
        static let bytes: UInt8 = 1
        static let counterEnd: UInt8 = 2
        static let addition: UInt8 = 3
    }

    /// The length of the inverted timestamp and the kind.
    static let suffixBytes = 9

    init(_ content: Content, _ timestamp: Timestamp) {
        self.content = content
        self.timestamp = timestamp
    }

    /// Decodes the history row at the iterator's position.
    init(_ iterator: any EngineIterator) throws(FieldError) {
        let suffix = iterator.withKey { [UInt8](copying: $0.extracting(last: Self.suffixBytes)) }
        try self.init(suffix: suffix[...], value: iterator.value[...])
    }

    /// Decodes a row from its value and the part of its key after the user key.
    init(suffix: ArraySlice<UInt8>, value: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(suffix)
        timestamp = Timestamp(~(try reader.ordered("history timestamp", as: UInt64.self)))
        let tag = try reader.byte("history kind")
        try reader.expectEnd("history key")
        var fields = FieldReader(value)
        switch tag {
        case Tag.bytes:
            content = .bytes(value)
            return
        case Tag.tombstone: content = .tombstone
        case Tag.counterEnd: content = .counterEnd(try CounterState(from: &fields))
        case Tag.addition:
            content = .addition(try fields.addition())
            if fields.remaining > 0 { runningSum = try fields.fixed("history", as: Int64.self) }
        default: throw FieldError("history kind", "\(tag) is none of this version")
        }
        try fields.expectEnd("history")
    }

    fileprivate var tag: UInt8 {
        switch content {
        case .tombstone: Tag.tombstone
        case .bytes: Tag.bytes
        case .counterEnd: Tag.counterEnd
        case .addition: Tag.addition
        }
    }

    /// Appends the row's value.
    func appendValue(to bytes: inout [UInt8]) {
        switch content {
        case .tombstone: break
        case .bytes(let value): bytes.append(contentsOf: value)
        case .counterEnd(let counter): bytes.append(upTo: CounterState.sizeBytes) { counter.append(to: &$0) }
        case .addition(let addition):
            bytes.appendAddition(addition)
            if let runningSum { bytes.appendFixed(runningSum) }
        }
    }

    /// Returns a key that sorts after all versions newer than `timestamp` and before all others.
    static func seekKey(_ escaped: consuming [UInt8], at timestamp: Timestamp) -> [UInt8] {
        escaped.appendOrdered(~timestamp.rawValue)
        return escaped
    }

    /// Returns the timestamp in a row's key.
    static func timestamp(ofKey key: [UInt8]) throws(FieldError) -> Timestamp {
        var reader = FieldReader(key.suffix(suffixBytes))
        return Timestamp(~(try reader.ordered("history timestamp", as: UInt64.self)))
    }

    /// Splits a row's key, given without the partition prefix, into the user key and the suffix.
    static func parse(_ key: ArraySlice<UInt8>) throws(FieldError) -> (key: [UInt8], suffix: ArraySlice<UInt8>) {
        var reader = FieldReader(key.dropFirst())
        let user = try reader.escapedKey("history key", upTo: TransactionLimits.keyBytes)
        return (user, try reader.take(reader.remaining, "history key"))
    }
}

extension WriteBatch {
    /// Writes an entry and its encoded value to a user key's history.
    mutating func put(
        _ entry: HistoryEntry,
        _ value: ArraySlice<UInt8>,
        of key: ArraySlice<UInt8>,
        in partition: PartitionID
    ) {
        let inverted = ~entry.timestamp.rawValue
        let tag = entry.tag
        put(
            keyBytes: PartitionKeys.escapedBytes(key) + HistoryEntry.suffixBytes,
            valueBytes: value.count,
            key: { cursor in
                cursor.append(PartitionKeys.Space.history, escaped: key, of: partition)
                cursor.append(ordered: inverted)
                cursor.append(tag)
            },
            value: { $0.append(value) }
        )
    }
}
