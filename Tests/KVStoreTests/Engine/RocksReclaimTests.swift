import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Returning disk space in RocksDB.
@Suite(.timeLimit(.minutes(5)))
struct RocksReclaimTests {
    private let range = KeyRange([1], [2])

    /// Returns an engine with 2 MB of deleted rows in `range`, and one other row.
    private func engine() throws -> RocksEngine {
        let engine = try RocksEngine(RocksOptions(directory: "\(try TemporaryDirectory.make())/data"))
        var random = SplitMix(seed: 1)
        let value = (0..<2_500).flatMap { _ in withUnsafeBytes(of: random.next()) { Array($0) } }
        var puts = WriteBatch()
        var deletes = WriteBatch()
        puts.put([2, 1], [9])
        for number in UInt8(0)..<100 {
            puts.put([1, number], value)
            deletes.delete([1, number])
        }
        for batch in [puts, deletes] {
            try engine.write(batch)
            try engine.flush()
        }
        return engine
    }

    @Test func deletedRowsLeaveTheFiles() async throws {
        let engine = try engine()
        try expectComparison(engine.fileBytes(in: range), >, 1_900_000)
        try engine.reclaim(range)
        while try engine.fileBytes(in: range) > 10_000 { try await Task.sleep(for: .milliseconds(10)) }
        try expectEqual(engine.value(of: [2, 1]), [9])
        try engine.close()
    }

    @Test func anEngineClosesWhileItReclaims() throws {
        let engine = try engine()
        try engine.reclaim(range)
        try engine.reclaim(KeyRange([2], [3]))
        try engine.close()
        expectThrows(EngineError.closed) { try engine.reclaim(range) }
    }
}
