import CRocksDB
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Each donation looks for keys that do not exist. If that reads a large file's filter each time, a node is many times slower.
@Suite struct RocksLargeFileTests {
    /// Their filter has 1.2 MB.
    private static let rows = 600_000
    private static let lookUps = 200
    private static let filterBytes = rows * RocksOptions(directory: "").bloomBitsPerKey / 8

    private func key(_ number: Int) -> [UInt8] { withUnsafeBytes(of: number.bigEndian) { Array($0) } }

    /// A database with one file of even numbers, whose filter is one block.
    private func database(cacheBytes: Int) throws -> RocksDatabase {
        var options = RocksOptions(directory: "\(try TemporaryDirectory.make())/data")
        options.blockCacheBytes = cacheBytes
        let database = try RocksDatabase(options, compactions: Pacer {})
        try ingest(stride(from: 0, to: 2 * Self.rows, by: 2), into: database)
        return database
    }

    private func ingest(_ numbers: some Sequence<Int>, into database: RocksDatabase) throws {
        let file = try RocksSortedFile(database, path: "\(database.sortedFiles)/numbers.sst", .whole)
        for number in numbers { try file.put(key(number), []) }
        try file.finish()
        try withExtendedLifetime(file) { try database.ingest(path: file.takePath()) }
    }

    /// How many bytes RocksDB reads from files while it looks for odd numbers.
    private func bytesRead(by database: RocksDatabase) throws -> Int {
        rocksdb_set_perf_level(Int32(rocksdb_enable_count))
        let counts = RocksHandle(rocksdb_perfcontext_create(), destroy: rocksdb_perfcontext_destroy)
        rocksdb_perfcontext_reset(counts.pointer)
        for number in stride(from: 1, to: 2 * Self.rows, by: 2 * Self.rows / Self.lookUps) {
            let found = try rocks { error in
                key(number).withCharacters {
                    rocksdb_get_pinned(database.pointer, database.reads.pointer, $0, $1, error)
                }
            }
            expectNil(found)
        }
        return Int(rocksdb_perfcontext_metric(counts.pointer, Int32(rocksdb_block_read_byte)))
    }

    @Test func aFilterThatIsLargerThanTheCacheIsReadInSmallPartsAfterACompaction() throws {
        let database = try database(cacheBytes: 1 << 20)
        try expectComparison(bytesRead(by: database), >=, Self.lookUps * Self.filterBytes)
        try ingest([2], into: database)
        rocksdb_compact_range(database.pointer, nil, 0, nil, 0)
        try expectComparison(bytesRead(by: database), <, 2 * Self.filterBytes)
    }

    @Test func aSingleBlockFilterStaysInACacheThatIsLargeEnough() throws {
        try expectComparison(bytesRead(by: database(cacheBytes: 8 << 20)), <, 2 * Self.filterBytes)
    }
}
