import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct EngineIngestTests {
    @Test(arguments: EngineKind.allCases, [false, true])
    func aRangeIsReplacedWithTheAppliedIndexOutsideOfIt(kind: EngineKind, flushed: Bool) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put([Pair("!applied", "7")] + letters("abcdef"))
        if flushed { try fixture.engine.flush() }
        let before = try fixture.engine.snapshot()
        try fixture.engine.replace(range("b", "e"), by: [Pair("!applied", "90"), Pair("bb", "new"), Pair("d", "new")])
        let expected =
            [Pair("!applied", "90"), Pair("a", "a"), Pair("bb", "new"), Pair("d", "new")] + letters("ef")
        try expectEqual(fixture.engine.contents(), expected)
        try expectEqual(fixture.engine.reversedContents(), expected.reversed())
        try expectNil(fixture.engine.text("c"))
        try expectEqual(fixture.engine.persistedText("!applied"), "90")
        try expectEqual(before.contents(), [Pair("!applied", "7")] + letters("abcdef"))
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), expected)
    }

    @Test(arguments: EngineKind.allCases)
    func itMakesEarlierWritesDurableAlsoThoseToOtherKeys(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put(letters("az"))
        try fixture.engine.replace(range("m", "n"), by: letters("m"))
        try fixture.engine.put("b", "lost")
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), letters("amz"))
    }

    @Test(arguments: EngineKind.allCases)
    func deletionsGoBeforeEntriesWhicheverWasCalledFirst(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("abc"))
        let file = try engine.makeSortedFile()
        try file.put(bytes("b"), bytes("new"))
        try file.delete(range("b", "z"))
        try file.delete(range("a", "b"))
        try file.delete(range("a", "a"))
        try file.finish()
        try engine.ingest(file)
        try expectEqual(engine.contents(), [Pair("b", "new")])
    }

    @Test(arguments: EngineKind.allCases)
    func laterWritesOverrideItAndItOverridesEarlierOnes(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        for round in 0..<5 {
            try fixture.engine.put(letters("abc"))
            try fixture.engine.replace(range("a", "c"), by: [Pair("a", "\(round)")])
            try expectEqual(fixture.engine.contents(), [Pair("a", "\(round)"), Pair("c", "c")])
            try fixture.engine.delete("a")
            try fixture.engine.put("b", "\(round)")
            try expectEqual(fixture.engine.contents(), [Pair("b", "\(round)"), Pair("c", "c")])
            try fixture.crash()
            try expectEqual(fixture.engine.contents(), [Pair("a", "\(round)"), Pair("c", "c")])
        }
    }

    @Test(arguments: EngineKind.allCases)
    func aFileMayOnlyDeleteOrOnlyAdd(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put(letters("abc"))
        let deletion = try fixture.engine.makeSortedFile()
        try deletion.delete(range("a", "c"))
        try deletion.finish()
        try fixture.engine.ingest(deletion)
        try expectEqual(fixture.engine.contents(), letters("c"))
        let addition = try fixture.engine.makeSortedFile()
        try addition.put([], [])
        try addition.put(bytes("b"), bytes("b"))
        try addition.finish()
        try fixture.engine.ingest(addition)
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), [Pair("", "")] + letters("bc"))
    }

    @Test(arguments: EngineKind.allCases)
    func keysMustAscendAndAFileMustHoldSomething(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        let file = try engine.makeSortedFile()
        try file.put(bytes("b"), [])
        expectThrows(EngineError.outOfOrder) { try file.put(bytes("b"), []) }
        expectThrows(EngineError.outOfOrder) { try file.put(bytes("a"), []) }
        let empty = try engine.makeSortedFile()
        try empty.delete(range("a", "a"))
        expectThrows(EngineError.emptyFile) { try empty.finish() }
        try expectEqual(engine.contents(), [])
    }

    @Test(arguments: EngineKind.allCases)
    func aFileThatWasNotIngestedIsInvisibleBeforeAndAfterACrash(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try fixture.engine.put(letters("a"))
        try fixture.engine.flush()
        let finished = try fixture.engine.makeSortedFile()
        try finished.put(bytes("b"), [])
        try finished.finish()
        let unfinished = try fixture.engine.makeSortedFile()
        try unfinished.put(bytes("c"), [])
        try expectEqual(fixture.engine.contents(), letters("a"))
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), letters("a"))
        try fixture.engine.replace(range("a", "b"), by: letters("d"))
        try expectEqual(fixture.engine.contents(), letters("d"))
    }

    @Test(arguments: EngineKind.allCases)
    func tenThousandEntriesReplaceTenThousand(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind, writeBufferBytes: 64 << 10)
        func pairs(_ value: String, by step: Int) -> [Pair] {
            stride(from: 0, to: 20_000, by: step).map { Pair("k\(100_000 + $0)", value) }
        }
        for chunk in pairs("old", by: 2).reversed() { try fixture.engine.put([chunk]) }
        try fixture.engine.replace(range("k", "l"), by: pairs("new", by: 3))
        try expectEqual(fixture.engine.contents(), pairs("new", by: 3))
        try fixture.crash()
        try expectEqual(fixture.engine.reversedContents(), pairs("new", by: 3).reversed())
    }
}
