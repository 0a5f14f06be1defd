import DequeModule

/// A hash table from latched keys to the requests that use them.
///
///     hash ──▶ bucket ──▶ key ──▶ key          a key keeps its slot for as long as it has users
///                          └─▶ user, user …    in arrival order
///
/// A user is removed by slot, without reading the key: by the time a request ends, its keys have left the CPU caches.
struct UsedKeys {
    /// A request that uses a key.
    struct User {
        let number: UInt64
        let mode: ClaimMode
    }

    private struct Entry {
        /// A slice of the first user's request, until that user is removed.
        var key: ArraySlice<UInt8>
        var hash: UInt64
        /// The entry's index in ``UsedKeys/used``.
        var usedIndex: Int
        /// The next slot in the bucket or in the free list.
        var next = UsedKeys.none
        /// Most keys have one user at a time.
        var first: User
        var others = Deque<User>()
        /// True only if all users have the same mode.
        var hasOneMode = true
        /// Whether the key has had concurrent users since it got its slot.
        var wasShared = false
        /// Whether the key has been copied to its own storage.
        var isCopied = false
    }

    private static let none = -1
    /// The maximum number of slots that an empty table keeps allocated.
    private static let keptSlots = 1 << 12

    private var entries: [Entry] = []
    /// The first slot of each chain, indexed by the low bits of the hash. The count is a power of two and at least the
    /// number of slots.
    private var buckets: [Int] = []
    private var firstFree = UsedKeys.none
    /// The occupied slots, unordered, with ``KeyOrder/prefix(of:)`` of their keys. Range reads filter by prefix and so
    /// touch few keys.
    private var used: [(prefix: UInt64, slot: Int)] = []

    // MARK: Users

    /// Adds a user to a key and returns the key's slot.
    mutating func add(_ number: UInt64, _ claim: Claims.Claim) -> Int {
        let user = User(number: number, mode: claim.mode)
        guard let slot = slot(of: claim.part, claim.hash) else { return insert(claim, for: user) }
        if entries[slot].first.mode != user.mode { entries[slot].hasOneMode = false }
        entries[slot].others.append(user)
        entries[slot].wasShared = true
        return slot
    }

    /// Removes a user. Call this once for each time that it was added.
    mutating func remove(_ number: UInt64, at slot: Int) {
        if entries[slot].first.number != number {
            guard let other = entries[slot].others.firstIndex(where: { $0.number == number }) else { return }
            entries[slot].others.remove(at: other)
        } else if let next = entries[slot].others.popFirst() {
            entries[slot].first = next
            if entries[slot].isCopied { return }
            // The key may stay in use indefinitely, so it must not retain the whole request.
            entries[slot].key = Array(entries[slot].key)[...]
            entries[slot].isCopied = true
        } else {
            remove(slot)
        }
    }

    /// Returns the first user that conflicts with a claim and satisfies the predicate.
    func user(blocking claim: Claims.Claim, where counts: (UInt64) -> Bool) -> UInt64? {
        guard let slot = slot(of: claim.part, claim.hash) else { return nil }
        // This keeps a counter with hundreds of concurrent additions as cheap as any other key.
        if entries[slot].hasOneMode, claim.mode.isCompatible(with: entries[slot].first.mode) { return nil }
        func conflicts(_ user: User) -> Bool { !claim.mode.isCompatible(with: user.mode) && counts(user.number) }
        if conflicts(entries[slot].first) { return entries[slot].first.number }
        return entries[slot].others.first(where: conflicts)?.number
    }

    /// Returns the users that may write a key.
    func changers(of key: [UInt8]) -> [UInt64] {
        slot(of: key[...], Claims.Claim.hash(of: key[...])).map { changers(at: $0) } ?? []
    }

    /// Returns the users that may write in a range, unordered and once per key.
    func changers(in range: KeyRange) -> [UInt64] {
        let prefixes = range.prefixes
        var numbers: [UInt64] = []
        for (prefix, slot) in used where prefixes.contains(prefix) {
            if entries[slot].key.withUnsafeBytes({ range.contains($0) }) { numbers += changers(at: slot) }
        }
        return numbers
    }

    /// Returns the users that may write the key in a slot.
    private func changers(at slot: Int) -> [UInt64] {
        let entry = entries[slot]
        let first = entry.first.mode.changes ? [entry.first.number] : []
        return entry.others.isEmpty ? first : first + entry.others.filter(\.mode.changes).map(\.number)
    }

    // MARK: Slots

    private func slot(of key: ArraySlice<UInt8>, _ hash: UInt64) -> Int? {
        if used.isEmpty { return nil }
        var slot = buckets[bucket(of: hash)]
        while slot != Self.none {
            if entries[slot].hash == hash, KeyOrder.compare(entries[slot].key, key) == 0 { return slot }
            slot = entries[slot].next
        }
        return nil
    }

    private func bucket(of hash: UInt64) -> Int { Int(truncatingIfNeeded: hash) & (buckets.count - 1) }

    private mutating func insert(_ claim: Claims.Claim, for user: User) -> Int {
        let slot: Int
        if firstFree == Self.none {
            if entries.count == buckets.count { addBuckets() }
            slot = entries.count
            entries.append(Entry(key: claim.part, hash: claim.hash, usedIndex: used.count, first: user))
        } else {
            slot = firstFree
            firstFree = entries[slot].next
            entries[slot].key = claim.part
            entries[slot].hash = claim.hash
            entries[slot].usedIndex = used.count
            entries[slot].first = user
            entries[slot].hasOneMode = true
        }
        link(slot)
        used.append((claim.part.withUnsafeBytes { KeyOrder.prefix(of: $0) }, slot))
        return slot
    }

    private mutating func link(_ slot: Int) {
        let bucket = bucket(of: entries[slot].hash)
        entries[slot].next = buckets[bucket]
        buckets[bucket] = slot
    }

    /// Must be called only when no slot is free.
    private mutating func addBuckets() {
        buckets = Array(repeating: Self.none, count: max(64, 2 * buckets.count))
        for slot in entries.indices { link(slot) }
    }

    private mutating func remove(_ slot: Int) {
        let bucket = bucket(of: entries[slot].hash)
        if buckets[bucket] == slot {
            buckets[bucket] = entries[slot].next
        } else {
            var before = buckets[bucket]
            while entries[before].next != slot { before = entries[before].next }
            entries[before].next = entries[slot].next
        }
        entries[slot].key = []
        if entries[slot].wasShared {
            entries[slot].others = Deque()
            entries[slot].wasShared = false
            entries[slot].isCopied = false
        }
        entries[slot].next = firstFree
        firstFree = slot
        let last = used.removeLast()
        if last.slot != slot {
            used[entries[slot].usedIndex] = last
            entries[last.slot].usedIndex = entries[slot].usedIndex
        }
        if used.isEmpty, entries.count > Self.keptSlots { self = UsedKeys() }
    }
}
