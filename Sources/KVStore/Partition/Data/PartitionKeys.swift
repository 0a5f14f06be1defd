public import Raft

/// The layout of one partition's keys in an engine shared by many partitions.
///
///     2 │ partition: 8 bytes, big-endian │ 1                       the applied state
///                                        │ 2 │ slot: 2 bytes       remembered commands
///                                        │ 3 │ key                 plain, non-transactional values
///                                        │ 4 │ key                 latest versions, ``CurrentVersion``
///                                        │ 5 │ key, escaped │ …    earlier versions, ``HistoryEntry``
///                                        │ 6 │ key, escaped │ …    transaction records, ``TransactionRecord``
///                                        │ 7 │ key, escaped │ …    key intents, ``KeyIntent``, and packed parts
///                                        │ 8 │ key, escaped │ …    range intents, ``RangeIntent``
///                                        │ 9                       metadata, ``PartitionMetadata``
///                                        │ 12 │ namespace │ …      writes by time, ``Timeline``
///
/// User keys keep their order in spaces 3 to 8. A partition's keys are contiguous, starting with its applied state. Keys
/// whose first byte is not 2 belong to the node.
public struct PartitionKeys: Hashable, Sendable {
    public let partition: PartitionID
    /// The prefix of all the partition's keys.
    let prefix: [UInt8]
    /// The prefix of plain user keys.
    let userPrefix: [UInt8]
    /// The prefix of latest versions.
    let currentPrefix: [UInt8]
    /// The key of the applied state.
    let state: [UInt8]
    /// The key of the partition's metadata.
    let facts: [UInt8]

    /// The byte after the prefix, which selects a key space.
    enum Space {
        static let state: UInt8 = 1
        static let remembered: UInt8 = 2
        static let user: UInt8 = 3
        static let current: UInt8 = 4
        static let history: UInt8 = 5
        static let records: UInt8 = 6
        static let intents: UInt8 = 7
        static let rangeIntents: UInt8 = 8
        static let facts: UInt8 = 9
        static let timeline: UInt8 = 12
    }

    fileprivate static let partitions: UInt8 = 2

    /// The length of the prefix, including the space byte.
    static let prefixBytes = 10

    public init(_ partition: PartitionID) {
        self.partition = partition
        prefix = withUnsafeBytes(of: partition.rawValue.bigEndian) { [Self.partitions] + $0 }
        userPrefix = prefix + [Space.user]
        currentPrefix = prefix + [Space.current]
        state = prefix + [Space.state]
        facts = prefix + [Space.facts]
    }

    /// The range of all the partition's keys.
    public var range: KeyRange {
        let next = partition.rawValue &+ 1
        guard next != 0 else { return KeyRange(prefix, [Self.partitions + 1]) }
        return KeyRange(prefix, PartitionKeys(PartitionID(next)).prefix)
    }

    /// The key range of the remembered commands.
    var remembered: KeyRange { KeyRange(prefix + [Space.remembered], userPrefix) }

    /// Returns the key of a remembered command. The slot must be below ``CommandLimits/rememberedCommands``.
    func remembered(slot: Int) -> [UInt8] {
        var key: [UInt8] = []
        key.append(upTo: Self.rememberedBytes) { $0.append(rememberedAt: slot, in: partition) }
        return key
    }

    /// The length of a remembered command's key.
    fileprivate static let rememberedBytes = prefixBytes + 2

    /// The range of all keys after the applied state.
    var afterState: KeyRange { KeyRange(prefix + [Space.remembered], range.upper) }

    /// Returns the engine key of a plain user key.
    func user(_ key: ArraySlice<UInt8>) -> [UInt8] {
        var joined: [UInt8] = []
        joined.reserveCapacity(userPrefix.count + key.count)
        joined.append(contentsOf: userPrefix)
        joined.append(contentsOf: key)
        return joined
    }

    /// Returns the engine range of the user keys in `from..<upTo`, or to the end of the partition if `upTo` is nil. The
    /// range is empty if the bounds are out of order.
    func userRange(from: ArraySlice<UInt8>, upTo: ArraySlice<UInt8>?) -> KeyRange {
        let lower = user(from)
        guard let upTo else { return KeyRange(lower, currentPrefix) }
        return KeyOrder.compare(from, upTo) < 0 ? KeyRange(lower, user(upTo)) : KeyRange(lower, lower)
    }
}

extension ByteCursor {
    /// Appends the prefix of a key space, which takes ``PartitionKeys/prefixBytes``.
    mutating func append(_ space: UInt8, of partition: PartitionID) {
        append(PartitionKeys.partitions)
        append(ordered: partition.rawValue)
        append(space)
    }

    fileprivate mutating func append(rememberedAt slot: Int, in partition: PartitionID) {
        append(PartitionKeys.Space.remembered, of: partition)
        append(ordered: UInt16(slot))
    }
}

extension WriteBatch {
    /// Puts the row of a remembered command.
    mutating func put(rememberedAt slot: Int, _ row: ArraySlice<UInt8>, in partition: PartitionID) {
        put(
            keyBytes: PartitionKeys.rememberedBytes,
            valueBytes: row.count,
            key: { $0.append(rememberedAt: slot, in: partition) },
            value: { $0.append(row) }
        )
    }
}
