import Synchronization
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Pauses in the engine's background work.
@Suite(.timeLimit(.minutes(5)))
struct PacerTests {
    /// One such value fills a table, and is more than a step.
    private let value = String(repeating: "v", count: Pacer.stepBytes)

    private func options() throws -> RocksOptions {
        var options = RocksOptions(directory: "\(try TemporaryDirectory.make())/data")
        options.writeBufferBytes = Pacer.stepBytes * 3 / 2
        options.blockCacheBytes = 4 << 20
        return options
    }

    @Test func thereIsOnePauseAfterEachStepAndNoneInUrgentWork() {
        let pauses = Atomic(0)
        let pacer = Pacer { pauses.add(1, ordering: .relaxed) }
        for _ in 0..<3 * Pacer.stepBytes / Pacer.rowBytes { pacer.count(rows: 1, bytes: 0) }
        pacer.count(rows: 1, bytes: Pacer.stepBytes)
        pacer.isUrgent = true
        pacer.count(rows: 1, bytes: Pacer.stepBytes)
        let count = pauses.load(ordering: .relaxed)
        expectEqual(count, 4)
    }

    @Test func aFlushIsPacedOnlyIfNoCallerWaitsForItAndNoOtherMemtableIsFull() throws {
        let pauses = Atomic(0)
        let pacer = Pacer { pauses.add(1, ordering: .relaxed) }
        let gate = FlushGate(.begun)
        let engine = try RocksEngine(options(), flushes: pacer) { gate.pass($0) }
        defer {
            gate.open()
            withExtendedLifetime(engine) {}
        }
        /// Flushes the oldest memtable and returns the number of pauses so far.
        func finishTable(with key: String) throws -> Int {
            gate.awaitOne()
            gate.letOneThrough()
            while try engine.persistedText(key) == nil {}
            return pauses.load(ordering: .relaxed)
        }
        for key in ["a", "b", "c"] { try engine.put(key, value) }
        try expectEqual(finishTable(with: "a"), 0)
        try expectEqual(finishTable(with: "b"), 1)
        let waiter = NamedThread("flush") { try? engine.flush() }
        gate.awaitOne()
        while !pacer.isUrgent {}
        try expectEqual(finishTable(with: "c"), 1)
        waiter.join()
        expect(!pacer.isUrgent)
    }

    @Test func anIngestionDoesNotWaitForCompactionsEvenBehindAFlushThatDoes() throws {
        let gate = FlushGate(.begun)
        let engine = try RocksEngine(options(), compactions: Pacer { gate.pass(.begun) }) { _ in }
        defer {
            gate.open()
            withExtendedLifetime(engine) {}
        }
        func ingest(_ number: Int) throws {
            let file = try engine.makeSortedFile()
            try file.put(Array("latest".utf8), Array("\(number)".utf8))
            try file.finish()
            try engine.ingest(file)
        }
        for number in 0..<12 {
            try engine.put("latest", "")
            try engine.put("row \(number)", value)
            try engine.flush()
        }
        gate.awaitOne()
        for number in 0..<20 { try ingest(number) }
        for key in ["a", "b"] { try engine.put(key, value) }
        try expectNil(engine.persistedText("a"))
        try ingest(20)
        try expectEqual(engine.persistedText("b"), value)
        try expectEqual(engine.text("latest"), "20")
    }

    @Test func compactionsThatFallBehindStopPausingBeforeWritersWaitAndKeepEveryRow() throws {
        let gate = FlushGate(.begun)
        let pacer = Pacer { gate.pass(.begun) }
        let engine = try RocksEngine(options(), compactions: pacer) { _ in }
        var files = 0
        /// All files have one key in common, so they pile up in level 0.
        func addFile() throws {
            files += 1
            try engine.put("latest", "\(files)")
            try engine.put("row \(files)", value)
            try engine.flush()
        }
        defer {
            gate.open()
            withExtendedLifetime(engine) {}
        }
        for _ in 0..<12 { try addFile() }
        gate.awaitOne()
        expect(!pacer.isUrgent)
        for _ in 0..<6 { try addFile() }
        expect(pacer.isUrgent)
        gate.open()
        while pacer.isUrgent { try addFile() }
        try expectEqual(engine.text("latest"), "\(files)")
        expect(try (1...files).allSatisfy { try engine.text("row \($0)") == value })
    }
}
