import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

/// Engines: writes and point reads.
@Suite struct EngineWriteTests {
    @Test(arguments: EngineKind.allCases)
    func aKeyHasTheValueItWasGivenLast(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try expectNil(engine.text("a"))
        try engine.put("a", "1")
        try expectEqual(engine.text("a"), "1")
        try engine.put("a", "2")
        try expectEqual(engine.text("a"), "2")
        try engine.delete("a")
        try expectNil(engine.text("a"))
        try engine.delete("a")
        try expectEqual(engine.contents(), [])
    }

    @Test(arguments: EngineKind.allCases)
    func inABatchTheLaterOperationWins(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("abcd"))
        var batch = WriteBatch()
        batch.put(bytes("a"), bytes("lost"))
        batch.delete(range("a", "d"))
        batch.put(bytes("b"), bytes("new"))
        batch.put(bytes("c"), bytes("lost"))
        batch.delete(bytes("c"))
        batch.delete(bytes("e"))
        batch.put(bytes("e"), bytes("e"))
        try engine.write(batch)
        try expectEqual(engine.contents(), [Pair("b", "new"), Pair("d", "d"), Pair("e", "e")])
    }

    @Test(arguments: EngineKind.allCases)
    func anEmptyBatchChangesNothing(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put("a", "1")
        try engine.write(WriteBatch())
        try expectEqual(engine.contents(), [Pair("a", "1")])
    }

    @Test(arguments: EngineKind.allCases)
    func everyByteStringIsAKeyAndAValueAndSurvivesACrashOnceFlushed(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let ascending: [[UInt8]] = [
            [], [0], [0, 0], [0, 255], [1], [127], [128], [255], [255, 0], [255, 255],
            [UInt8](repeating: 255, count: 300),
        ]
        let pairs = ascending.enumerated().map { Pair($1, ascending[ascending.count - 1 - $0]) }
        try fixture.engine.put(pairs.reversed())
        for _ in 0..<2 {
            try expectEqual(fixture.engine.contents(), pairs)
            try expectEqual(fixture.engine.reversedContents(), pairs.reversed())
            for pair in pairs { expectEqual(try fixture.engine.value(of: pair.key), pair.value) }
            try fixture.engine.flush()
            try fixture.crash()
        }
    }

    @Test(arguments: EngineKind.allCases)
    func anEmptyValueIsNotAMissingOne(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put("a", "")
        try expectEqual(engine.value(of: bytes("a")), [])
        try expectEqual(engine.withValue(of: bytes("a")) { $0.count }, 0)
        try expectNil(engine.withValue(of: bytes("b")) { $0.count })
    }

    @Test(arguments: EngineKind.allCases)
    func valuesOfMegabytesComeBackWhole(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        var random = SplitMix(seed: 1)
        let value = random.bytes(8 << 20)
        try fixture.engine.put([Pair(bytes("large"), value), Pair("small", "s")])
        try expectEqual(fixture.engine.value(of: bytes("large")), value)
        try fixture.engine.flush()
        try fixture.crash()
        try expectEqual(fixture.engine.value(of: bytes("large")), value)
        try expectEqual(fixture.engine.text("small"), "s")
    }

    @Test(arguments: EngineKind.allCases)
    func sizesBeyondTheLimitsAreRefusedAndNothingIsWritten(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        let longestKey = [UInt8](repeating: 7, count: EngineLimits.keyBytes)
        try engine.put([Pair(longestKey, [1])])
        try expectEqual(engine.value(of: longestKey), [1])

        let tooLong = longestKey + [7]
        let limit = EngineLimits.keyBytes
        let refusal = EngineError.limitExceeded(what: "key", bytes: limit + 1, limitBytes: limit)
        expectThrows(refusal) { try engine.put([Pair("a", "1"), Pair(tooLong, [1])]) }
        expectThrows(refusal) { try engine.delete(KeyRange([], tooLong)) }
        expectThrows(refusal) { try engine.makeSortedFile().put(tooLong, []) }
        expectThrows(refusal) { try engine.makeSortedFile().delete(KeyRange([], tooLong)) }

        let valueLimit = EngineLimits.valueBytes
        let huge = [UInt8](repeating: 0, count: valueLimit + 1)
        expectThrows(EngineError.limitExceeded(what: "value", bytes: valueLimit + 1, limitBytes: valueLimit)) {
            try engine.put([Pair(bytes("a"), huge)])
        }
        try expectEqual(engine.contents(), [Pair(longestKey, [1])])
    }
}
