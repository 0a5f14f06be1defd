import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite("Engines: range deletion")
struct EngineRangeTests {
    @Test("The lower bound is inclusive, the upper bound exclusive", arguments: EngineKind.allCases, [false, true])
    func bounds(kind: EngineKind, flushed: Bool) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("abcde"))
        if flushed { try engine.flush() }
        try engine.delete(range("b", "d"))
        try expectEqual(engine.contents(), letters("ade"))
        try expectEqual(engine.reversedContents(), letters("eda"))
        try expectNil(engine.text("c"))
        try expectEqual(engine.text("d"), "d")
    }

    @Test("Bounds need not be existing keys", arguments: EngineKind.allCases)
    func gaps(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put([Pair("a", "1"), Pair("ab", "2"), Pair("b", "3"), Pair("ba", "4")])
        try engine.delete(KeyRange(bytes("a") + [0], bytes("b") + [0]))
        try expectEqual(engine.contents(), [Pair("a", "1"), Pair("ba", "4")])
    }

    @Test("An empty range deletes nothing", arguments: EngineKind.allCases)
    func empty(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("abc"))
        try engine.delete(range("b", "b"))
        try expectEqual(engine.contents(), letters("abc"))
    }

    @Test("A range may begin with the empty key", arguments: EngineKind.allCases)
    func fromTheBeginning(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put([Pair("", "empty")] + letters("ab"))
        try engine.delete(range("", "b"))
        try expectEqual(engine.contents(), letters("b"))
    }

    @Test("Keys come back when they are put again, over crash and compaction", arguments: EngineKind.allCases)
    func putAgain(kind: EngineKind) throws {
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
