import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Ranges without overlaps.
@Suite struct DisjointRangesTests {
    @Test(arguments: 0...10)
    func aKeyIsFoundInItsRangeHoweverLongTheCommonPrefix(commonBytes: Int) {
        var random = SplitMix(seed: UInt64(commonBytes))
        func key() -> [UInt8] {
            let ending = (0..<Int.random(in: 0...3, using: &random)).map { _ in UInt8.random(in: 0...3, using: &random)
            }
            return [UInt8](repeating: 7, count: commonBytes) + ending
        }
        var ranges = DisjointRanges()
        var model: [KeyRange] = []
        var foundCount = 0
        for _ in 0..<1_000 {
            let ends = [key(), key()].sorted { KeyOrder.compare($0, $1) < 0 }
            let range = KeyRange(ends[0], ends[1])
            ranges.insert(range)
            if !range.isEmpty {
                model.removeAll { $0.contains(range.lower) || range.contains($0.lower) }
                model.append(range)
            }
            let wanted = key()
            let place = wanted.withUnsafeBytes { ranges.index(containing: $0) }
            expectEqual(place.map { ranges[$0] }, model.first { $0.contains(wanted) })
            if let place {
                foundCount += 1
                ranges.remove(at: place)
                model.removeAll { $0.contains(wanted) }
            }
            expectEqual(ranges.count, model.count)
        }
        expectComparison(foundCount, >, 100)
    }
}
