import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Iterators over a memtable and an engine.
@Suite struct OverlaidIteratorTests {
    private static func key(_ random: inout SplitMix) -> [UInt8] {
        (0..<Int.random(in: 0...2, using: &random)).map { _ in UInt8.random(in: 0...7, using: &random) }
    }

    private static func isOrdered(_ a: [UInt8], _ b: [UInt8]) -> Bool { KeyOrder.compare(a, b) < 0 }

    /// Builds a memtable of random writes and applies them to the model.
    private static func table(_ random: inout SplitMix, _ model: inout [[UInt8]: [UInt8]]) -> MemtableSnapshot {
        let table = Memtable(bytes: 4 << 10)
        let value = UInt8.random(in: 2...255, using: &random)
        for _ in 0..<Int.random(in: 0...30, using: &random) {
            var batch = WriteBatch()
            let key = key(&random)
            switch Int.random(in: 0..<20, using: &random) {
            case 0:
                let other = Self.key(&random)
                let range = isOrdered(key, other) ? KeyRange(key, other) : KeyRange(other, key)
                batch.delete(range)
                model = model.filter { !range.contains($0.key) }
            case 1..<8:
                batch.delete(key)
                model[key] = nil
            default:
                batch.put(key, [value])
                model[key] = [value]
            }
            if !batch.isEmpty { table.add(batch) }
        }
        return table.rows
    }

    @Test(arguments: 1...100)
    func anIteratorMergesBothSourcesUnderAnySequenceOfMoves(seed: Int) throws {
        var random = SplitMix(seed: UInt64(seed))
        let fixture = try EngineFixture(.memory)
        var model: [[UInt8]: [UInt8]] = [:]
        for _ in 0..<Int.random(in: 0...30, using: &random) { model[Self.key(&random)] = [1] }
        try fixture.engine.put(model.map { Pair($0.key, $0.value) })
        var tables: [MemtableSnapshot] = []
        for _ in 0..<Int.random(in: 1...3, using: &random) {
            tables.insert(Self.table(&random, &model), at: 0)
        }
        let iterator = OverlaidIterator.overlaying(tables, over: try fixture.engine.iterator(), in: nil)
        let expected = model.sorted { Self.isOrdered($0.key, $1.key) }.map { Pair($0.key, $0.value) }
        var place: Int?
        for _ in 0..<200 {
            let key = Self.key(&random)
            let isFound: Bool
            switch (Int.random(in: 0..<6, using: &random), place) {
            case (0, _):
                isFound = try iterator.seekToFirst()
                place = 0
            case (1, _):
                isFound = try iterator.seekToLast()
                place = expected.count - 1
            case (2, let now?), (3, let now?):
                let isForward = Bool.random(using: &random)
                isFound = try isForward ? iterator.next() : iterator.previous()
                place = now + (isForward ? 1 : -1)
            case (4, _):
                isFound = try iterator.seek(atOrAfter: key)
                place = expected.firstIndex { !Self.isOrdered($0.key, key) }
            default:
                isFound = try iterator.seek(atOrBefore: key)
                place = expected.lastIndex { !Self.isOrdered(key, $0.key) }
            }
            place = place.flatMap { expected.indices.contains($0) ? $0 : nil }
            try requireComparison(isFound, ==, place != nil)
            if let place { expectEqual(Pair(iterator.key, iterator.value), expected[place]) }
        }
    }
}
