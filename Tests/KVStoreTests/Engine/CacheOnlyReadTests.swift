import Glibc
import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct CacheOnlyReadTests {
    private static let keyCount = 3_000

    private func key(_ number: Int) -> [UInt8] { [1, UInt8(number >> 8), UInt8(number & 0xFF)] }

    /// Writes three tables, each of which replaces and deletes rows of the earlier ones, and returns the live rows.
    private func fill(_ engine: any Engine) throws -> [[UInt8]: [UInt8]] {
        var rows: [[UInt8]: [UInt8]] = [:]
        for round in 1...3 {
            let file = try engine.makeSortedFile()
            let deleted = KeyRange(key(500 * round), key(500 * round + 100))
            try file.delete(deleted)
            rows = rows.filter { !deleted.contains($0.key) }
            for number in stride(from: 0, to: Self.keyCount, by: round) where !deleted.contains(key(number)) {
                let value = key(number) + [UInt8](repeating: UInt8(round), count: 3_000)
                rows[key(number)] = value
                try file.put(key(number), value)
            }
            try file.finish()
            try engine.ingest(file)
        }
        return rows
    }

    private func evictFromPageCache(_ table: RocksTable) {
        let descriptor = open(table.path, O_RDONLY)
        posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
        close(descriptor)
    }

    @Test func aMissIsNeverTakenForAnAbsentOrOlderRow() throws {
        let fixture = try EngineFixture(.rocks)
        let rows = try fill(fixture.engine)
        try fixture.reopen()
        let engine = try require(fixture.engine as? RocksEngine)
        let cacheOnly = CacheOnlyScope(engine)
        let tables = try engine.tables()
        var random = SeededGenerator(seed: 1)
        var misses = 0
        for round in 0..<600 {
            evictFromPageCache(tables[Int(random.next() % UInt64(tables.count))])
            let first = Int(random.next() % UInt64(Self.keyCount))
            let read = { () throws in
                guard round.isMultiple(of: 2) else {
                    return try expectEqual(engine.value(of: key(first)), rows[key(first)])
                }
                let iterator = try engine.iterator(over: KeyRange(key(first), key(first + 12)))
                let isReversed = round.isMultiple(of: 4)
                let values = (first..<first + 12).compactMap { rows[key($0)] }
                var hasRow = try isReversed ? iterator.seekToLast() : iterator.seekToFirst()
                for value in isReversed ? values.reversed() : values {
                    try require(hasRow)
                    try requireComparison(iterator.value, ==, value)
                    hasRow = try isReversed ? iterator.previous() : iterator.next()
                }
                expect(!hasRow)
            }
            do {
                try cacheOnly(read)
            } catch {
                expectEqual(error as? EngineError, .notCached)
                misses += 1
                try read()
                try cacheOnly(read)
            }
        }
        expectComparison(misses, >, 0)
    }
}
