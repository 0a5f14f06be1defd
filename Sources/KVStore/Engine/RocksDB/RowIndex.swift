/// Finds the latest operation on each key of a table by a hash of the key: open addressing, half of the slots stay free.
struct RowIndex {
    /// An operation on a key, or a free slot.
    struct Entry {
        /// Of the key.
        var hash: UInt32 = 0
        /// One more than the offset of the operation; zero where the slot is free.
        var place: UInt32 = 0

        /// Where the operation begins.
        var begin: UInt32 { place - 1 }
    }

    private var slots: [Entry]
    /// How many keys there are.
    private(set) var keyCount = 0

    /// - Parameter keys: About how many keys will come. There may be more.
    init(keys: Int) { slots = [Entry](repeating: Entry(), count: Self.slotCount(for: keys)) }

    /// True if it has as much memory as a new one would get.
    func isMade(for keys: Int) -> Bool { slots.count == Self.slotCount(for: keys) }

    /// Makes the index empty and keeps its memory, for another table.
    mutating func removeAll() {
        slots.withUnsafeMutableBufferPointer { $0.update(repeating: Entry()) }
        keyCount = 0
    }

    static func hash(of key: UnsafeRawBufferPointer, with secret: UInt64 = KeyHash.secret) -> UInt32 {
        UInt32(truncatingIfNeeded: KeyHash.of(key, with: secret))
    }

    /// Notes operations in their order. Each takes the place of an earlier one on its key.
    ///
    /// - Parameter replaced: Gets the places of the earlier ones, if they begin at `start` or behind it: each once.
    mutating func note(
        _ operations: ArraySlice<Entry>,
        in bytes: UnsafeRawBufferPointer,
        addingTo replaced: inout [UInt32],
        from start: UInt32
    ) {
        makeSlots(for: keyCount + operations.count)
        var newKeys = 0
        // The slots are seldom in the processor's caches.
        for operation in operations { prefetch(operation.hash) }
        slots.withUnsafeMutableBufferPointer { slots in
            let mask = slots.count - 1
            for operation in operations {
                var number = Int(operation.hash) & mask
                while slots[number].place > 0, !Self.isSameKey(slots[number], operation, in: bytes) {
                    number = (number + 1) & mask
                }
                if slots[number].place == 0 {
                    newKeys += 1
                } else if slots[number].begin >= start {
                    replaced.append(slots[number].begin)
                }
                slots[number] = operation
            }
        }
        keyCount += newKeys
    }

    /// Starts to load the slot of a key into the processor's cache.
    func prefetch(_ hash: UInt32) { slots.prefetch(at: Int(hash) & (slots.count - 1)) }

    /// Where the latest operation on a key begins; nil where there is none.
    func latest(on key: UnsafeRawBufferPointer, _ hash: UInt32, in bytes: UnsafeRawBufferPointer) -> UInt32? {
        slots.withUnsafeBufferPointer { slots in
            let mask = slots.count - 1
            var number = Int(hash) & mask
            while slots[number].place > 0 {
                let slot = slots[number]
                if slot.hash == hash, KeyOrder.compare(RecentRow.key(at: slot.begin, in: bytes), key) == 0 {
                    return slot.begin
                }
                number = (number + 1) & mask
            }
            return nil
        }
    }

    private static func isSameKey(_ a: Entry, _ b: Entry, in bytes: UnsafeRawBufferPointer) -> Bool {
        a.hash == b.hash
            && KeyOrder.compare(RecentRow.key(at: a.begin, in: bytes), RecentRow.key(at: b.begin, in: bytes)) == 0
    }

    private static func slotCount(for keys: Int) -> Int {
        var count = 1_024
        while count < 2 * keys { count *= 2 }
        return count
    }

    private mutating func makeSlots(for keys: Int) {
        guard 2 * keys > slots.count else { return }
        let count = Self.slotCount(for: keys)
        var larger = [Entry](repeating: Entry(), count: count)
        larger.withUnsafeMutableBufferPointer { larger in
            for slot in slots where slot.place > 0 {
                var number = Int(slot.hash) & (count - 1)
                while larger[number].place > 0 { number = (number + 1) & (count - 1) }
                larger[number] = slot
            }
        }
        slots = larger
    }
}
