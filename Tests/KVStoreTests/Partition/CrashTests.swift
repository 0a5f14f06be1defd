import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// State machine: crashes.
@Suite struct CrashTests {
    @Test(arguments: 0..<8)
    func replayingTheLogAfterAnyCrashLeadsToTheSameState(seed: UInt64) throws {
        var history = CommandHistory(seed: seed)
        try history.append(80)
        let batches = history.batches(from: LogIndex(1))
        let undisturbed = try open(EngineFixture(.memory).engine)
        for batch in batches { _ = try undisturbed.apply(batch) }
        // A crash after `written` batches, of which `flushed` have become durable.
        for written in 0...batches.count {
            for flushed in 0...written {
                let fixture = try EngineFixture(.memory)
                let machine = try open(fixture.engine)
                for batch in batches[..<written] { _ = try machine.apply(batch) }
                try fixture.memory?.flush(through: UInt64(flushed))
                let flushedIndex = try machine.flushedIndex()
                expectEqual(flushedIndex, batches[..<flushed].last?.last?.index ?? .zero)
                try fixture.crash()
                let reopened = try open(fixture.engine)
                expectEqual(reopened.state.position.index, flushedIndex)
                try expectEqual(reopened.flushedIndex(), flushedIndex)
                for batch in history.batches(from: flushedIndex.next) { _ = try reopened.apply(batch) }
                expectEqual(reopened.state, undisturbed.state)
                try expectEqual(reopened.checksum(), undisturbed.checksum())
            }
        }
    }

    @Test(arguments: 0..<4)
    func aRealEngineThatFlushesByItselfLosesNoMoreThanItMay(seed: UInt64) throws {
        var history = CommandHistory(seed: seed)
        try history.append(400)
        let undisturbed = try open(EngineFixture(.memory).engine)
        _ = try undisturbed.apply(history.log)
        let fixture = try EngineFixture(.rocks, writeBufferBytes: 64 << 10)
        var machine = try open(fixture.engine)
        while machine.state.position != undisturbed.state.position {
            for batch in history.batches(from: machine.state.position.index.next).prefix(12) {
                _ = try machine.apply(batch)
            }
            if Bool.random(using: &history.random) { try fixture.engine.flush() }
            let floor = try machine.flushedIndex()
            try fixture.crash()
            machine = try open(fixture.engine)
            expectComparison(machine.state.position.index, >=, floor)
        }
        try expectEqual(machine.checksum(), undisturbed.checksum())
    }

    @Test(arguments: EngineKind.allCases)
    func aCrashAroundAnInstallationLeavesTheOldDataOrTheNew(kind: EngineKind) throws {
        let source = try open(EngineFixture(.memory).engine)
        try source.run(put("new", "1"), put("newer", "2"))
        let fixture = try EngineFixture(kind)
        var machine = try open(fixture.engine)
        try machine.run(put("old", "1"))
        try fixture.engine.flush()
        let receiver = try transfer(from: source, to: machine)
        try fixture.crash()
        receiver.abandon()
        machine = try open(fixture.engine)
        try expectEqual(machine.contents(), [Pair("old", "1")])
        try machine.install(try transfer(from: source, to: machine))
        try expectEqual(machine.flushedIndex(), LogIndex(2))
        try fixture.crash()
        try expectEqual(open(fixture.engine).checksum(), source.checksum())
    }

    @Test func aFailedWriteChangesNothingInMemoryAndCanBeRepeated() throws {
        let engine = FailingEngine(try EngineFixture(.memory).engine)
        let machine = try open(engine)
        try machine.run(put("a", "1"))
        let state = machine.state
        let entry = try Entry(2, command(2, put("a", "2")))
        engine.failure = .noSpace("full")
        expectThrows(StateMachineError.engine(.noSpace("full"))) { try machine.apply([entry]) }
        expectEqual(machine.state, state)
        engine.failure = nil
        try expectEqual(
            machine.apply([entry]).first?.outcome,
            .command(CommandID(2), .applied, firstIndex: LogIndex(2))
        )
        try expectEqual(machine.text("a"), "2")
    }
}
