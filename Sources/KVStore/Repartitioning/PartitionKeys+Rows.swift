import Raft

extension PartitionKeys {
    /// The spaces whose rows are stored under user keys, and follow them to another partition. Plain values do not:
    /// they are addressed by partition.
    static let movingSpaces = Space.current...Space.rangeIntents

    /// Returns the engine ranges of all rows that are stored under the user keys in `range`, in ascending order.
    func rows(in range: KeyRange) -> [KeyRange] {
        Self.movingSpaces.map { space in
            if space == Space.current { return KeyRange(current(range.lower), current(range.upper)) }
            return KeyRange(escapedRange(space, from: range.lower).lower, escapedRange(space, from: range.upper).lower)
        }
    }

    /// Returns the key that another partition's row has in this one.
    func adopting(_ engineKey: [UInt8]) -> [UInt8] { prefix + engineKey.dropFirst(prefix.count) }

    /// Returns the user key under which a row of one of the ``movingSpaces`` is stored.
    func userKey(ofRow engineKey: [UInt8]) throws(FieldError) -> [UInt8] {
        var reader = FieldReader(engineKey.dropFirst(prefix.count))
        if try reader.byte("space") == Space.current { return Array(engineKey.dropFirst(Self.prefixBytes)) }
        return try reader.escapedKey("key", upTo: TransactionLimits.keyBytes)
    }
}
