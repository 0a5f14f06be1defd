import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct MemtableTests {
    /// A key's state in a memtable.
    private enum Known: Equatable {
        case nothing
        case removed
        case value([UInt8])

        init(_ found: Memtable.Found<UnsafeRawBufferPointer>) {
            switch found {
            case .nothing: self = .nothing
            case .removed: self = .removed
            case .value(let value): self = .value(Array(value))
            }
        }
    }

    private static let alphabet: [UInt8] = [0, 1, 2, 3, 4, 5, 127, 128, 254, 255]

    /// Keys with a long common prefix, and some without it.
    private static func keys(_ random: inout SplitMix) -> [[UInt8]] {
        let prefix = [UInt8](repeating: 7, count: Int.random(in: 0...24, using: &random))
        let short = [[]] + alphabet.map { [$0] }
        let endings = short.flatMap { start in short.map { start + $0 } }
        let all = endings.flatMap { ending in short.map { prefix + ending + $0 } } + short
        return Set(all).sorted { KeyOrder.compare($0, $1) < 0 }
    }

    @Test(arguments: 1...12)
    func theLatestOperationOnAKeyWinsInHashLookUpsAndInOrderedReads(seed: Int) {
        var random = SplitMix(seed: UInt64(seed))
        let keys = Self.keys(&random)
        var model = [Known](repeating: .nothing, count: keys.count)
        let table = Memtable(bytes: 256 << 10)
        var kept: (rows: MemtableSnapshot, model: [Known])?
        while true {
            var batch = WriteBatch()
            let before = model
            for _ in 0..<Int.random(in: 1...20, using: &random) {
                let place = Int.random(in: keys.indices, using: &random)
                switch Int.random(in: 0..<200, using: &random) {
                case 0:
                    let end = Int.random(in: place..<min(place + 50, keys.count), using: &random)
                    batch.delete(KeyRange(keys[place], keys[end]))
                    for place in place..<end { model[place] = .removed }
                case 1..<60:
                    batch.delete(keys[place])
                    model[place] = .removed
                default:
                    let value = [UInt8](repeating: UInt8(seed), count: Int.random(in: 0...300, using: &random))
                    batch.put(keys[place], value)
                    model[place] = .value(value)
                }
            }
            guard table.hasCapacity(for: batch) else {
                model = before
                break
            }
            table.add(batch)
            if Int.random(in: 0..<40, using: &random) == 0 {
                check(table, keys, model)
                kept = (table.rows, model)
            }
        }
        check(table, keys, model)
        if let kept { check(kept.rows, keys, kept.model) }
        checkMerged(table.rows, keys, model)
    }

    /// Flushed rows contain each key once, in order, with its latest operation.
    private func checkMerged(_ rows: MemtableSnapshot, _ keys: [[UInt8]], _ model: [Known]) {
        let pieces = Array(MergedRuns(rows))
        expectAll(pieces) { $0.count <= rows.runs.count * MergedRuns.rowsOfRun }
        let run = Array(pieces.joined())
        check(
            MemtableSnapshot(memory: rows.memory, runs: [run], deletions: rows.deletions, prefix: rows.prefix),
            keys,
            model
        )
        let inOrder = run.map { Array(MemtableRow.key(at: $0.begin, in: rows.memory.all)) }
        expectAll(zip(inOrder, inOrder.dropFirst())) { KeyOrder.compare($0, $1) < 0 }
    }

    private func check(_ table: Memtable, _ keys: [[UInt8]], _ model: [Known]) {
        let found = keys.map { key in key.withUnsafeBytes { Known(table.find($0, RowIndex.hash(of: $0))) } }
        expectEqual(found, model)
        check(table.rows, keys, model)
    }

    private func check(_ rows: MemtableSnapshot, _ keys: [[UInt8]], _ model: [Known]) {
        expectEqual(keys.map { key in key.withUnsafeBytes { Known(rows.find($0)) } }, model)
    }

    @Test(arguments: [20, 500, 10_000])
    func theNumberOfRunsStaysSmallUnderFrequentReads(writesPerReader: Int) {
        let table = Memtable(bytes: 4 << 20)
        var random = SplitMix(seed: 1)
        for _ in 0..<100_000 {
            var batch = WriteBatch()
            batch.put(withUnsafeBytes(of: random.next()) { Array($0) }, [])
            table.add(batch)
            guard Int.random(in: 0..<writesPerReader, using: &random) == 0 else { continue }
            if table.rows.runs.count > 12 { Issue.record("\(table.rows.runs.map(\.count))") }
        }
        expectEqual(table.rows.runs.reduce(0) { $0 + $1.count }, 100_000)
        expectAll(table.rows.runs) { $0.count <= RowOrder.longestRun }
    }

    @Test(arguments: 0...40)
    func keysThatDifferOnlyInZerosAtTheirEndOrJustPastTheirMarksStayApart(length: Int) {
        let start = [UInt8](repeating: 7, count: length)
        let keys = [[], [0], [0, 0], [0, 0, 1], [0, 1], [1], [1, 0], [1, 1], [1, 2], [2]].map { start + $0 }
        let table = Memtable(bytes: 64 << 10)
        var model = [Known](repeating: .nothing, count: keys.count)
        var random = SplitMix(seed: UInt64(length))
        for number in 0..<100 as Range<UInt8> {
            let place = Int.random(in: keys.indices, using: &random)
            var batch = WriteBatch()
            batch.put(keys[place], [number])
            table.add(batch)
            model[place] = .value([number])
            // Each reader has the new row merged with those before.
            check(table, keys, model)
        }
        checkMerged(table.rows, keys, model)
    }

    @Test func rowsOfOneKeyAreInManyRunsAndTheLatestIsFound() {
        let table = Memtable(bytes: 4 << 20)
        var random = SplitMix(seed: 2)
        // The first bytes alone do not distinguish these keys.
        let keys = (0..<10_000).map { number in
            [UInt8](repeating: 7, count: 40) + withUnsafeBytes(of: UInt32(number).bigEndian) { Array($0) }
        }
        var model = [Known](repeating: .nothing, count: keys.count)
        for number in 0..<40_000 {
            let place = Int.random(in: keys.indices, using: &random)
            let value = withUnsafeBytes(of: number) { Array($0) }
            var batch = WriteBatch()
            batch.put(keys[place], value)
            table.add(batch)
            model[place] = .value(value)
        }
        expectComparison(table.rows.runs.count, >, 1)
        check(table, keys, model)
        checkMerged(table.rows, keys, model)
    }

    @Test func aMemtableReusesTheMemoryOfAnUnreferencedOneUnlessItWasReturnedToTheSystem() throws {
        let pages = ArenaPool(tableBytes: 64 << 10)
        func table(_ value: UInt8) -> Memtable {
            let table = Memtable(bytes: 64 << 10, from: pages)
            var batch = WriteBatch()
            batch.put([1], [value])
            table.add(batch)
            return table
        }
        func isFresh() -> Bool {
            let memory = Memtable(bytes: 64 << 10, from: pages).rows.memory
            return withExtendedLifetime(memory) { memory.all[0] == 0 }
        }
        var read: MemtableSnapshot? = table(7).rows
        expect(isFresh())
        let next = table(8)
        let key: [UInt8] = [1]
        expectEqual(key.withUnsafeBytes { key in read.map { Known($0.find(key)) } }, .value([7]))
        read = nil
        expect(!isFresh())
        pages.trim()
        expect(isFresh())
        withExtendedLifetime(next) {}
    }
}
