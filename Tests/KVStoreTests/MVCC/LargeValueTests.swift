import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Small entries that move 16 MiB of values to the history.
@Suite struct LargeValueTests {
    private static let keys = (10..<26).map { "k\($0)" }
    private static let deletes = TransactionDraft(changes: keys.map { .delete($0) })
    private static let singleDeletes = keys.map { once(at: 20, draft(.delete($0))) }

    private static func value(of key: String) -> [UInt8] { [UInt8](repeating: 7, count: (1 << 20) - 8) + bytes(key) }

    private func filled() throws -> (StateMachine, FailingEngine) {
        let engine = FailingEngine(try MemoryEngine(MemoryDisk(), directory: "engine"))
        let machine = try open(engine)
        for key in Self.keys {
            try machine.step(once(at: 10, draft(.init(key: bytes(key), .put(Self.value(of: key))))))
        }
        return (machine, engine)
    }

    private func entries(_ steps: [TransactionCommand]) throws -> [Entry] {
        try steps.enumerated().map { try Entry(UInt64(Self.keys.count + 1 + $0.offset), $0.element) }
    }

    private func expectValues(at timestamp: Timestamp, _ machine: StateMachine) throws {
        for key in Self.keys {
            guard case .bytes(let value)? = try machine.reader.entry(of: bytes(key), at: timestamp)?.content else {
                Issue.record("\(key) has no value")
                continue
            }
            expectEqual(KeyOrder.compare(value, Self.value(of: key)), 0)
        }
    }

    @Test(arguments: [
        [once(at: 20, deletes)], [once(at: 20, TransactionDraft(changes: keys.map { .put($0, "1") }))],
        [prepare(1, primary: "k10", deletes), commit(1, primary: "k10", at: 20)], singleDeletes,
    ])
    func batchesStaySmallAndTheHistoryIsWhole(steps: [TransactionCommand]) throws {
        let (machine, engine) = try filled()
        var largest = 0
        engine.onWrite = { largest = max(largest, $0.sizeBytes) }
        try expectEqual(machine.apply(entries(steps)).last?.transactionOutcome, committed(20))
        expectComparison(largest, <, 2 * EntryApplier.maxBatchBytes)
        try expectValues(at: 19, machine)
    }

    @Test(arguments: [
        [once(at: 20, deletes)], [prepare(1, primary: "k10", deletes), commit(1, primary: "k10", at: 20)],
    ])
    func aLargeEntryTakesSeveralTurnsAndStaysAtomic(steps: [TransactionCommand]) throws {
        let (machine, _) = try filled()
        let entries = try entries(steps)
        for _ in 0..<20 where machine.state.position != entries.last?.position {
            try expectValues(at: 30, machine)
            let copied = machine.garbage.versionBytes
            _ = try machine.apply(entries, maxReplacedBytes: EntryApplier.maxBatchBytes)
            expectComparison(machine.garbage.versionBytes - copied, <, 2 * EntryApplier.maxBatchBytes)
        }
        let (other, _) = try filled()
        _ = try other.apply(entries)
        try expectEqual(machine.checksum(), other.checksum())
    }

    @Test func anInterruptedEntryHasNoEffectAndCanBeRepeated() throws {
        let (machine, engine) = try filled()
        let entries = try entries([once(at: 20, Self.deletes)])
        engine.onWrite = { [unowned engine] _ in engine.failure = .noSpace("full") }
        expectThrows(StateMachineError.self) { try machine.apply(entries) }
        engine.onWrite = nil
        engine.failure = nil
        let restarted = try open(engine)
        try expectValues(at: 30, restarted)
        let (other, _) = try filled()
        for each in [restarted, other] { _ = try each.apply(entries) }
        try expectEqual(restarted.checksum(), other.checksum())
    }

    /// - Parameter safePoint: Before the deletes, so that all keys are skipped, or after them.
    @Test(arguments: [15, 30] as [UInt64])
    func garbageCollectionCountsBytesFromLevelSix(safePoint: UInt64) throws {
        let (machine, engine) = try filled()
        try machine.step(once(at: 20, Self.deletes))
        func nextKey(_ timeline: Timeline) throws -> [UInt8]? {
            var facts = machine.facts
            facts.safePoint = Timestamp(safePoint)
            facts.timeline = timeline
            var collector = try GarbageCollector(machine.keys, facts, in: engine, limit: 64)
            return try collector.run(from: GarbageCollectionCursor(key: [], scope: .versions))?.key
        }
        try expectNil(nextKey(.off))
        try expectEqual(nextKey(.recording), bytes("k14"))
    }

    @Test func applyingStopsAtTheBudgetOfReplacedBytes() throws {
        let (machine, _) = try filled()
        try expectEqual(machine.apply(entries(Self.singleDeletes), maxReplacedBytes: 2 << 20).count, 3)
        expectEqual(machine.state.position.index, LogIndex(19))
    }
}
