import KVStoreSamples
import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The partitions of a new cluster.
@Suite struct PartitionLayoutTests {
    @Test(arguments: PartitionLayout.counts)
    func everyKeyBelongsToExactlyOnePartitionForAnyPartitionCount(count: Int) throws {
        let layout = PartitionLayout(partitions: count)
        expectEqual(layout.descriptors.map(\.id), (2..<UInt64(count) + 2).map { PartitionID($0) })
        expectAll(layout.descriptors) { $0.epoch == 1 && !$0.range.isEmpty }
        expectEqual(layout.descriptors.first?.range.lower, [1])
        expectEqual(layout.descriptors.last?.range.upper, [0xFF])
        for (one, next) in zip(layout.descriptors, layout.descriptors.dropFirst()) {
            expectEqual(one.range.upper, next.range.lower)
        }
        var random = SplitMix(seed: UInt64(count))
        for _ in 0..<50 {
            var key = (0..<Int.random(in: 0...4, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) }
            key.insert(UInt8.random(in: 1...0xFE, using: &random), at: 0)
            if layout.descriptors.count(where: { $0.range.contains(key) }) != 1 { Issue.record("\(key)") }
        }
    }

    @Test(arguments: 2...256)
    func aQuarterIsTheOperatorsTheRestTheDomains(count: Int) {
        let descriptors = PartitionLayout(partitions: count).descriptors
        let operators = descriptors.prefix { KeyOrder.compare($0.range.lower, [KeySpace.domain]) < 0 }
        expectEqual(operators.count, max(1, count / 4))
        expectEqual(operators.last?.range.upper, [KeySpace.domain])
    }

    @Test(arguments: 2...256)
    func theDomainsKeysAreSplitEvenlyAtHomeBoundariesIfPossible(count: Int) {
        let descriptors = PartitionLayout(partitions: count).descriptors.drop {
            KeyOrder.compare($0.range.lower, [KeySpace.domain]) < 0
        }
        expectEqual(descriptors.first?.range.lower, [KeySpace.domain])
        expectAll(descriptors.dropFirst()) { $0.range.lower.count == 3 }
        let begins = descriptors.map { descriptor in
            descriptor.range.lower.dropFirst().reduce(0) { $0 << 8 | Int($1) }
        }
        let sizes = zip(begins, begins.dropFirst() + [65_536]).map { $1 - $0 }
        let home = 65_536 / KeySpace.homes
        if descriptors.count <= KeySpace.homes {
            expectAll(begins) { $0 % home == 0 }
            expectComparison((sizes.max() ?? 0) - (sizes.min() ?? 0), <=, home)
        } else {
            // Every home is at the beginning of a partition.
            expect(Set(begins).isSuperset(of: (0..<KeySpace.homes).map { $0 * home }))
            expectComparison((sizes.max() ?? 0), <=, 2 * (sizes.min() ?? 0) + 1)
        }
    }

    @Test func operatorsKeysAreCutAmongDigitsAndLetters() {
        func cuts(_ parts: Int) -> [String] {
            OperatorKeyCuts.cuts(into: parts).map { String(decoding: $0, as: UTF8.self) }
        }
        expectEqual(cuts(1), [])
        expectEqual(cuts(2), ["g"])
        expectEqual(cuts(4), ["5", "g", "q"])
        expectEqual(cuts(8), ["2", "5", "a", "g", "l", "q", "v"])
        for parts in 1...64 {
            let cuts = OperatorKeyCuts.cuts(into: parts)
            expectEqual(cuts.count, parts - 1)
            expectAll(cuts) { (1...2).contains($0.count) && $0.allSatisfy { (0x30...0x7A).contains($0) } }
            expectAll(zip(cuts, cuts.dropFirst()), "\(parts)") { KeyOrder.compare($0, $1) < 0 }
        }
        let begins = PartitionLayout(partitions: 16).descriptors.prefix(5).map(\.range.lower)
        expectEqual(begins, [[1], [1, 0x35], [1, 0x67], [1, 0x71], [0x10]])
    }
}
