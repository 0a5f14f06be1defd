import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Keys and their order.
@Suite struct KeyRangeTests {
    @Test func keysAreOrderedByteByByteUnsignedAPrefixFirst() {
        let ascending: [[UInt8]] = [
            [], [0], [0, 0], [0, 255], [1], [127, 255], [128], [255], [255, 0], [255, 255],
        ]
        for (i, a) in ascending.enumerated() {
            for (j, b) in ascending.enumerated() {
                expectEqual(KeyOrder.compare(a, b).signum(), (i - j).signum(), "\(a) and \(b)")
            }
        }
    }

    @Test func aRangeIncludesItsLowerBoundAndExcludesItsUpperBound() {
        let range = KeyRange([1], [2])
        expect(range.contains([1]), "\(range)")
        expect(range.contains([1, 255, 255]), "\(range)")
        expect(!range.contains([2]), "\(range)")
        expect(!range.contains([0, 255]), "\(range)")
        expect(!range.isEmpty)
        expect(KeyRange([1], [1]).isEmpty)
        expect(!KeyRange([1], [1]).contains([1]))
    }
}
