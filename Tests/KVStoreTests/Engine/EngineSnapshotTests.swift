import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct EngineSnapshotTests {
    @Test(arguments: EngineKind.allCases)
    func aSnapshotStaysAsItWas(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("abc"))
        let snapshot = try engine.snapshot()
        try engine.put("a", "changed")
        try engine.delete("b")
        try engine.put("d", "d")
        let later = try engine.snapshot()
        try engine.delete(range("a", "z"))
        try engine.replace(range("a", "z"), by: letters("x"))
        try engine.flush()

        try expectEqual(snapshot.contents(), letters("abc"))
        try expectEqual(snapshot.reversedContents(), letters("cba"))
        try expectEqual(snapshot.text("a"), "a")
        try expectNil(snapshot.text("d"))
        try expectEqual(snapshot.contents(range("b", "c")), letters("b"))
        try expectEqual(later.contents(), [Pair("a", "changed"), Pair("c", "c"), Pair("d", "d")])
        try expectEqual(engine.contents(), letters("x"))
    }

    @Test(arguments: EngineKind.allCases)
    func anIteratorKeepsItsSnapshotsStateWhenTheSnapshotIsReleased(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        try engine.put(letters("ab"))
        let iterator = try engine.snapshot().iterator()
        try engine.delete(range("a", "z"))
        try engine.flush()
        try require(try iterator.seekToLast())
        expectEqual(iterator.key, bytes("b"))
        try require(try iterator.previous())
        expectEqual(iterator.value, bytes("a"))
    }

    @Test(arguments: EngineKind.allCases)
    func readersOnManyThreadsNeverSeeHalfABatch(kind: EngineKind) async throws {
        let engine = try EngineFixture(kind).engine
        try engine.put([Pair("left", "0"), Pair("right", "0")])
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                for round in 1...400 {
                    try engine.put([Pair("left", "\(round)"), Pair("right", "\(round)")])
                    if round % 100 == 0 { try engine.flush() }
                }
            }
            for _ in 0..<2 {
                group.addTask {
                    for _ in 0..<400 {
                        let snapshot = try engine.snapshot()
                        try expectEqual(snapshot.text("left"), snapshot.text("right"))
                        let values = try engine.contents().map(\.value)
                        expectEqual(values.count, 2)
                        expectEqual(values.first, values.last)
                    }
                }
            }
            try await group.waitForAll()
        }
        try expectEqual(engine.text("left"), "400")
    }
}
