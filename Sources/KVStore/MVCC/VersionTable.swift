internal import Raft

/// Latest versions by their keys, in two halves: older ones, and younger ones that were set or asked for since.
///
///     slots   0 │ a part of a hash, 2 │ 0 │ 0 │ a part of a hash, 1 │ …
///                 one more than a row's place, at its hash or behind it; half of them stay free
///     rows    0 │ 1 │ … │ 17 │ 18 │ …
///             older       younger
///
/// When the younger half is full, the older one is forgotten, and the younger one takes its place. Single rows are forgotten
/// too, but their memory comes back only then.
///
/// Most keys that are looked for are not there. One look at the slots tells that of nearly all.
struct VersionTable {
    /// A key with its hash, for as long as its bytes can be read.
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
        /// Where its key lies among the ``keys``.
        let key: Range<UInt32>
        /// Nil where it was forgotten, or where a younger row has the key.
        var latest: LatestVersion?
    }

    /// A row's number takes as many of the last bits as number the slots. The other bits are those of its hash.
    private var slots: [UInt32] = []
    private var rows: [Row] = []
    /// Those of all rows, one behind the other: so the processor's caches have more of them, and none is allocated by itself.
    private var keys: [UInt8] = []
    /// How many rows are older ones.
    private var olderCount = 0
    /// How much memory the younger rows take, about.
    private var youngerBytes = 0
    private let halfBytes: Int

    /// What a row takes besides its key and its value, about.
    private static let rowBytes = 128

    /// - Parameter halfBytes: How much memory a half may take, about.
    init(halfBytes: Int) { self.halfBytes = halfBytes }

    /// What a key has; nil where it is not known.
    mutating func latest(at key: Key) -> LatestVersion? {
        guard let slot = slot(of: key) else { return nil }
        let place = place(in: slot)
        guard let latest = rows[place].latest else { return nil }
        if place < olderCount { renew(latest, at: slot) }
        return latest
    }

    mutating func set(_ latest: LatestVersion, at key: Key) {
        guard let slot = slot(of: key) else {
            let part = addKey(key.bytes)
            return add(Row(hash: key.hash, partition: key.partition, key: part, latest: latest), at: nil)
        }
        let place = place(in: slot)
        if place < olderCount { return renew(latest, at: slot) }
        youngerBytes += latest.row.count - (rows[place].latest?.row.count ?? 0)
        rows[place].latest = latest
        forgetOlderIfFull()
    }

    mutating func forget(_ key: Key) {
        guard let slot = slot(of: key) else { return }
        let place = place(in: slot)
        if place >= olderCount { youngerBytes -= rows[place].latest?.row.count ?? 0 }
        rows[place].latest = nil
    }

    // MARK: Prefetching

    /// The first of three steps that load what a look-up reads. Each step reads what the one before has loaded.
    func prefetchSlot(for hash: UInt64) { slots.prefetch(at: Int(truncatingIfNeeded: hash) & (slots.count - 1)) }

    /// The second step. Returns the place of the row that probably has the key; nil if none has it.
    func prefetchRow(for hash: UInt64) -> Int? {
        if slots.isEmpty { return nil }
        let last = slots.count - 1
        let mark = mark(of: hash)
        var slot = Int(truncatingIfNeeded: hash) & last
        while slots[slot] > 0, Int(slots[slot] ^ mark) > last { slot = (slot + 1) & last }
        guard slots[slot] > 0 else { return nil }
        rows.prefetch(at: place(in: slot))
        return place(in: slot)
    }

    /// The third step.
    func prefetchKey(ofRowAt place: Int) {
        keys.prefetch(at: Int(rows[place].key.lowerBound))
        keys.prefetch(at: Int(rows[place].key.upperBound) - 1)
    }

    // MARK: Halves

    /// Gives the key of an older row a younger one.
    private mutating func renew(_ latest: LatestVersion, at slot: Int) {
        var row = rows[place(in: slot)]
        rows[place(in: slot)].latest = nil
        row.latest = latest
        add(row, at: slot)
    }

    /// Adds a younger row.
    ///
    /// - Parameter slot: That of its key; nil where it has none.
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
        forgetOlderIfFull()
    }

    private mutating func forgetOlderIfFull() {
        guard youngerBytes >= halfBytes else { return }
        let old = self
        self = VersionTable(halfBytes: halfBytes)
        for row in old.rows[old.olderCount...] where row.latest != nil {
            let part = old.withKey(at: row.key) { addKey($0) }
            rows.append(Row(hash: row.hash, partition: row.partition, key: part, latest: row.latest))
        }
        olderCount = rows.count
        var count = 64
        // With room for as many younger ones.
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
            // Where the bits of the hash are the same, the row's number is left.
            let number = Int(slots[slot] ^ mark)
            if number <= last, rows[number - 1].hash == key.hash, holds(key, at: number - 1) { return slot }
            slot = (slot + 1) & last
        }
        return nil
    }

    private func holds(_ key: Key, at place: Int) -> Bool {
        rows[place].partition == key.partition
            && withKey(at: rows[place].key) { KeyOrder.compare($0, key.bytes) == 0 }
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

    /// The place of the row to which a slot leads.
    private func place(in slot: Int) -> Int { Int(slots[slot] & UInt32(slots.count - 1)) - 1 }

    /// What slots have of a hash: bits that no row's number takes.
    private func mark(of hash: UInt64) -> UInt32 {
        UInt32(truncatingIfNeeded: hash >> 32) & ~UInt32(slots.count - 1)
    }

    private mutating func makeSlots(_ count: Int) {
        slots = [UInt32](repeating: 0, count: count)
        for place in rows.indices where rows[place].latest != nil { fillSlot(of: place) }
    }

    private mutating func fillSlot(of place: Int) {
        precondition(place < slots.count - 1, "a row's number fits into the bits that number the slots")
        var slot = Int(truncatingIfNeeded: rows[place].hash) & (slots.count - 1)
        while slots[slot] > 0 { slot = (slot + 1) & (slots.count - 1) }
        slots[slot] = mark(of: rows[place].hash) | UInt32(place + 1)
    }
}
