import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct EngineDurabilityTests {
    @Test(arguments: EngineKind.allCases)
    func aCrashLosesOnlyUnflushedWrites(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put("kept", "1")
        try fixture.engine.put("changed", "old")
        try fixture.engine.flush()
        try fixture.engine.put("lost", "1")
        try fixture.engine.put("changed", "new")
        try fixture.engine.delete("kept")
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), [Pair("changed", "old"), Pair("kept", "1")])
        try fixture.engine.put("after", "1")
        try fixture.engine.flush()
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), [Pair("after", "1"), Pair("changed", "old"), Pair("kept", "1")])
    }

    @Test(arguments: EngineKind.allCases)
    func aCrashOfAnEngineThatWasNeverFlushedLeavesAnEmptyOne(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put("a", "1")
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), [])
    }

    @Test(arguments: EngineKind.allCases)
    func closingFlushesNothing(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put("a", "1")
        try fixture.engine.flush()
        try fixture.engine.put("b", "1")
        try fixture.reopen()
        try expectEqual(fixture.engine.contents(), [Pair("a", "1")])
    }

    @Test(arguments: EngineKind.allCases)
    func thePersistedValueFollowsTheFlushesNotTheWrites(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try expectNil(fixture.engine.persistedText("applied"))
        try fixture.engine.put("applied", "1")
        try expectEqual(fixture.engine.text("applied"), "1")
        try expectNil(fixture.engine.persistedText("applied"))
        try fixture.engine.flush()
        try expectEqual(fixture.engine.persistedText("applied"), "1")
        try fixture.engine.put("applied", "2")
        try expectEqual(fixture.engine.persistedText("applied"), "1")
        try fixture.crash()
        try expectEqual(fixture.engine.persistedText("applied"), "1")
        try fixture.engine.put("applied", "3")
        try expectEqual(fixture.engine.persistedText("applied"), "1")
        try fixture.engine.flush()
        try expectEqual(fixture.engine.persistedText("applied"), "3")
    }

    @Test(arguments: EngineKind.allCases)
    func deletionsTooReachThePersistedValueOnlyWhenFlushed(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("ab"))
        try engine.flush()
        try engine.delete("a")
        try engine.delete(range("b", "c"))
        try expectEqual(engine.contents(), [])
        try expectEqual(engine.persistedText("a"), "a")
        try expectEqual(engine.persistedText("b"), "b")
        try engine.flush()
        try expectNil(engine.persistedText("a"))
        try expectNil(engine.persistedText("b"))
    }

    @Test(arguments: EngineKind.allCases)
    func anOpenEngineLocksItsDirectoryAndAClosedOneRejectsAllCalls(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let error = try require(expectThrows(EngineError.self) { try fixture.openAgain() })
        guard case .locked = error else {
            Issue.record("opening twice was refused with \(error)")
            return
        }
        let engine = fixture.engine
        try engine.close()
        expectThrows(EngineError.closed) { try engine.close() }
        expectThrows(EngineError.closed) { try engine.put("a", "1") }
        expectThrows(EngineError.closed) { try engine.value(of: []) }
        expectThrows(EngineError.closed) { try engine.persistedValue(of: []) }
        expectThrows(EngineError.closed) { try engine.iterator() }
        expectThrows(EngineError.closed) { try engine.snapshot() }
        expectThrows(EngineError.closed) { try engine.makeSortedFile() }
        expectThrows(EngineError.closed) { try engine.flush() }
        expectThrows(EngineError.closed) { try engine.checkpoint(into: fixture.path("copy")) }
        try fixture.openAgain().close()
    }

    @Test(arguments: EngineKind.allCases)
    func anEngineInUseCannotBeClosed(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put("a", "1")
        expectInUse(engine, by: try engine.snapshot())
        expectInUse(engine, by: try engine.iterator())
        expectInUse(engine, by: try engine.makeSortedFile())
        try expectEqual(engine.text("a"), "1")
        try engine.close()
    }

    private func expectInUse(_ engine: any Engine, by user: AnyObject) {
        _ = withExtendedLifetime(user) {
            expectThrows(EngineError.inUse) { try engine.close() }
        }
    }
}
