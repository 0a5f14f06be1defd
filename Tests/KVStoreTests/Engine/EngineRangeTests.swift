import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

/// Engines: range deletion.
@Suite struct EngineRangeTests {
    @Test(arguments: EngineKind.allCases, [false, true])
    func theLowerBoundIsInclusiveTheUpperBoundExclusive(kind: EngineKind, flushed: Bool) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("abcde"))
        if flushed { try engine.flush() }
        try engine.delete(range("b", "d"))
        try expectEqual(engine.contents(), letters("ade"))
        try expectEqual(engine.reversedContents(), letters("eda"))
        try expectNil(engine.text("c"))
        try expectEqual(engine.text("d"), "d")
    }

    @Test(arguments: EngineKind.allCases)
    func boundsNeedNotBeExistingKeys(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put([Pair("a", "1"), Pair("ab", "2"), Pair("b", "3"), Pair("ba", "4")])
        try engine.delete(KeyRange(bytes("a") + [0], bytes("b") + [0]))
        try expectEqual(engine.contents(), [Pair("a", "1"), Pair("ba", "4")])
    }

    @Test(arguments: EngineKind.allCases)
    func anEmptyRangeDeletesNothing(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("abc"))
        try engine.delete(range("b", "b"))
        try expectEqual(engine.contents(), letters("abc"))
    }

    @Test(arguments: EngineKind.allCases)
    func aRangeMayBeginWithTheEmptyKey(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put([Pair("", "empty")] + letters("ab"))
        try engine.delete(range("", "b"))
        try expectEqual(engine.contents(), letters("b"))
    }

    @Test(arguments: EngineKind.allCases)
    func keysComeBackWhenTheyArePutAgainOverCrashAndCompaction(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        for round in 0..<6 {
            try fixture.engine.put(letters("abcdef"))
            try fixture.engine.flush()
            try fixture.engine.delete(range("a", "f"))
            try fixture.engine.put("c", "\(round)")
            try fixture.engine.flush()
            try fixture.crash()
            try expectEqual(fixture.engine.contents(), [Pair("c", "\(round)"), Pair("f", "f")])
        }
    }
}
