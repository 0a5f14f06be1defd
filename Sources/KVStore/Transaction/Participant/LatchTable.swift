/// Who uses which keys and ranges of a partition just now, in its leader's memory.
///
/// A latch is held from before a transaction's timestamp is fetched until its entry is applied: in between nobody else
/// can tell on which side of the timestamp he is.
///
/// Dictionaries are looked up only; lists are in the order in which latches were taken.
struct LatchTable {
    private var keys = UsedKeys()
    private var ranges: [(range: KeyRange, number: UInt64)] = []
    /// Where the keys are that each request has taken.
    private var places: [UInt64: [Int]] = [:]

    var isEmpty: Bool { places.isEmpty }

    /// Takes everything that a request claims.
    mutating func acquire(_ wanted: Claims, for number: UInt64) {
        var taken: [Int] = []
        taken.reserveCapacity(wanted.points.count)
        for claim in wanted.points { taken.append(keys.add(number, claim)) }
        let before = places.updateValue(taken, forKey: number)
        precondition(before == nil, "a request takes its latches once")
        for range in wanted.ranges { ranges.append((range, number)) }
    }

    /// Lets go everything that a request has taken; nothing, if it has taken nothing.
    mutating func release(_ number: UInt64) {
        if places.isEmpty { return }
        guard let taken = places.removeValue(forKey: number) else { return }
        for place in taken { keys.remove(number, at: place) }
        if !ranges.isEmpty { ranges.removeAll { $0.number == number } }
    }

    func holds(_ number: UInt64) -> Bool { places[number] != nil }

    /// The first request that is in the way of these claims, of those that count.
    func conflict(with wanted: Claims, where counts: (UInt64) -> Bool = { _ in true }) -> (UInt64, key: [UInt8])? {
        if places.isEmpty { return nil }
        for claim in wanted.points {
            if let held = keys.user(inTheWayOf: claim, where: counts) { return (held, claim.key) }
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

    /// Who may give one of these keys another value, by their numbers, each once.
    func holders(changing wanted: [[UInt8]]) -> [UInt64] {
        places.isEmpty ? [] : Self.once(wanted.flatMap { keys.changers(of: $0) })
    }

    /// Who may change something in this range, by their numbers, each once.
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
