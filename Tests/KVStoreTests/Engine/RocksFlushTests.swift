import Synchronization
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The RocksDB engine during flushes.
@Suite struct RocksFlushTests {
    /// An engine with buffers so small that it is always flushing.
    private static func engine(
        in root: String? = nil,
        _ watcher: @escaping FlushThread.Watcher
    ) throws -> RocksEngine {
        var options = RocksOptions(directory: "\(try root ?? TemporaryDirectory.make())/data")
        options.writeBufferBytes = 4 << 10
        options.writeBufferCount = 32
        options.blockCacheBytes = 4 << 20
        return try RocksEngine(options, watcher: watcher)
    }

    @Test(arguments: FlushThread.Step.allCases, 1...2)
    func readersSeeAllWritesAtEveryStageOfAFlush(step: FlushThread.Step, seed: Int) throws {
        let gate = FlushGate(step)
        let engine = try Self.engine { gate.pass($0) }
        defer {
            gate.open()
            withExtendedLifetime(engine) {}
        }
        var history = RandomHistory(seed: UInt64(seed), valueBytes: 600, stepsPerIngestion: .max)
        var model = EngineModel()
        var snapshots: [(any EngineSnapshot, EngineModel)] = []
        func advance(_ count: Int) throws {
            for _ in 0..<count {
                let next = history.nextStep()
                next.apply(to: &model)
                try next.apply(to: engine)
                try expect(engine, model)
            }
            snapshots.append((try engine.snapshot(), model))
        }
        for _ in 0..<4 {
            // Enough to fill a memtable, but far below the limit of unflushed data.
            try advance(12)
            gate.awaitOne()
            try advance(4)
            let number = RandomHistory.number(in: try engine.persistedValue(of: RandomHistory.indexKey))
            expectComparison(number, <, history.number)
            gate.letOneThrough()
        }
        gate.open()
        for (snapshot, model) in snapshots { try expect(snapshot, model) }
        try engine.flush()
        for (snapshot, model) in snapshots { try expect(snapshot, model) }
        try expect(engine, model)
        expectEqual(RandomHistory.number(in: try engine.persistedValue(of: RandomHistory.indexKey)), history.number)
    }

    private func expect(_ reader: any EngineReader, _ model: EngineModel) throws {
        let contents = model.contents()
        try expectEqual(reader.contents(), contents)
        try expectEqual(reader.reversedContents(), contents.reversed())
        for pair in contents { expectEqual(try reader.value(of: pair.key), pair.value) }
    }

    @Test(arguments: 1...6)
    func anIntermittentlyFullDiskNeitherLosesNorDuplicatesWrites(seed: Int) throws {
        let random = Mutex(SplitMix(seed: ~UInt64(seed)))
        let isFull = Atomic(true)
        let root = try TemporaryDirectory.make()
        let engine = try Self.engine(in: root) { _ throws(EngineError) in
            let isRefused =
                isFull.load(ordering: .relaxed) && random.withLock { Int.random(in: 0..<5, using: &$0) == 0 }
            if isRefused { throw .noSpace("full") }
        }
        var history = RandomHistory(seed: UInt64(seed), valueBytes: 600, stepsPerIngestion: 60)
        var model = EngineModel()
        var refusals = 0
        for _ in 0..<800 {
            let step = history.nextStep()
            do {
                try step.apply(to: engine)
                step.apply(to: &model)
            } catch EngineError.noSpace {
                refusals += 1
                let snapshot = try engine.snapshot()
                try expectEqual(snapshot.contents(), model.contents())
                try expectEqual(engine.reversedContents(), model.contents().reversed())
                // The automatic retry would take a second.
                do { try engine.flush() } catch EngineError.noSpace {}
            }
        }
        expectComparison(refusals, >, 0)
        isFull.store(false, ordering: .relaxed)
        try engine.flush()
        try expectEqual(engine.contents(), model.contents())
        try engine.close()
        let opened = try RocksEngine(RocksOptions(directory: "\(root)/data"))
        try expectEqual(opened.contents(), model.contents())
    }

    @Test func aFailedFlushIsRetriedAutomatically() throws {
        let isFull = Atomic(true)
        let engine = try Self.engine { _ throws(EngineError) in
            if isFull.load(ordering: .relaxed) { throw .noSpace("full") }
        }
        try engine.put("a", "1")
        expectThrows(EngineError.noSpace("full")) { try engine.flush() }
        expectThrows(EngineError.noSpace("full")) { try engine.put("a", "2") }
        isFull.store(false, ordering: .relaxed)
        while try engine.persistedText("a") == nil {}
        while (try? engine.put("a", "3")) == nil {}
        try expectEqual(engine.text("a"), "3")
    }

    @Test func closingDoesNotWaitForADiskThatStaysFullAndAnEngineInUseGoesOn() throws {
        let isFull = Atomic(true)
        let engine = try Self.engine { _ throws(EngineError) in
            if isFull.load(ordering: .relaxed) { throw .noSpace("full") }
        }
        try engine.put("a", "1")
        expectThrows(EngineError.noSpace("full")) { try engine.flush() }
        let snapshot = try engine.snapshot()
        expectThrows(EngineError.inUse) { try engine.close() }
        try expectEqual(snapshot.text("a"), "1")
        isFull.store(false, ordering: .relaxed)
        try engine.flush()
        try expectEqual(engine.persistedText("a"), "1")
    }
}
