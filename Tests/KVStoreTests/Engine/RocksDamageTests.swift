import FoundationEssentials
import TestAssertions
import TestTier
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Each kind of block of each RocksDB table is damaged in turn.
@Suite struct RocksDamageTests {
    private let directory: String
    private var options: RocksOptions { LayeredTables.options(directory) }
    private let rows = LayeredTables.keys.all(PartitionKeys.Space.current)

    init() throws { directory = try TemporaryDirectory.make() + "/damaged" }

    enum Moment: CaseIterable {
        case whileClosed
        case whileOpen
    }

    @Test(
        arguments: TestTier.choose(short: [.rangeTombstones], long: LayeredTables.Deletions.allCases),
        Moment.allCases
    )
    func everyReaderGivesTheWholeAnswerOrAnError(deletions: LayeredTables.Deletions, moment: Moment) throws {
        let layout = try LayeredTables(deletions)
        let expected = try intactResults(of: layout)
        try forEachDamage(of: layout) { damage, table, comment in
            if moment == .whileClosed { try damage.apply(to: table.path) }
            guard let engine = try unlessCorrupt({ try RocksEngine(options(for: moment)) }) else { return }
            if moment == .whileOpen {
                // Opens all tables, and caches no data block.
                _ = try engine.reversedContents(rows)
                try damage.apply(to: table.path)
            }
            for (reader, whole) in expected {
                var results: [AnyHashable] = []
                let isFinished = try unlessCorrupt { try reader.read(engine, into: &results) } != nil
                let isCorrect = isFinished ? results == whole : whole.starts(with: results)
                expect(isCorrect, "\(reader), \(comment)")
            }
            try engine.close()
        }
    }

    @Test(arguments: TestTier.choose(short: [.whileOpen], long: Moment.allCases))
    func aCompactionKeepsAllRowsOrFailsAndKeepsItsInput(moment: Moment) throws {
        let layout = try LayeredTables(.rangeTombstones)
        try forEachDamage(of: layout) { damage, table, comment in
            let intact = try Data(contentsOf: URL(filePath: table.path))
            if moment == .whileClosed { try damage.apply(to: table.path) }
            try unlessCorrupt {
                let database = try RocksDatabase(options(for: moment), compactions: Pacer())
                if moment == .whileOpen {
                    let iterator = RocksIterator(database, snapshot: nil, range: rows, caching: .bypass)
                    for row in [0, 22, 59] { _ = try iterator.seek(atOrAfter: LayeredTables.key(row)) }
                    try damage.apply(to: table.path)
                }
                database.compact(rows)
            }
            if Directory.exists(table.path) { try intact.write(to: URL(filePath: table.path)) }
            let isWhole = try RocksEngine(options).contents(rows) == layout.contents
            expect(isWhole, "\(comment)")
        }
    }

    @Test func verificationFindsEveryDamageAndNoneInIntactTables() throws {
        var names: Set<String> = []
        try forEachDamage(of: LayeredTables(.rangeTombstones)) { damage, table, comment in
            names.insert(damage.name)
            try table.verify { _ in true }
            try damage.apply(to: table.path)
            let isAccepted = try unlessCorrupt { try table.verify { _ in true } } != nil
            expect(!isAccepted, "\(comment)")
        }
        expect(names.isSuperset(of: ["rocksdb.range_del", "filter partition", "index partition"]), "\(names)")
    }

    @Test func anIteratorThatMeetsAMissingTableFailsForGood() throws {
        let layout = try LayeredTables(.rangeTombstones)
        let engine = try RocksEngine(LayeredTables.options(layout.directory))
        try FileManager.default.removeItem(atPath: try require(layout.tables.last).path)
        let iterator = try engine.iterator(over: rows)
        expect(try iterator.seekToFirst())
        expectThrows(EngineError.self) { while try iterator.next() {} }
        expectThrows(EngineError.self) { try iterator.seekToFirst() }
    }

    /// With few descriptors, tables are opened in the middle of a scan. With many, they stay open.
    private func options(for moment: Moment) -> RocksOptions {
        var options = options
        if moment == .whileOpen { options.openFiles = 1_024 }
        return options
    }

    private func intactResults(of layout: LayeredTables) throws -> [(TableReader, [AnyHashable])] {
        try layout.copy(to: directory)
        let engine = try RocksEngine(options)
        try requireComparison(engine.contents(rows), ==, layout.contents)
        return try TableReader.allCases.map { reader in
            var results: [AnyHashable] = []
            try reader.read(engine, into: &results)
            return (reader, results)
        }
    }

    /// Calls `body` with a table of a new, intact copy of the database each time.
    private func forEachDamage(
        of layout: LayeredTables,
        _ body: (TableDamage, RocksTable, _ comment: String) throws -> Void
    ) throws {
        try requireComparison(layout.tables.map(\.level), ==, [0, 5, 5, 6, 6, 6])
        for table in layout.tables {
            let name = URL(filePath: table.path).lastPathComponent
            for damage in try TableDamage.all(of: Array(Data(contentsOf: URL(filePath: table.path)))) {
                try layout.copy(to: directory)
                let copy = RocksTable(path: "\(directory)/\(name)", level: table.level)
                try body(damage, copy, "\(name) in level \(table.level): \(damage.name)")
            }
        }
    }

    /// Returns nil after the error that makes a node repair itself, and throws any other.
    private func unlessCorrupt<R>(_ body: () throws -> R) throws -> R? {
        do {
            return try body()
        } catch EngineError.corruption, StateMachineError.engine(.corruption) {
            return nil
        }
    }
}
