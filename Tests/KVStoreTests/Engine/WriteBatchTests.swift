import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct WriteBatchTests {
    @Test func operationsOfAnyLengthRoundTrip() {
        var batch = WriteBatch()
        var expected: [WriteBatch.Operation] = []
        for count in [0, 1, 127, 128, 129, 16_383, 16_384, 70_000] {
            let string = [UInt8](repeating: 200, count: count)
            batch.put(string, string + [1])
            batch.delete(string)
            batch.delete(KeyRange(string, string + [0]))
            expected += [.put(string, string + [1]), .delete(string), .deleteRange(KeyRange(string, string + [0]))]
        }
        expectEqual(Array(batch.operations), expected)
        expectEqual(batch.count, expected.count)
        expectEqual(batch.sizeBytes, batch.bytes.count)
    }

    @Test func theEncodingMatchesTheTypesDocumentation() {
        var batch = WriteBatch()
        batch.put([7], [8, 9])
        batch.delete([])
        batch.delete(KeyRange([1], [2]))
        batch.delete(KeyRange([1], [1]))
        expectEqual(batch.bytes, [1, 1, 7, 2, 8, 9, 0, 0, 15, 1, 1, 1, 2])
    }

    @Test func anEmptiedBatchIsAsGoodAsANewOne() throws {
        var batch = WriteBatch()
        batch.put([UInt8](repeating: 0, count: EngineLimits.keyBytes + 1), [])
        expectThrows(EngineError.self) { try batch.checkLimits() }
        batch.removeAll()
        try batch.checkLimits()
        expect(batch.isEmpty)
        expectEqual(batch.bytes, WriteBatch().bytes)
    }
}
