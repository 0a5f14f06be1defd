/// The in-memory latches on a partition's keys and ranges, kept by its leader.
///
/// A latch is held from before a transaction's timestamp is fetched until its entry is applied. In between, other
/// requests cannot determine whether they are ordered before or after it.
///
/// Dictionaries are never iterated; lists are in acquisition order.
///
/// Puts that do not depend on their key share its latch, and each keeps its own version. A hot key would otherwise take
/// one sync of the log for each write.
struct LatchTable {
    private var keys = UsedKeys()
    private var ranges: [(range: KeyRange, number: UInt64)] = []
    /// The slots of the keys that each request has latched.
    private var slots: [UInt64: [Int]] = [:]

    var isEmpty: Bool { slots.isEmpty }

    /// Acquires latches for all of a request's claims.
    mutating func acquire(_ wanted: Claims, for number: UInt64) {
        var taken: [Int] = []
        taken.reserveCapacity(wanted.points.count)
        for claim in wanted.points { taken.append(keys.add(number, claim)) }
        let before = slots.updateValue(taken, forKey: number)
        precondition(before == nil, "a request takes its latches once")
        for range in wanted.ranges { ranges.append((range, number)) }
    }

    /// Releases all of a request's latches, if it has any.
    mutating func release(_ number: UInt64) {
        if slots.isEmpty { return }
        guard let taken = slots.removeValue(forKey: number) else { return }
        for slot in taken { keys.remove(number, at: slot) }
        if !ranges.isEmpty { ranges.removeAll { $0.number == number } }
    }

    func holds(_ number: UInt64) -> Bool { slots[number] != nil }

    /// Returns the first request that conflicts with the claims and satisfies the predicate.
    func conflict(with wanted: Claims, where counts: (UInt64) -> Bool = { _ in true }) -> (UInt64, key: [UInt8])? {
        if slots.isEmpty { return nil }
        for claim in wanted.points {
            if let held = keys.user(blocking: claim, where: counts) { return (held, claim.key) }
            guard claim.mode.changes, !ranges.isEmpty else { continue }
            let range = ranges.first { held in
                claim.part.withUnsafeBytes { held.range.contains($0) } && counts(held.number)
            }
            if let range { return (range.number, claim.key) }
        }
        for range in wanted.ranges {
            if let found = holders(changing: range).first(where: counts) { return (found, range.lower) }
        }
        return nil
    }

    /// Returns the requests that may write any of the keys, sorted and without duplicates.
    func holders(changing wanted: [[UInt8]]) -> [UInt64] {
        slots.isEmpty ? [] : Self.once(wanted.flatMap { keys.changers(of: $0) })
    }

    /// Returns the requests that may write in the range, sorted and without duplicates.
    func holders(changing range: KeyRange) -> [UInt64] { Self.once(keys.changers(in: range)) }

    private static func once(_ numbers: [UInt64]) -> [UInt64] {
        if numbers.count < 2 { return numbers }
        var last: UInt64?
        return numbers.sorted().filter { number in
            defer { last = number }
            return number != last
        }
    }
}
