import Raft

/// Validates a snapshot's content: keys ascend and match their key space, values are within limits, and nothing is
/// missing at the end. The sender may be faulty, and its data is about to replace this replica's.
struct SnapshotContent {
    private let keys: PartitionKeys
    private var lastKey: ArraySlice<UInt8> = []
    private var remembered = 0
    private var entries: UInt64 = 0
    private var bytes: UInt64 = 0

    init(_ keys: PartitionKeys) { self.keys = keys }

    /// A validated body of entries.
    struct Checked {
        fileprivate let body: [UInt8]
        /// The validator's state after this body.
        let after: SnapshotContent

        /// Calls `visit` with each key, without the partition's prefix, and its value.
        func forEachEntry(
            _ visit: (ArraySlice<UInt8>, ArraySlice<UInt8>) throws(EngineError) -> Void
        ) throws(EngineError) {
            var reader = FieldReader(body)
            while let (key, value) = try? SnapshotContent.nextEntry(&reader) { try visit(key, value) }
        }
    }

    /// Validates a body of entries.
    func checking(_ body: [UInt8], in state: AppliedState) throws(SnapshotError) -> Checked {
        var after = self
        do {
            try after.check(body, in: state)
        } catch {
            throw .malformed(error)
        }
        return Checked(body: body, after: after)
    }

    /// Validates the last chunk's body.
    func checkEnd(_ body: [UInt8], in state: AppliedState) throws(SnapshotError) {
        do throws(FieldError) {
            var reader = FieldReader(body)
            guard try reader.number("entries") == entries else {
                throw FieldError("entries", "must match the total read")
            }
            guard try reader.number("bytes") == bytes else { throw FieldError("bytes", "must match the total read") }
            try reader.skipLaterFields()
            guard remembered == state.rememberedNow else {
                throw FieldError("remembered commands", "must match the applied state's count")
            }
        } catch {
            throw .malformed(error)
        }
    }

    private mutating func check(_ body: [UInt8], in state: AppliedState) throws(FieldError) {
        var reader = FieldReader(body)
        guard reader.remaining > 0 else { throw FieldError("body", "must hold an entry") }
        while let (key, value) = try Self.nextEntry(&reader) {
            guard KeyOrder.compare(lastKey, key) < 0 else { throw FieldError("key", "must be in ascending order") }
            switch key.first {
            case PartitionKeys.Space.remembered: try checkRemembered(key, value, in: state)
            case PartitionKeys.Space.user: try Self.checkUser(key, value)
            case let space?: try Self.checkTransactional(space, key, value)
            default: throw FieldError("key", "must be of a kind that this version knows")
            }
            lastKey = key
            entries += 1
            bytes += UInt64(key.count + value.count)
        }
        // Copy the key, so that it does not retain the whole body.
        lastKey = Array(lastKey)[...]
    }

    private static func checkUser(_ key: ArraySlice<UInt8>, _ value: ArraySlice<UInt8>) throws(FieldError) {
        guard key.count <= CommandLimits.keyBytes + 1 else {
            throw FieldError("key", "must be at most \(CommandLimits.keyBytes) bytes")
        }
        guard value.count <= CommandLimits.valueBytes else {
            throw FieldError("value", "must be at most \(CommandLimits.valueBytes) bytes")
        }
    }

    /// Checks that a version, record, intent or metadata row decodes.
    private static func checkTransactional(
        _ space: UInt8,
        _ key: ArraySlice<UInt8>,
        _ value: ArraySlice<UInt8>
    ) throws(FieldError) {
        switch space {
        case PartitionKeys.Space.current:
            guard 1...TransactionLimits.keyBytes ~= key.count - 1 else {
                throw FieldError("key", "must be from 1 to \(TransactionLimits.keyBytes) bytes")
            }
            _ = try CurrentVersion(row: value)
        case PartitionKeys.Space.history:
            _ = try HistoryEntry(suffix: try HistoryEntry.parse(key).suffix, value: value)
        case PartitionKeys.Space.records:
            _ = try PartitionKeys.recordKey(key)
            _ = try TransactionRecord(row: value)
        case PartitionKeys.Space.intents:
            if try IntentTable.Part(packedAt: key, row: value) == nil { _ = try KeyIntent(key: key, row: value) }
        case PartitionKeys.Space.rangeIntents: _ = try RangeIntent(key: key, row: value)
        case PartitionKeys.Space.timeline: _ = try ChangeList.Write(timelineRow: key)
        case PartitionKeys.Space.facts where key.count == 1: _ = try PartitionMetadata(encoded: value)
        default: throw FieldError("key", "must be of a kind that this version knows")
        }
    }

    /// The maximum key size in any space, without the partition prefix. A range intent holds two escaped keys.
    static let keyBytes = 4 * TransactionLimits.keyBytes + 64
    /// The maximum value size: an intent's value plus its holder.
    static let valueBytes = TransactionLimits.largeValueBytes + (64 << 10)

    /// Returns the next entry, or nil at the end.
    private static func nextEntry(
        _ reader: inout FieldReader
    ) throws(FieldError) -> (key: ArraySlice<UInt8>, value: ArraySlice<UInt8>)? {
        guard reader.remaining > 0 else { return nil }
        let key = try reader.string("key", upTo: keyBytes)
        return (key, try reader.string("value", upTo: valueBytes))
    }

    private mutating func checkRemembered(
        _ key: ArraySlice<UInt8>,
        _ value: ArraySlice<UInt8>,
        in state: AppliedState
    ) throws(FieldError) {
        guard remembered < state.rememberedNow, keys.prefix + key == keys.remembered(slot: remembered) else {
            throw FieldError("remembered commands", "must match the applied state's count")
        }
        guard try RememberedCommand(encoded: value).index <= state.position.index else {
            throw FieldError("remembered index", "must not exceed the applied index")
        }
        remembered += 1
    }
}
