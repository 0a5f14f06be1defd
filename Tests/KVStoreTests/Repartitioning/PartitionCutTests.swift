import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct PartitionCutTests {
    private func cut(_ keys: [[UInt8]], _ unit: PartitionCut.Unit, in range: KeyRange = KeySpace.everything) -> [UInt8]?
    {
        PartitionCut.even(KeyWeights(in: range, samples: keys), between: unit)
    }

    @Test func theDomainIsCutBetweenHomes() {
        let keys = (0..<64).map { [KeySpace.domain, UInt8($0), 7, 1] }
        expectEqual(cut(keys, .home), [KeySpace.domain, 32, 0])
    }

    @Test func oneHomeIsCutBetweenBucketsAndOneBucketNotAtAll() {
        let keys = (0..<10).map { [KeySpace.domain, 5, UInt8($0), 1] }
        expectNil(cut(keys, .home))
        expectEqual(cut(keys, .bucket), [KeySpace.domain, 5, 5])
        expectNil(cut((0..<10).map { [KeySpace.domain, 5, 5, $0] }, .bucket))
    }

    @Test func operatorKeysAreCutAfterTheirCommonPrefix() throws {
        let keys = (100..<200).map { [KeySpace.operators] + Array("customers/\($0)".utf8) }
        let found = try require(cut(keys, .home))
        expectComparison(KeyWeights(in: KeySpace.everything, samples: keys).lighterSide(of: found), >=, 45)
        expectNil(cut([keys[0], keys[0], keys[0]], .home))
    }

    @Test func aRangeWithoutDataIsCutInTheMiddleOfItsBuckets() {
        let home = KeyRange([KeySpace.domain, 4, 0], [KeySpace.domain, 8, 0])
        expectEqual(
            PartitionCut.middle(of: KeyRange([KeySpace.domain], [0xFF]), between: .home),
            [KeySpace.domain, 128, 0]
        )
        expectNil(PartitionCut.middle(of: home, between: .home))
        expectEqual(PartitionCut.middle(of: home, between: .bucket), [KeySpace.domain, 6, 0])
        expectNil(PartitionCut.middle(of: KeyRange([1], [KeySpace.domain]), between: .bucket))
    }
}
