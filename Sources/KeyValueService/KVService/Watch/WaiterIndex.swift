import KVStore

/// The watchers that wait for a write, indexed by the prefix that all keys of their range share. Finding those of a key
/// takes one lookup for each length of prefix in use, however many watchers there are.
struct WaiterIndex {
    struct Waiter {
        let number: UInt64
        let range: KeyRange
        let deadline: MonotonicTime
        let member: WatchGroup.Member?
        let continuation: CheckedContinuation<WatchHub.Signal, Never>
    }

    /// Iterated only in the order of the waiters' numbers.
    private var groups: [ArraySlice<UInt8>: [Waiter]] = [:]
    /// The lengths of the groups' prefixes, and how many groups have each.
    private var lengths: [(length: Int, groups: Int)] = []

    var isEmpty: Bool { groups.isEmpty }

    mutating func insert(_ waiter: Waiter) {
        let prefix = Self.prefix(of: waiter.range)
        if groups[prefix] == nil { count(prefix.count, by: 1) }
        groups[prefix, default: []].append(waiter)
    }

    /// Removes the waiters whose range has one of the keys.
    mutating func take(for writes: [Changes.Change]) -> [Waiter] {
        var taken: [Waiter] = []
        for write in writes where !groups.isEmpty {
            for (length, _) in lengths where length <= write.key.count {
                taken += take(from: write.key.prefix(length)) { $0.range.contains(write.key) }
            }
        }
        return taken
    }

    mutating func take(number: UInt64, range: KeyRange) -> Waiter? {
        take(from: Self.prefix(of: range)) { $0.number == number }.first
    }

    mutating func takeAll(where isTaken: (Waiter) -> Bool) -> [Waiter] {
        let prefixes = groups.filter { $0.value.contains(where: isTaken) }.map(\.key)
        return prefixes.flatMap { take(from: $0, where: isTaken) }.sorted { $0.number < $1.number }
    }

    /// Removes the waiter that arrived last. Its deadline tends to be the latest.
    mutating func takeNewest() -> Waiter? {
        var newest: Waiter?
        for group in groups.values where group[group.count - 1].number > newest?.number ?? 0 { newest = group.last }
        return newest.flatMap { take(number: $0.number, range: $0.range) }
    }

    private mutating func take(from prefix: ArraySlice<UInt8>, where isTaken: (Waiter) -> Bool) -> [Waiter] {
        guard let index = groups.index(forKey: prefix), groups.values[index].contains(where: isTaken) else { return [] }
        let taken = groups.values[index].filter(isTaken)
        if taken.count < groups.values[index].count {
            groups.values[index].removeAll(where: isTaken)
        } else {
            groups.remove(at: index)
            count(prefix.count, by: -1)
        }
        return taken
    }

    private mutating func count(_ length: Int, by delta: Int) {
        guard let index = lengths.firstIndex(where: { $0.length == length }) else { return lengths.append((length, 1)) }
        lengths[index].groups += delta
        if lengths[index].groups == 0 { lengths.remove(at: index) }
    }

    private static func prefix(of range: KeyRange) -> ArraySlice<UInt8> {
        if KeyRange.end(ofPrefix: range.lower) == range.upper { return range.lower[...] }
        return range.lower.prefix(zip(range.lower, range.upper).prefix { $0 == $1 }.count)
    }
}
