import Raft

/// A partition's record of a transaction, stored under a user key and the transaction ID:
///
///     escaped key │ id: 16 bytes, big-endian  ──▶  state: 1 byte │ until: 8 bytes │ …
///
///     1 pending       expires: 8 bytes
///     2 committed     timestamp: 8 bytes │ settled │ participants
///     3 rolled back
///
/// The record under the **primary** key decides the transaction's outcome. One-round transactions write one too, so
/// that a caller can resolve an unknown outcome. The record under an **anchor**, the primary key of a step's own part,
/// holds the outcome that a participant received, so a late step finds it and is not executed again. A rollback may
/// arrive before any step and blocks later ones.
struct TransactionRecord: Hashable {
    var state: State
    /// An upper bound on the deadlines of steps that may be in flight. The record must be kept until then.
    var until: Timestamp

    enum State: Hashable {
        case pending(expires: Timestamp)
        /// `isSettled` is true once no participant needs to query the outcome.
        case committed(Timestamp, isSettled: Bool, participants: [[UInt8]])
        case rolledBack
    }

    private enum Tag {
        static let pending: UInt8 = 1
        static let committed: UInt8 = 2
        static let rolledBack: UInt8 = 3
    }

    init(_ state: State, until: Timestamp) {
        self.state = state
        self.until = until
    }

    init(row: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(row)
        let tag = try reader.byte("record state")
        until = try reader.timestamp("record until")
        switch tag {
        case Tag.pending: state = .pending(expires: try reader.timestamp("record expires"))
        case Tag.committed:
            let timestamp = try reader.timestamp("record timestamp")
            let isSettled = try reader.flag("record settled")
            state = .committed(timestamp, isSettled: isSettled, participants: try reader.participants())
        case Tag.rolledBack: state = .rolledBack
        default: throw FieldError("record state", "\(tag) is none of this version")
        }
        try reader.skipLaterFields()
    }

    /// Appends the encoded row.
    ///
    /// - Throws: If the participants exceed their limits.
    func encode(into row: inout [UInt8]) throws(FieldError) {
        switch state {
        case .pending(let expires):
            row.append(Tag.pending)
            row.appendTimestamp(until)
            row.appendTimestamp(expires)
        case .committed(let timestamp, let isSettled, let participants):
            row.append(Tag.committed)
            row.appendTimestamp(until)
            row.appendTimestamp(timestamp)
            row.append(isSettled ? 1 : 0)
            try row.appendParticipants(participants)
        case .rolledBack:
            row.append(Tag.rolledBack)
            row.appendTimestamp(until)
        }
    }

    /// The outcome reported to queries.
    var outcome: TransactionOutcome {
        switch state {
        case .pending(let expires): .pending(expires: expires)
        case .committed(let timestamp, _, _): .committed(timestamp)
        case .rolledBack: .rolledBack
        }
    }

    var isPending: Bool { if case .pending = state { true } else { false } }

    /// Whether the record can be garbage-collected when records from before `limit` are.
    func isOver(before limit: Timestamp) -> Bool {
        switch state {
        case .pending: false
        case .committed(let timestamp, let isSettled, _): isSettled && timestamp < limit && until < limit
        case .rolledBack: until < limit
        }
    }
}

extension PartitionKeys {
    /// Returns the engine key of a transaction's record under its primary or an anchor.
    func record(_ key: [UInt8], _ id: TransactionID) -> [UInt8] { record(key[...], id) }

    func record(_ key: ArraySlice<UInt8>, _ id: TransactionID) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(upTo: Self.recordBytes(key)) { $0.append(recordOf: id, at: key, in: partition) }
        return bytes
    }

    /// Returns the length of a record's engine key.
    fileprivate static func recordBytes(_ key: ArraySlice<UInt8>) -> Int {
        escapedBytes(key) + MemoryLayout<UInt128>.size
    }

    /// Returns the transaction ID in a record's engine key.
    static func recordID(ofKey key: [UInt8]) throws(FieldError) -> TransactionID {
        var reader = FieldReader(key.suffix(MemoryLayout<UInt128>.size))
        return TransactionID(try reader.ordered("record id", as: UInt128.self))
    }

    /// Splits a record's key, given without the partition prefix, into the user key and the transaction ID.
    static func recordKey(_ key: ArraySlice<UInt8>) throws(FieldError) -> (key: [UInt8], id: TransactionID) {
        var reader = FieldReader(key.dropFirst())
        let user = try reader.escapedKey("record key", upTo: TransactionLimits.keyBytes)
        let id = TransactionID(try reader.ordered("record id", as: UInt128.self))
        try reader.expectEnd("record key")
        return (user, id)
    }
}

extension ByteCursor {
    fileprivate mutating func append(recordOf id: TransactionID, at key: ArraySlice<UInt8>, in partition: PartitionID) {
        append(PartitionKeys.Space.records, escaped: key, of: partition)
        append(ordered: id.rawValue)
    }
}

extension WriteBatch {
    /// Writes an encoded transaction record under a user key.
    mutating func put(
        recordOf id: TransactionID,
        at key: ArraySlice<UInt8>,
        _ row: ArraySlice<UInt8>,
        in partition: PartitionID
    ) {
        put(
            keyBytes: PartitionKeys.recordBytes(key),
            valueBytes: row.count,
            key: { $0.append(recordOf: id, at: key, in: partition) },
            value: { $0.append(row) }
        )
    }
}

extension Timestamp {
    /// Adds a duration, saturating at the maximum timestamp. Use it for unvalidated input.
    func advancedOrMax(by duration: Duration) -> Timestamp {
        let more = UInt64(Swift.max(0, duration.nanoseconds / 1_000_000)) << Self.counterBits
        let (sum, overflow) = rawValue.addingReportingOverflow(more)
        return overflow ? .max : Timestamp(sum)
    }
}
