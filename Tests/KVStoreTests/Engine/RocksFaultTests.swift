import FoundationEssentials
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The RocksDB engine and a disk that fails.
@Suite struct RocksFaultTests {
    @Test func damageInATableFileIsReportedNotReturned() throws {
        let fixture = try EngineFixture(.rocks)
        try fixture.engine.put(letters("abc"))
        try fixture.engine.flush()
        try fixture.engine.close()
        let directory = fixture.path("data")
        let tables = try FileManager.default.contentsOfDirectory(atPath: directory).filter { $0.hasSuffix(".sst") }
        expect(!tables.isEmpty)
        for table in tables.map({ URL(filePath: "\(directory)/\($0)") }) {
            var content = try Data(contentsOf: table)
            content[5] ^= 1
            try content.write(to: table)
        }

        let engine = try fixture.openAgain()
        expectCorruption { _ = try engine.value(of: bytes("a")) }
        expectCorruption { _ = try engine.contents() }
        expectCorruption { _ = try engine.reversedContents() }
    }

    @Test func afterAFailedFlushTheEngineRejectsWritesWithTheReason() throws {
        let fixture = try EngineFixture(.rocks)
        try fixture.engine.put(letters("a"))
        try FileManager.default.removeItem(atPath: fixture.path("data"))
        expectInputOutputError { try fixture.engine.flush() }
        expectInputOutputError { try fixture.engine.put(letters("b")) }
        expectInputOutputError { try fixture.engine.flush() }
        try expectEqual(fixture.engine.text("a"), "a")
        try expectNil(fixture.engine.persistedText("a"))
    }

    @Test func whileWritesAreRejectedReadersSeeAllAcceptedWrites() throws {
        let fixture = try EngineFixture(.rocks, writeBufferBytes: 64 << 10)
        try FileManager.default.removeItem(atPath: fixture.path("data"))
        var taken: [Pair] = []
        // More than all buffers hold: at the latest when they are full, a write waits for the flush that fails.
        let maximum = 100_000
        expectInputOutputError {
            while taken.count < maximum {
                let pair = Pair("k\(100_000 + taken.count)", String(repeating: "v", count: 1_000))
                try fixture.engine.put([pair])
                taken.append(pair)
            }
        }
        expectComparison(taken.count, <, maximum)
        let snapshot = try fixture.engine.snapshot()
        for reader in [fixture.engine, snapshot] as [any EngineReader] {
            try expectEqual(reader.contents(), taken)
            try expectEqual(reader.reversedContents(), taken.reversed())
            try expectEqual(reader.contents(range("k100003", "k100005")), Array(taken[3..<5]))
            let last = try require(taken.last)
            try expectEqual(reader.value(of: last.key), last.value)
        }
    }

    @Test func sortedFilesThatADeadProcessHasLeftAreRemoved() throws {
        let fixture = try EngineFixture(.rocks)
        let file = try fixture.engine.makeSortedFile()
        try file.put([1], [2])
        try file.finish()
        try fixture.crash()
        let left = try FileManager.default.contentsOfDirectory(atPath: fixture.path("data-1/sorted-files"))
        expectEqual(left, [])
        let original = try FileManager.default.contentsOfDirectory(atPath: fixture.path("data/sorted-files"))
        expectEqual(original, ["1.sst"])
        withExtendedLifetime(file) {}
    }

    @Test(arguments: [
        "IO error: No space left on device: While appending to file: data/000012.sst: No space left on device",
        // From writes stalled on a compaction that runs out of space.
        "Result incomplete: IO error: No space left on device: While appending to file: data/000012.sst",
        "IO error: Max allowed space was reached",
    ])
    func everyRocksDBOutOfSpaceMessageIsRecognized(text: String) {
        expectEqual(EngineError(rocksDB: text), .noSpace(text))
    }

    private func expectCorruption(_ body: () throws -> Void) {
        do {
            try body()
            Issue.record("nothing was reported")
        } catch EngineError.corruption {
        } catch {
            Issue.record("reported as \(error)")
        }
    }

    private func expectInputOutputError(_ body: () throws -> Void) {
        do {
            try body()
            Issue.record("nothing was reported")
        } catch EngineError.inputOutput {
        } catch {
            Issue.record("reported as \(error)")
        }
    }
}
