import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct EngineIteratorTests {
    /// Entries b, d, f, h: half of them flushed, half of them not.
    private func makeEngine(_ kind: EngineKind) throws -> any Engine {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("bf"))
        try engine.flush()
        try engine.put(letters("dh"))
        return engine
    }

    @Test(arguments: EngineKind.allCases)
    func forwardsAndBackwardsOverAllKeysAndOverARange(kind: EngineKind) throws {
        let engine = try makeEngine(kind)
        try expectEqual(engine.contents(), letters("bdfh"))
        try expectEqual(engine.reversedContents(), letters("hfdb"))
        try expectEqual(engine.contents(range("d", "h")), letters("df"))
        try expectEqual(engine.reversedContents(range("d", "h")), letters("fd"))
        try expectEqual(engine.contents(range("c", "g")), letters("df"))
        try expectEqual(engine.reversedContents(range("a", "z")), letters("hfdb"))
        try expectEqual(engine.contents(range("i", "z")), [])
        try expectEqual(engine.reversedContents(range("a", "b")), [])
        try expectEqual(engine.contents(range("d", "d")), [])
        try expectEqual(engine.contents(range("", "c")), letters("b"))
    }

    @Test(arguments: EngineKind.allCases)
    func writesStayVisibleHoweverOftenTheEngineIsRead(kind: EngineKind) throws {
        let engine = try makeEngine(kind)
        for _ in 0..<20 { expectEqual(try engine.contents(), letters("bdfh")) }
        try engine.put(letters("c"))
        try expectEqual(engine.contents(), letters("bcdfh"))
    }

    @Test(
        arguments: EngineKind.allCases,
        [
            ("a", "d", nil), ("c", "d", nil), ("d", "d", "d"), ("e", "f", "d"), ("f", "f", "f"),
            ("g", nil, "f"), ("h", nil, "f"), ("z", nil, "f"), ("", "d", nil),
        ] as [(String, String?, String?)]
    )
    func aSeekFindsTheRangesNearestKeyInTheRequestedDirection(
        kind: EngineKind,
        seek: (key: String, after: String?, before: String?)
    ) throws {
        let iterator = try makeEngine(kind).iterator(over: range("c", "h"))
        try requireComparison(iterator.seek(atOrAfter: bytes(seek.key)), ==, (seek.after != nil))
        if let after = seek.after { expectEqual(iterator.key, bytes(after)) }
        try requireComparison(iterator.seek(atOrBefore: bytes(seek.key)), ==, (seek.before != nil))
        if let before = seek.before { expectEqual(iterator.value, bytes(before)) }
    }

    @Test(arguments: EngineKind.allCases)
    func anIteratorCanReverseAtEveryEntry(kind: EngineKind) throws {
        let iterator = try makeEngine(kind).iterator()
        try require(try iterator.seekToFirst())
        try require(try iterator.next())
        expectEqual(iterator.key, bytes("d"))
        try require(try iterator.previous())
        expectEqual(iterator.key, bytes("b"))
        expect(try !iterator.previous())
        try require(try iterator.seekToLast())
        expectEqual(iterator.key, bytes("h"))
        expect(try !iterator.next())
        try require(try iterator.seek(atOrBefore: bytes("e")))
        try require(try iterator.next())
        expectEqual(iterator.key, bytes("f"))
    }

    @Test(arguments: EngineKind.allCases)
    func anIteratorDoesNotSeeLaterWrites(kind: EngineKind) throws {
        let engine = try makeEngine(kind)
        let iterator = try engine.iterator()
        try require(try iterator.seekToFirst())
        try engine.put(letters("ace"))
        try engine.put("d", "changed")
        try engine.delete(range("f", "z"))
        try engine.replace(range("a", "c"), by: [Pair("b", "replaced")])
        try engine.flush()
        var seen: [Pair] = []
        repeat { seen.append(Pair(iterator.key, iterator.value)) } while try iterator.next()
        expectEqual(seen, letters("bdfh"))
        try expectEqual(
            engine.contents(),
            [Pair("b", "replaced"), Pair("c", "c"), Pair("d", "changed"), Pair("e", "e")]
        )
    }

    @Test(arguments: EngineKind.allCases)
    func anIteratorOverAnEmptyEngineIsInvalid(kind: EngineKind) throws {
        let iterator = try EngineFixture(kind).engine.iterator()
        expect(try !iterator.seekToFirst())
        expect(try !iterator.seekToLast())
        expect(try !iterator.seek(atOrAfter: []))
        expect(try !iterator.seek(atOrBefore: [255]))
    }
}
