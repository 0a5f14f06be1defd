internal import DequeModule

/// The keys that requests use, and who uses each of them.
///
///     hash ──▶ bucket ──▶ key ──▶ key          a key has its place for as long as somebody uses it
///                          └─▶ user, user …    in the order in which they came
///
/// A user is taken out by the key's place, without a look at the key: when a request ends, its keys have long left the
/// processor's caches.
struct UsedKeys {
    /// A request that uses a key.
    struct User {
        let number: UInt64
        let mode: ClaimMode
    }

    private struct Entry {
        /// A part of what the user has sent who came first, until he leaves.
        var key: ArraySlice<UInt8>
        var hash: UInt64
        /// Where it is among the ``UsedKeys/used``.
        var usedPlace: Int
        /// The next key of the bucket, or the next free place.
        var next = UsedKeys.none
        /// Most keys have one user at a time.
        var first: User
        var others = Deque<User>()
        /// False where somebody uses the key in another way than the first user.
        var hasOneMode = true
        /// True if it has had several users at a time since the key got its place.
        var wasShared = false
        /// True once the key has memory of its own.
        var isCopied = false
    }

    private static let none = -1
    /// What an empty table keeps of its memory, in places.
    private static let keptPlaces = 1 << 12

    private var entries: [Entry] = []
    /// The first key of each, by the last bits of the hash. There are as many as places, or more: a power of two.
    private var buckets: [Int] = []
    private var firstFree = UsedKeys.none
    /// The places that are in use, in no order, with ``KeyOrder/prefix(of:)`` of their keys. Reads of ranges go through these,
    /// and look at few keys.
    private var used: [(prefix: UInt64, place: Int)] = []

    // MARK: Users

    /// Adds a user to a key, and returns the key's place.
    mutating func add(_ number: UInt64, _ claim: Claims.Claim) -> Int {
        let user = User(number: number, mode: claim.mode)
        guard let place = place(of: claim.part, claim.hash) else { return insert(claim, for: user) }
        if entries[place].first.mode != user.mode { entries[place].hasOneMode = false }
        entries[place].others.append(user)
        entries[place].wasShared = true
        return place
    }

    /// Takes a user out, once for each time that it was added.
    mutating func remove(_ number: UInt64, at place: Int) {
        if entries[place].first.number != number {
            guard let other = entries[place].others.firstIndex(where: { $0.number == number }) else { return }
            entries[place].others.remove(at: other)
        } else if let next = entries[place].others.popFirst() {
            entries[place].first = next
            if entries[place].isCopied { return }
            // Others may go on using the key for ever: that must not keep the whole request.
            entries[place].key = Array(entries[place].key)[...]
            entries[place].isCopied = true
        } else {
            remove(place)
        }
    }

    /// The first user who is in the way of a claim, of those that count.
    func user(inTheWayOf claim: Claims.Claim, where counts: (UInt64) -> Bool) -> UInt64? {
        guard let place = place(of: claim.part, claim.hash) else { return nil }
        // So a counter to which hundreds add at once costs no more than any other key.
        if entries[place].hasOneMode, claim.mode.isCompatible(with: entries[place].first.mode) { return nil }
        func isInTheWay(_ user: User) -> Bool { !claim.mode.isCompatible(with: user.mode) && counts(user.number) }
        if isInTheWay(entries[place].first) { return entries[place].first.number }
        return entries[place].others.first(where: isInTheWay)?.number
    }

    /// Who may give a key another value.
    func changers(of key: [UInt8]) -> [UInt64] {
        place(of: key[...], Claims.Claim.hash(of: key[...])).map { changers(at: $0) } ?? []
    }

    /// Who may give a key in a range another value, in no order, once for each key.
    func changers(in range: KeyRange) -> [UInt64] {
        let prefixes = range.prefixes
        var numbers: [UInt64] = []
        for (prefix, place) in used where prefixes.contains(prefix) {
            if entries[place].key.withUnsafeBytes({ range.contains($0) }) { numbers += changers(at: place) }
        }
        return numbers
    }

    /// Who may give the key at a place another value.
    private func changers(at place: Int) -> [UInt64] {
        let entry = entries[place]
        let first = entry.first.mode.changes ? [entry.first.number] : []
        return entry.others.isEmpty ? first : first + entry.others.filter(\.mode.changes).map(\.number)
    }

    // MARK: Places

    private func place(of key: ArraySlice<UInt8>, _ hash: UInt64) -> Int? {
        if used.isEmpty { return nil }
        var place = buckets[bucket(of: hash)]
        while place != Self.none {
            if entries[place].hash == hash, KeyOrder.compare(entries[place].key, key) == 0 { return place }
            place = entries[place].next
        }
        return nil
    }

    private func bucket(of hash: UInt64) -> Int { Int(truncatingIfNeeded: hash) & (buckets.count - 1) }

    private mutating func insert(_ claim: Claims.Claim, for user: User) -> Int {
        let place: Int
        if firstFree == Self.none {
            if entries.count == buckets.count { addBuckets() }
            place = entries.count
            entries.append(Entry(key: claim.part, hash: claim.hash, usedPlace: used.count, first: user))
        } else {
            place = firstFree
            firstFree = entries[place].next
            entries[place].key = claim.part
            entries[place].hash = claim.hash
            entries[place].usedPlace = used.count
            entries[place].first = user
            entries[place].hasOneMode = true
        }
        link(place)
        used.append((claim.part.withUnsafeBytes { KeyOrder.prefix(of: $0) }, place))
        return place
    }

    private mutating func link(_ place: Int) {
        let bucket = bucket(of: entries[place].hash)
        entries[place].next = buckets[bucket]
        buckets[bucket] = place
    }

    /// Called while no place is free.
    private mutating func addBuckets() {
        buckets = Array(repeating: Self.none, count: max(64, 2 * buckets.count))
        for place in entries.indices { link(place) }
    }

    private mutating func remove(_ place: Int) {
        let bucket = bucket(of: entries[place].hash)
        if buckets[bucket] == place {
            buckets[bucket] = entries[place].next
        } else {
            var before = buckets[bucket]
            while entries[before].next != place { before = entries[before].next }
            entries[before].next = entries[place].next
        }
        entries[place].key = []
        if entries[place].wasShared {
            entries[place].others = Deque()
            entries[place].wasShared = false
            entries[place].isCopied = false
        }
        entries[place].next = firstFree
        firstFree = place
        let last = used.removeLast()
        if last.place != place {
            used[entries[place].usedPlace] = last
            entries[last.place].usedPlace = entries[place].usedPlace
        }
        if used.isEmpty, entries.count > Self.keptPlaces { self = UsedKeys() }
    }
}
