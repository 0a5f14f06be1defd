import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore

/// Which homes one log entry can write.
@Suite struct PartitionHomesTests {
    private func homes(partitions: Int) -> [Range<Int>] {
        PartitionLayout(partitions: partitions).descriptors.map { PartitionHomes(of: $0.range).numbers }
    }

    @Test(arguments: [2, 3, 4, 16, 64])
    func eachHomeBelongsToOnePartition(partitions: Int) {
        let all = homes(partitions: partitions).flatMap { Array($0) }
        expectEqual(all, Array(0..<Home.count))
    }

    @Test func partitionsThatAreSmallerThanAHomeHaveNone() {
        expectAll(homes(partitions: 256)) { $0.isEmpty }
    }

    @Test func aSplitHomeBelongsToNoPartition() {
        let cases: [(lower: [UInt8], upper: [UInt8], homes: Range<Int>)] = [
            ([0x10], [0x11], 0..<64), ([0x01], [0xFF], 0..<64), ([0x01], [0x10, 4], 0..<1),
            ([0x10, 4], [0x10, 8], 1..<2),
            ([0x10, 4, 0], [0x10, 8, 0], 1..<2), ([0x10, 4, 1], [0x10, 8], 2..<2),
            ([0x10, 4], [0x10, 7, 0xFF], 1..<1),
            ([0x10, 4, 0, 0x20], [0x10, 12], 2..<3), ([0x10, 4], [0x10, 8, 0, 0x20], 1..<2), ([0x01], [0x10], 0..<0),
            ([0x11], [0xFF], 64..<64),
        ]
        for (lower, upper, homes) in cases {
            expectEqual(PartitionHomes(of: KeyRange(lower, upper)).numbers, homes, "\(lower) to \(upper)")
        }
    }

    @Test func partitionsAreContiguous() {
        let database = Database(ModelBackend())
        var partition = PartitionHomes(around: Bucket(0), in: database)
        var numbers = Array(partition.numbers)
        while let next = partition.next {
            partition = PartitionHomes(around: next, in: database)
            numbers += partition.numbers
        }
        expectEqual(numbers, Array(0..<Home.count))
    }

    @Test func afterASplitOneHalfKeepsTheChosenHome() {
        let whole = PartitionHomes(of: KeyRange([0x10, 8], [0x10, 88]))
        let halves = [KeyRange([0x10, 8], [0x10, 36]), KeyRange([0x10, 36], [0x10, 88])].map { PartitionHomes(of: $0) }
        for bucket in (0xFC00...0xFCFF).map({ Bucket(UInt16($0)) }) {
            expect(halves.contains { $0.home(for: bucket) == whole.home(for: bucket) }, "\(halves)")
        }
    }

    @Test func rowsPreferTheirOwnHome() {
        let partition = PartitionHomes(of: KeyRange([0x10, 8], [0x10, 20]))
        expectEqual(partition.home(for: Bucket(0x0C05)), Home(3))
        expectContains(partition.numbers, Int(partition.home(for: Bucket(0xFC05)).number))
        expectEqual(PartitionHomes.none.home(for: Bucket(0xFC05)), Home(63))
    }
}
