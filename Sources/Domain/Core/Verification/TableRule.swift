import KVStore

/// Checks every row against its ``TableDeclaration``:
///
/// - its value has the declared type, a record is stored at its own key, and a referenced key exists
/// - no index entry is dangling, and a readable index lacks no entry
/// - each record has its timers
struct TableRule: VerificationRule {
    private let catalog: TableCatalog
    /// The names of the indexes whose backfill is incomplete.
    private let incomplete: Set<String>
    private let timerKinds: Set<UInt8>
    private let cache = EntryCache()
    private var home: Home?
    /// The timers of the current home, which are scanned before its records.
    private var timers: Set<JobIdentity> = []

    private struct Link: Hashable {
        let key: [UInt8]
        let value: [UInt8]
    }

    init(_ catalog: TableCatalog, incomplete: Set<String>) {
        self.catalog = catalog
        self.incomplete = incomplete
        timerKinds = Set(catalog.declarations.flatMap { $0.records?.timerKinds ?? [] }.map(\.rawValue))
    }

    mutating func check(_ row: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        // Programs that use the library may have tables of their own.
        guard let position = catalog.position(of: row.key) else { return [] }
        try trackTimers(row)
        switch catalog.declarations[position].value {
        case .record(let type): try decode(row, as: type)
        case .counter: _ = try row.counter()
        case .bytes: _ = try row.bytes()
        }
        if let index = catalog.declarations[position].index { return try check(entry: row, of: index) }
        var expectations: [Expectation] = []
        if let records = catalog.declarations[position].records {
            try row.require(records.key(row))
            for timer in try records.timers(row) where !timers.contains(timer.identity) {
                report.breach("timer", "\(label(row, position)) has no timer for \(timer.due)")
            }
            for index in records.indexes where !incomplete.contains(index.name) {
                expectations += try expectEntries(of: row, in: index)
            }
        }
        guard let target = try catalog.declarations[position].reference?(row) else { return expectations }
        let label = label(row, position)
        return expectations + [Expectation("reference", target) { $0 == nil ? "\(label) refers to nothing" : nil }]
    }

    private func decode<R: Record>(_ row: ScannedEntry, as type: R.Type) throws { _ = try row.record(type) }

    private func label(_ row: ScannedEntry, _ position: Int) -> String {
        "\(catalog.declarations[position].name): \(Verification.text(row.keyBytes))"
    }

    private mutating func trackTimers(_ row: ScannedEntry) throws {
        if home != Home(of: row.bucket) {
            home = Home(of: row.bucket)
            timers = []
        }
        guard row.table == .jobs || row.table == .deadJobs else { return }
        var key = row.key
        if row.table == .jobs { _ = try key.number() }
        let job = try JobIdentity(&key)
        if timerKinds.contains(job.kind) { timers.insert(job) }
    }

    private func expectEntries(of record: ScannedEntry, in index: IndexDefinition) throws -> [Expectation] {
        var seen: Set<DomainKey> = []
        let entries = try index.entries(record).filter { seen.insert($0.key).inserted }
        if let links = record.links {
            for entry in entries { links.add(Link(key: entry.key.bytes, value: entry.value)) }
            return []
        }
        return entries.map { entry in
            Expectation("index", entry.key) { found in
                if found?.content == .bytes(entry.value) { return nil }
                return "\(index.name): \(found == nil ? "missing" : "wrong") entry at "
                    + "\(Verification.text(entry.key.bytes)), for the record at \(Verification.text(record.keyBytes))"
            }
        }
    }

    private func check(entry: ScannedEntry, of index: IndexDefinition) throws -> [Expectation] {
        let link = Link(key: entry.keyBytes, value: try entry.bytes())
        if let links = entry.links, !incomplete.contains(index.name) {
            links.subtract(link)
            return []
        }
        let key = try index.recordKey(entry)
        let expectation = Expectation("index", key) { [cache] record in
            if let record, cache.links(of: .init(key: key.bytes, entry: record), index).contains(link) { return nil }
            return "\(index.name): dangling entry at \(Verification.text(link.key))"
        }
        return [expectation]
    }

    /// A record may have hundreds of entries in a word index, and would otherwise compute all of them for each one.
    private final class EntryCache {
        private static let capacity = 1_000

        private var index = ""
        private var records: [[UInt8]: Set<Link>] = [:]

        func links(of record: EntryPage.Entry, _ definition: IndexDefinition) -> Set<Link> {
            if index != definition.name || records.count > Self.capacity {
                index = definition.name
                records = [:]
            }
            if let known = records[record.key] { return known }
            let entries = (try? definition.entries(ScannedEntry(record))) ?? []
            let links = Set(entries.map { Link(key: $0.key.bytes, value: $0.value) })
            records[record.key] = links
            return links
        }
    }
}
