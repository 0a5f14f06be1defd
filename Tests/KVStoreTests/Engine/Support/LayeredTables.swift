import FoundationEssentials
import Raft

@testable import KVStore
@testable import KVStoreHarness

/// A closed database in which one partition's rows lie in three levels. Newer tables replace and delete older rows.
///
///     level 0        ├──────── flushed ────────┤
///     level 5      ├─ flushed ─┤      ├─ flushed ─┤
///     level 6     ├ ingested ┤├ compacted ┤├ ingested ┤
struct LayeredTables {
    enum Deletions: CaseIterable {
        case pointTombstones
        case rangeTombstones
    }

    static let keys = PartitionKeys(PartitionID(7))
    static let rows = 0..<60
    private static let valueBytes = 300

    let directory: String
    /// The tables that have the partition's rows.
    private(set) var tables: [RocksTable] = []
    private var live: [Int: [UInt8]] = [:]
    private let deletions: Deletions
    private var random = SplitMix(seed: 1)

    static func key(_ row: Int) -> [UInt8] { keys.current([1, UInt8(row)]) }

    static func options(_ directory: String) -> RocksOptions {
        var options = RocksOptions(directory: directory)
        options.writeBufferBytes = 64 << 10
        options.blockBytes = 1 << 10
        options.tableFileBytes = 64 << 10
        options.openFiles = 64
        return options
    }

    init(_ deletions: Deletions) throws {
        self.deletions = deletions
        directory = try TemporaryDirectory.make() + "/data"
        try compactMiddleTable()
        let engine = try RocksEngine(Self.options(directory))
        let compacted = try engine.tables().filter { $0.level > 0 }
        try addOtherTables(to: engine)
        let others = Set(try engine.tables()).subtracting(compacted)

        var facts = PartitionMetadata()
        facts.isFenced = true
        let state = Pair(Self.keys.state, AppliedState(initial: Configuration(voters: [])).encoded)
        try ingest([state] + write(0..<20), into: engine)
        try ingest(write(40..<60) + [Pair(Self.keys.facts, try facts.encoded())], into: engine)
        // The step after row 19 enters the next table in both sorted levels.
        try flush(stride(from: 2, to: 18, by: 2), deleting: 20..<22, into: engine)
        try flush(stride(from: 36, to: 58, by: 2), deleting: 45..<49, into: engine)
        try flush(stride(from: 3, to: 56, by: 5), deleting: 9..<13, into: engine)
        tables = try engine.tables().filter { !others.contains($0) }
        try engine.close()
    }

    /// The rows that a scan must find.
    var contents: [Pair] { Self.rows.compactMap { row in live[row].map { Pair(Self.key(row), $0) } } }

    /// Replaces the directory `copy` with a copy of the database.
    func copy(to copy: String) throws {
        try? FileManager.default.removeItem(atPath: copy)
        try FileManager.default.copyItem(atPath: directory, toPath: copy)
    }

    /// A snapshot makes the compaction keep a range tombstone in one table with the rows that it covers.
    private mutating func compactMiddleTable() throws {
        let database = try RocksDatabase(Self.options(directory + "-first"), compactions: Pacer())
        func ingest(_ pairs: [Pair], deleting rows: Range<Int>) throws {
            let file = try RocksSortedFile(database, path: "\(database.sortedFiles)/rows.sst", .whole)
            try file.delete(remove(rows))
            for pair in pairs { try file.put(pair.key, pair.value) }
            try file.finish()
            try withExtendedLifetime(file) { try database.ingest(path: file.takePath()) }
        }
        try ingest(write(20..<40), deleting: 0..<0)
        try withExtendedLifetime(RocksSnapshot(database)) {
            try ingest(write([21]), deleting: deletions == .rangeTombstones ? 25..<35 : 0..<0)
            database.compact(Self.keys.range)
            try database.checkpoint(into: directory)
        }
    }

    /// Adds enough bytes for a second sorted level, and so many tables that RocksDB opens the last level's on first use.
    private mutating func addOtherTables(to engine: RocksEngine) throws {
        try ingest((0..<10).map { Pair([0xF0, $0], random.bytes(28 << 10)) }, into: engine)
        for key in UInt8(0)..<10 { try ingest([Pair([0xF0, key], [])], into: engine) }
    }

    private func ingest(_ pairs: [Pair], into engine: RocksEngine) throws {
        try engine.replace(KeyRange([], []), by: pairs)
    }

    private mutating func flush(_ rows: StrideTo<Int>, deleting deleted: Range<Int>, into engine: RocksEngine) throws {
        try engine.put(write(rows))
        var batch = WriteBatch()
        let range = remove(deleted)
        switch deletions {
        case .pointTombstones: for row in deleted { batch.delete(Self.key(row)) }
        case .rangeTombstones: batch.delete(range)
        }
        try engine.write(batch)
        try engine.flush()
    }

    private mutating func write(_ rows: some Sequence<Int>) -> [Pair] {
        rows.map { row in
            let value = CurrentVersion.row(random.bytes(Self.valueBytes)[...], Timestamp(1))
            live[row] = value
            return Pair(Self.key(row), value)
        }
    }

    private mutating func remove(_ rows: Range<Int>) -> KeyRange {
        for row in rows { live[row] = nil }
        return KeyRange(Self.key(rows.lowerBound), Self.key(rows.upperBound))
    }
}
