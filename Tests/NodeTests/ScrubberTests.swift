import FoundationEssentials
import KVStore
import TestAssertions
import Testing

@testable import GalaNode

@Suite struct ScrubberTests {
    private let directory = TemporaryDirectory()
    private let counters = NodeCounters()
    private let engine: RocksEngine

    init() throws {
        engine = try RocksEngine(RocksOptions(directory: "\(directory.path)/engine"))
        var batch = WriteBatch()
        batch.put([1], [2])
        try engine.write(batch)
        try engine.flush()
    }

    @Test(arguments: [false, true])
    func aLaterPassFindsDamageThatTheCacheHidesFromReaders(removesFile: Bool) async throws {
        try expectEqual(engine.value(of: [1]), [2])
        let file = URL(filePath: try require(engine.tables().last).path)
        let (stream, continuation) = AsyncStream.makeStream(of: Scrubber.Event.self)
        let scrubber = Scrubber(engine, pace: Scrubber.Pace(interval: .zero), counters: counters) { event in
            continuation.yield(event)
            guard event == .completed(damagedTables: 0), var content = try? Data(contentsOf: file) else { return }
            content[0] ^= 1
            try? removesFile ? FileManager.default.removeItem(at: file) : content.write(to: file)
        }
        defer { scrubber.stop() }

        var events = stream.makeAsyncIterator()
        await expectEqual(events.next(), .completed(damagedTables: 0))
        guard case .damaged(file.path, _) = await events.next() else {
            Issue.record("the damaged table was not reported")
            return
        }
        await expectEqual(events.next(), .completed(damagedTables: 1))
        expectEqual(counters.snapshot.damagedTables, 1)
        expectComparison(counters.snapshot.scrubs, >=, 2)
        try expectEqual(engine.value(of: [1]), [2])
    }

    @Test func stoppingInterruptsAPassWhichReportsNothing() throws {
        let events = Monitor<[Scrubber.Event]>([])
        let scrubber = Scrubber(engine, pace: Scrubber.Pace(bytesPerSecond: 1), counters: counters) { event in
            events.withLock { $0.append(event) }
        }
        scrubber.stop()
        expectEqual(events.withLock { $0 }, [])
        expectComparison(counters.snapshot.scrubbedBytes, >, 0)
        try engine.close()
    }
}
