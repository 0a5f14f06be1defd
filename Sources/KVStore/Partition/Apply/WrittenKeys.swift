import Raft

/// An approximate map from keys to the entry that last wrote them. For almost every key, it can prove without an engine
/// read that the key was not written after a given entry.
///
///     slot     tag of the last key written │ entry that wrote it │ last entry that wrote another key of this slot
///
/// False positives occur if keys that share a slot were written recently. There are no false negatives.
struct WrittenKeys {
    private static let slotCount = 2_048

    /// Packed into eight bytes, so that more slots fit in the CPU caches.
    private struct Slot {
        /// A 16-bit tag from the checksum and two 24-bit entry offsets, relative to the start.
        private var bits: UInt64 = 0

        /// The largest representable entry offset.
        static let lastEntry: UInt64 = 1 << 24 - 1

        /// Returns the offset of the last entry that may have written the key with this checksum.
        func entry(ofKeyWith checksum: UInt32) -> UInt64 {
            bits >> 48 == Self.tag(checksum) ? bits >> 24 & Self.lastEntry : bits & Self.lastEntry
        }

        mutating func note(_ checksum: UInt32, by entry: UInt64) {
            let tag = Self.tag(checksum)
            let others = bits >> 48 == tag ? bits & Self.lastEntry : bits >> 24 & Self.lastEntry
            bits = tag << 48 | entry << 24 | others
        }

        /// Returns the tag: checksum bits that do not select the slot.
        private static func tag(_ checksum: UInt32) -> UInt64 { UInt64(checksum >> 16) }
    }

    /// Writes up to this index are unknown.
    private var start: LogIndex
    /// Allocated on the first write.
    private var slots: [Slot] = []

    /// Creates a map that tracks the entries after `start`.
    init(after start: LogIndex) { self.start = start }

    /// Records that an entry writes a key. Entries must be recorded in log order.
    mutating func note(_ key: ArraySlice<UInt8>, at index: LogIndex) { note(Self.checksum(of: key), at: index) }

    /// Records that an entry writes a transaction's record, under any key.
    mutating func note(recordOf id: TransactionID, at index: LogIndex) { note(Self.checksum(of: id), at: index) }

    private mutating func note(_ checksum: UInt32, at index: LogIndex) {
        if index.rawValue - start.rawValue > Slot.lastEntry { self = WrittenKeys(after: index.previous) }
        if slots.isEmpty { slots = [Slot](repeating: Slot(), count: Self.slotCount) }
        slots[Self.slot(of: checksum)].note(checksum, by: index.rawValue - start.rawValue)
    }

    /// Returns false only if no entry after `index` has written the key.
    func mayHave(_ key: ArraySlice<UInt8>, after index: LogIndex) -> Bool {
        mayHave(Self.checksum(of: key), after: index)
    }

    /// Returns false only if no entry after `index` has written the transaction's record.
    func mayHave(recordOf id: TransactionID, after index: LogIndex) -> Bool {
        mayHave(Self.checksum(of: id), after: index)
    }

    private func mayHave(_ checksum: UInt32, after index: LogIndex) -> Bool {
        guard index >= start else { return true }
        if slots.isEmpty { return false }
        return slots[Self.slot(of: checksum)].entry(ofKeyWith: checksum) > index.rawValue - start.rawValue
    }

    private static func slot(of checksum: UInt32) -> Int { Int(checksum) & (slotCount - 1) }

    /// A fixed checksum, because a per-process hash seed would make the engine reads of a simulation nondeterministic.
    private static func checksum(of key: ArraySlice<UInt8>) -> UInt32 { key.withUnsafeBytes { Checksum.of($0) } }

    private static func checksum(of id: TransactionID) -> UInt32 {
        withUnsafeBytes(of: id.rawValue.littleEndian) { Checksum.of($0) }
    }
}
