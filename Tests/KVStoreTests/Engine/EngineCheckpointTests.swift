import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct EngineCheckpointTests {
    @Test(arguments: EngineKind.allCases)
    func aCheckpointHoldsEarlierWritesAndIsIndependentAfterwards(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put(letters("ab"))
        try fixture.engine.flush()
        try fixture.engine.put(letters("c"))
        try fixture.engine.checkpoint(into: fixture.path("copy"))
        try fixture.engine.delete(range("a", "c"))
        try fixture.engine.flush()

        let copy = try fixture.open(beside: "copy")
        try expectEqual(copy.contents(), letters("abc"))
        try copy.put(letters("z"))
        try copy.flush()
        try copy.close()
        try expectEqual(fixture.engine.contents(), letters("c"))
        try expectEqual(fixture.open(beside: "copy").contents(), letters("abcz"))
    }

    @Test(arguments: EngineKind.allCases)
    func aCheckpointsContentsAreAlsoDurableInTheEngine(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put(letters("a"))
        try fixture.engine.checkpoint(into: fixture.path("copy"))
        try expectEqual(fixture.engine.persistedText("a"), "a")
        try fixture.engine.put(letters("b"))
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), letters("a"))
    }

    @Test(arguments: EngineKind.allCases)
    func aDirectoryThatExistsIsLeftAlone(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put(letters("a"))
        try fixture.engine.checkpoint(into: fixture.path("copy"))
        try fixture.engine.put(letters("b"))
        expectThrows(EngineError.exists(fixture.path("copy"))) {
            try fixture.engine.checkpoint(into: fixture.path("copy"))
        }
        try expectEqual(fixture.open(beside: "copy").contents(), letters("a"))
    }
}
