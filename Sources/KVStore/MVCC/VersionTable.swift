import Raft

/// A hash table of latest versions with two generations. Rows are young if they were set or read since the last
/// eviction.
///
///     slots   0 │ hash bits, 2 │ 0 │ 0 │ hash bits, 1 │ …
///                 row index + 1, with linear probing and a load factor of at most 1/2
///     rows    0 │ 1 │ … │ 17 │ 18 │ …
///             older       younger
///
/// When the young generation is full, the old one is evicted and the young one becomes old. Single rows can be evicted
/// too, but their memory is reclaimed only then.
///
/// Most lookups are misses, and nearly all of those read only the slots.
struct VersionTable {
    /// A borrowed key and its hash. Valid only as long as its bytes are.
    struct Key {
        let bytes: UnsafeRawBufferPointer
        let partition: PartitionID
        let hash: UInt64

        init(_ bytes: UnsafeRawBufferPointer, in partition: PartitionID) {
            self.bytes = bytes
            self.partition = partition
            hash = KeyHash.of(bytes) ^ partition.rawValue &* 0x9E37_79B9_7F4A_7C15
        }
    }

    private struct Row {
        let hash: UInt64
        let partition: PartitionID
        /// The key's byte range in ``keys``.
        let key: Range<UInt32>
        /// Nil if the row was evicted or superseded by a younger one.
        var latest: LatestVersion?
    }

    /// The low log2(`slots.count`) bits of a slot hold the row number. The remaining bits come from the hash.
    private var slots: [UInt32] = []
    private var rows: [Row] = []
    /// The keys of all rows, stored contiguously for cache locality and to avoid per-key allocations.
    private var keys: [UInt8] = []
    /// The number of rows in the old generation.
    private var olderCount = 0
    /// The approximate memory used by the young generation.
    private var youngerBytes = 0
    private let halfBytes: Int

    /// The approximate overhead of a row, excluding its key and value.
    private static let rowBytes = 128

    /// - Parameter halfBytes: The approximate memory limit of one generation.
    init(halfBytes: Int) { self.halfBytes = halfBytes }

    /// Returns a key's latest version, or nil on a miss.
    mutating func latest(at key: Key) -> LatestVersion? {
        guard let slot = slot(of: key) else { return nil }
        let rowIndex = rowIndex(in: slot)
        guard let latest = rows[rowIndex].latest else { return nil }
        if rowIndex < olderCount { promote(latest, at: slot) }
        return latest
    }

    mutating func set(_ latest: LatestVersion, at key: Key) {
        guard let slot = slot(of: key) else {
            let part = addKey(key.bytes)
            return add(Row(hash: key.hash, partition: key.partition, key: part, latest: latest), at: nil)
        }
        let rowIndex = rowIndex(in: slot)
        if rowIndex < olderCount { return promote(latest, at: slot) }
        youngerBytes += latest.row.count - (rows[rowIndex].latest?.row.count ?? 0)
        rows[rowIndex].latest = latest
        evictOlderIfFull()
    }

    mutating func forget(_ key: Key) {
        guard let slot = slot(of: key) else { return }
        let rowIndex = rowIndex(in: slot)
        if rowIndex >= olderCount { youngerBytes -= rows[rowIndex].latest?.row.count ?? 0 }
        rows[rowIndex].latest = nil
    }

    // MARK: Prefetching

    /// The first of three prefetch stages for a lookup. Each stage reads the memory that the previous one prefetched.
    func prefetchSlot(for hash: UInt64) { slots.prefetch(at: Int(truncatingIfNeeded: hash) & (slots.count - 1)) }

    /// The second stage. Returns the index of the row that probably has the key, or nil on a miss.
    func prefetchRow(for hash: UInt64) -> Int? {
        if slots.isEmpty { return nil }
        let last = slots.count - 1
        let mark = mark(of: hash)
        var slot = Int(truncatingIfNeeded: hash) & last
        while slots[slot] > 0, Int(slots[slot] ^ mark) > last { slot = (slot + 1) & last }
        guard slots[slot] > 0 else { return nil }
        rows.prefetch(at: rowIndex(in: slot))
        return rowIndex(in: slot)
    }

    /// The third stage.
    func prefetchKey(ofRowAt rowIndex: Int) {
        keys.prefetch(at: Int(rows[rowIndex].key.lowerBound))
        keys.prefetch(at: Int(rows[rowIndex].key.upperBound) - 1)
    }

    // MARK: Generations

    /// Moves an old row's key to the young generation.
    private mutating func promote(_ latest: LatestVersion, at slot: Int) {
        var row = rows[rowIndex(in: slot)]
        rows[rowIndex(in: slot)].latest = nil
        row.latest = latest
        add(row, at: slot)
    }

    /// Adds a row to the young generation.
    ///
    /// - Parameter slot: The key's existing slot, if it has one.
    private mutating func add(_ row: Row, at slot: Int?) {
        youngerBytes += Self.rowBytes + row.key.count + (row.latest?.row.count ?? 0)
        rows.append(row)
        if 2 * rows.count > slots.count {
            makeSlots(max(64, 2 * slots.count))
        } else if let slot {
            slots[slot] = mark(of: row.hash) | UInt32(rows.count)
        } else {
            fillSlot(of: rows.count - 1)
        }
        evictOlderIfFull()
    }

    private mutating func evictOlderIfFull() {
        guard youngerBytes >= halfBytes else { return }
        let old = self
        self = VersionTable(halfBytes: halfBytes)
        for row in old.rows[old.olderCount...] where row.latest != nil {
            let part = old.withKey(at: row.key) { addKey($0) }
            rows.append(Row(hash: row.hash, partition: row.partition, key: part, latest: row.latest))
        }
        olderCount = rows.count
        var count = 64
        // Leave capacity for as many young rows.
        while count < 4 * rows.count { count *= 2 }
        makeSlots(count)
    }

    // MARK: Slots

    private func slot(of key: Key) -> Int? {
        if slots.isEmpty { return nil }
        let last = slots.count - 1
        let mark = mark(of: key.hash)
        var slot = Int(truncatingIfNeeded: key.hash) & last
        while slots[slot] > 0 {
            // If the hash bits match, the XOR leaves just the row number.
            let number = Int(slots[slot] ^ mark)
            if number <= last, rows[number - 1].hash == key.hash, holds(key, at: number - 1) { return slot }
            slot = (slot + 1) & last
        }
        return nil
    }

    private func holds(_ key: Key, at rowIndex: Int) -> Bool {
        rows[rowIndex].partition == key.partition
            && withKey(at: rows[rowIndex].key) { KeyOrder.compare($0, key.bytes) == 0 }
    }

    private func withKey<R>(at part: Range<UInt32>, _ body: (UnsafeRawBufferPointer) -> R) -> R {
        keys.withUnsafeBytes { keys in
            body(UnsafeRawBufferPointer(rebasing: keys[Int(part.lowerBound)..<Int(part.upperBound)]))
        }
    }

    private mutating func addKey(_ key: UnsafeRawBufferPointer) -> Range<UInt32> {
        let start = UInt32(keys.count)
        keys.append(contentsOf: key)
        return start..<UInt32(keys.count)
    }

    /// Returns the index of the row that a slot refers to.
    private func rowIndex(in slot: Int) -> Int { Int(slots[slot] & UInt32(slots.count - 1)) - 1 }

    /// Returns the hash bits stored in a slot, which are those not used by the row number.
    private func mark(of hash: UInt64) -> UInt32 {
        UInt32(truncatingIfNeeded: hash >> 32) & ~UInt32(slots.count - 1)
    }

    private mutating func makeSlots(_ count: Int) {
        slots = [UInt32](repeating: 0, count: count)
        for rowIndex in rows.indices where rows[rowIndex].latest != nil { fillSlot(of: rowIndex) }
    }

    private mutating func fillSlot(of rowIndex: Int) {
        precondition(rowIndex < slots.count - 1, "a row number must fit in a slot's low bits")
        var slot = Int(truncatingIfNeeded: rows[rowIndex].hash) & (slots.count - 1)
        while slots[slot] > 0 { slot = (slot + 1) & (slots.count - 1) }
        slots[slot] = mark(of: rows[rowIndex].hash) | UInt32(rowIndex + 1)
    }
}
