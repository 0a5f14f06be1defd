import KVStore
import Raft

/// Seeded randomness. It implements its own distributions, because the standard library's may change between versions,
/// which would change every seeded run.
struct Chance {
    private var generator: SeededGenerator

    init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    mutating func bits() -> UInt64 { generator.next() }

    /// Returns a number in `0..<bound`.
    mutating func below(_ bound: Int) -> Int {
        precondition(bound > 0, "the bound must be positive")
        return Int(bits().multipliedFullWidth(by: UInt64(bound)).high)
    }

    mutating func from(_ range: ClosedRange<Int>) -> Int { range.lowerBound + below(range.count) }

    /// Returns true with a probability of `share` percent.
    mutating func percent(_ share: Int) -> Bool { below(100) < share }

    /// Returns true with a probability of `share` per million.
    mutating func perMillion(_ share: Int) -> Bool { below(1_000_000) < share }

    mutating func pick<Element>(_ elements: [Element]) -> Element { elements[below(elements.count)] }

    /// Returns a uniformly distributed duration.
    mutating func microseconds(_ range: ClosedRange<Int>) -> Duration {
        .nanoseconds(Int64(range.lowerBound) * 1000 + Int64(below(range.count * 1000)))
    }

    mutating func milliseconds(_ range: ClosedRange<Int>) -> Duration {
        microseconds(range.lowerBound * 1000...range.upperBound * 1000)
    }

    /// Returns an interval between independent events: geometrically distributed in steps of `mean` / 16, using only
    /// integer arithmetic.
    mutating func around(_ mean: Duration) -> Duration {
        var steps = 1
        while steps < 128, below(16) != 0 { steps += 1 }
        return .nanoseconds(mean.nanoseconds / 16 * Int64(steps))
    }

    /// Returns an independent generator, unaffected by later draws from this one.
    mutating func fork() -> Chance { Chance(seed: bits()) }
}
