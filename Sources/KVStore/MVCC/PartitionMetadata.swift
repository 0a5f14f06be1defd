import Raft

/// A partition's replicated metadata.
///
///     version: 1 byte │ safe point: 8 bytes │ records: 8 bytes │ reserved: 8 bytes
///     sweep: 0, or 1 and a position │ descriptor: 0, or 1 and partition, epoch, lower, upper │ later fields
///
///     later field 1   the position of the pass over records, if one is under way; from feature level 3 on
///     later field 2   the ``Handover`` of a split, until its rows are released
///     later field 3   the key from which a merge continues
///     later field 4   empty; present once the partition is fenced
///     later field 8   the ``Timeline``: empty while it is recording, then a timestamp; from feature level 6 on
///     later field 9   the same for the handover
public struct PartitionMetadata: Hashable, Sendable {
    /// The keys that the partition owns. Nil until assigned, which is equivalent to all keys at epoch 0.
    public internal(set) var descriptor: PartitionDescriptor?
    /// The garbage collection safe point. Reads below it are no longer supported.
    public internal(set) var safePoint = Timestamp.zero
    /// Transaction records from before this timestamp may have been collected. Steps with an earlier deadline are
    /// rejected.
    public internal(set) var records = Timestamp.zero
    /// Timestamps below this may have been issued. Used only in the meta partition.
    public internal(set) var reserved = Timestamp.zero
    /// The cursor at which garbage collection resumes, in the form that
    /// ``TransactionCommand/collect(safePoint:records:from:limit:)`` takes. Nil if the last pass finished.
    public internal(set) var sweep: [UInt8]?
    /// The same for the separate pass over transaction records.
    var recordSweep: [UInt8]?
    var handover: Handover?
    /// While the rows of the right neighbour arrive, the ``MergePage/from`` of the next page.
    var intake: [UInt8]?
    /// Whether the partition has given up all its keys, to be merged into its left neighbour.
    var isFenced = false
    var timeline = Timeline.off

    static let version: UInt8 = 1

    init() {}

    /// The epoch that requests must specify.
    public var epoch: UInt64 { descriptor?.epoch ?? 0 }

    /// Whether the partition has rows of keys that it does not own. Garbage collection must not touch them, and pauses.
    var isRepartitioning: Bool { handover != nil || intake != nil || isFenced }

    /// Whether the partition owns `key`.
    public func owns(_ key: [UInt8]) -> Bool { !isFenced && descriptor?.range.contains(key) ?? true }

    func owns(_ key: ArraySlice<UInt8>) -> Bool {
        !isFenced && key.withUnsafeBytes { key in descriptor?.range.contains(key) ?? true }
    }

    /// Whether the partition owns all keys in `range`.
    public func owns(_ range: KeyRange) -> Bool {
        if isFenced { return false }
        guard let own = descriptor?.range else { return true }
        return KeyOrder.compare(own.lower, range.lower) <= 0 && KeyOrder.compare(range.upper, own.upper) <= 0
    }

    func encoded() throws(FieldError) -> [UInt8] {
        var bytes: [UInt8] = [Self.version]
        bytes.appendTimestamp(safePoint)
        bytes.appendTimestamp(records)
        bytes.appendTimestamp(reserved)
        bytes.appendOptionalString(sweep.map { $0[...] })
        bytes.append(descriptor == nil ? 0 : 1)
        try descriptor?.encode(into: &bytes)
        if let recordSweep {
            bytes.appendNumber(1)
            bytes.appendString(recordSweep[...])
        }
        if let handover {
            var field: [UInt8] = []
            try handover.encode(into: &field)
            bytes.appendNumber(2)
            bytes.appendString(field[...])
        }
        if let intake {
            bytes.appendNumber(3)
            bytes.appendString(intake[...])
        }
        if isFenced { bytes += [4, 0] }
        timeline.append(asLaterField: 8, to: &bytes)
        handover?.timeline.append(asLaterField: 9, to: &bytes)
        return bytes
    }

    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("facts version", upTo: Self.version)
        safePoint = try reader.timestamp("safe point")
        records = try reader.timestamp("records")
        reserved = try reader.timestamp("reserved")
        sweep = try reader.flag("sweep") ? try reader.garbageCollectionCursor("sweep").encoded : nil
        descriptor = try reader.flag("descriptor") ? try PartitionDescriptor(from: &reader) : nil
        let start = reader
        func later(_ number: UInt64) throws(FieldError) -> ArraySlice<UInt8>? {
            var fields = start
            return try fields.laterField(number)
        }
        intake = try later(3).map { Array($0) }
        isFenced = try later(4) != nil
        handover = try later(2).map { field throws(FieldError) in
            var reader = FieldReader(field)
            return try Handover(from: &reader)
        }
        timeline = try Timeline(laterField: later(8))
        handover?.timeline = try Timeline(laterField: later(9))
        recordSweep = try reader.laterField(1).map { field throws(FieldError) in
            try GarbageCollectionCursor(Array(field)).encoded
        }
    }
}
