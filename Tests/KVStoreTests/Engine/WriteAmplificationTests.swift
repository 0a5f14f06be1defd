import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct WriteAmplificationTests {
    @Test func aCompactionGivesLargeKeySpacesTheirOwnTables() throws {
        var options = RocksOptions(directory: "\(try TemporaryDirectory.make())/data")
        options.tableFileBytes = 256 << 10
        let database = try RocksDatabase(options, compactions: Pacer {})
        var random = SeededGenerator(seed: 1)
        for _ in 0..<2 {
            let file = try RocksSortedFile(database, path: "\(database.sortedFiles)/rows.sst", .whole)
            for (id, rows) in [1, 40, 40, 1, 1].enumerated() {
                for row in 0..<UInt8(rows) {
                    let value = (0..<1_000).map { _ in UInt8(truncatingIfNeeded: random.next()) }
                    try file.put(PartitionKeys(PartitionID(UInt64(id))).currentPrefix + [row], value)
                }
            }
            try file.finish()
            try withExtendedLifetime(file) { try database.ingest(path: file.takePath()) }
        }
        database.compact(KeyRange([], [0xFF]))
        // Key space 0 with the start of 1, the rest of 1, all of 2, and the two small ones together.
        expectEqual(database.tables.count, 4)
    }

    @Test func theLogWritesFewZerosBetweenLargeBatches() throws {
        let directory = SimulatedDisk(seed: 1).directory("log")
        let file = try directory.create("segment")
        let manifest = try directory.create("manifest")
        var head = Head(number: 1, file: file, manifest: manifest, identity: 1, capacitySectors: 1 << 16)
        for bytes in [300_000, 10, 300_000, 10] {
            try head.write([UInt8](repeating: 1, count: bytes), sequence: 1, zeroAheadBytes: 1 << 20)
        }
        try expectEqual(file.size(), (head.nextSector + 1) * SectorFormat.bytes)
    }
}
