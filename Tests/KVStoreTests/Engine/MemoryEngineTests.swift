import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

/// The engine of the simulation.
@Suite struct MemoryEngineTests {
    @Test(arguments: 0...4)
    func aFlushThroughAWriteNumberKeepsThatWriteAndThoseBeforeIt(number: UInt64) throws {
        let disk = MemoryDisk()
        let engine = try MemoryEngine(disk, directory: "data")
        for letter in letters("abcd") { try engine.put([letter]) }
        expectEqual(engine.writeNumber, 4)
        expectEqual(engine.durableWriteNumber, 0)
        try engine.flush(through: number)
        expectEqual(engine.durableWriteNumber, number)
        try engine.flush(through: number / 2)
        expectEqual(engine.durableWriteNumber, number)
        try expectEqual(engine.contents(), letters("abcd"))
        try expectEqual(engine.persistedText("a"), (number >= 1 ? "a" : nil))
        engine.crash()
        let next = try MemoryEngine(disk, directory: "data")
        try expectEqual(next.contents(), Array(letters("abcd").prefix(Int(number))))
        expectEqual(next.writeNumber, 0)
    }

    @Test func aCrashedEngineDoesNothingAnyMoreAndDoesNotDisturbItsSuccessor() throws {
        let disk = MemoryDisk()
        let engine = try MemoryEngine(disk, directory: "data")
        try engine.put(letters("a"))
        var snapshot: (any EngineSnapshot)? = try engine.snapshot()
        engine.crash()
        engine.crash()
        let next = try MemoryEngine(disk, directory: "data")
        try expectEqual(snapshot?.contents(), letters("a"))
        snapshot = nil
        expectThrows(EngineError.locked("data")) { try MemoryEngine(disk, directory: "data") }
        expectThrows(EngineError.closed) { try engine.put(letters("b")) }
        expectThrows(EngineError.closed) { try engine.flush() }
        try expectEqual(next.contents(), [])
    }

    @Test func anEngineThatIsReleasedWithoutBeingClosedUnlocksItsDirectory() throws {
        let disk = MemoryDisk()
        var engine: MemoryEngine? = try MemoryEngine(disk, directory: "data")
        try engine?.put(letters("a"))
        try engine?.flush()
        engine = nil
        try expectEqual(MemoryEngine(disk, directory: "data").contents(), letters("a"))
        disk.remove("data")
        try expectEqual(MemoryEngine(disk, directory: "data").contents(), [])
    }

    @Test func ingestionsAreStepsOfTheHistoryButEmptyBatchesAreNot() throws {
        let engine = try MemoryEngine(MemoryDisk(), directory: "data")
        try engine.write(WriteBatch())
        expectEqual(engine.writeNumber, 0)
        try engine.put(letters("ab"))
        try engine.replace(range("a", "b"), by: [])
        expectEqual(engine.writeNumber, 2)
        expectEqual(engine.durableWriteNumber, 2)
    }
}
