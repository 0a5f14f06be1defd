import Domain
import DomainHarness
import KVStore
import ModelStore

/// The round trips of some work, and the rows that it has read, written and kept in each table.
struct CostTable {
    private static let columns = ["read", "written", "kept", "bytes"]

    private var readTrips = 0
    private var commits = 0
    /// The values of ``columns``, by table.
    private var rows: [String: [Int]] = [:]

    init(
        _ trips: [ModelBackend.Trip],
        from before: [EntryPage.Entry],
        to after: [EntryPage.Entry],
        _ catalog: TableCatalog
    ) {
        for trip in trips {
            switch trip {
            case .read(let keys), .scan(_, let keys):
                readTrips += 1
                for key in keys { add([1, 0, 0, 0], to: catalog.name(of: key)) }
            case .commit(let keys):
                commits += 1
                for key in keys { add([0, 1, 0, 0], to: catalog.name(of: key)) }
            }
        }
        for (entries, sign) in [(before, -1), (after, 1)] {
            for row in entries { add([0, 0, sign, sign * Self.bytes(of: row)], to: catalog.name(of: row.key)) }
        }
    }

    func text(_ title: String) -> String {
        let used = rows.filter { $0.value.contains { $0 != 0 } }.sorted { $0.key < $1.key }
        let totals = Self.columns.indices.map { column in used.reduce(0) { $0 + $1.value[column] } }
        var lines = ["# \(title)", "read trips: \(readTrips)", "commits: \(commits)", Self.line("table", Self.columns)]
        for (table, counts) in used { lines.append(Self.line(table, counts.map { "\($0)" })) }
        lines.append(Self.line("(all)", totals.map { "\($0)" }))
        return lines.joined(separator: "\n") + "\n"
    }

    /// Lists the trips in order, each with its tables.
    static func trace(_ trips: [ModelBackend.Trip], _ catalog: TableCatalog, title: String) -> String {
        let lines = trips.map { trip in
            let (verb, keys) =
                switch trip {
                case .read(let keys): ("read", keys)
                case .scan(let ranges, _): ("scan", ranges.map(\.lower))
                case .commit(let keys): ("commit", keys)
                }
            return verb + " " + Set(keys.map { catalog.name(of: $0) }).sorted().joined(separator: ", ")
        }
        return (["# " + title] + lines).joined(separator: "\n")
    }

    private mutating func add(_ counts: [Int], to table: String) {
        rows[table] = zip(rows[table] ?? [0, 0, 0, 0], counts).map { $0 + $1 }
    }

    private static func bytes(of row: EntryPage.Entry) -> Int {
        switch row.entry.content {
        case .bytes(let value): row.key.count + value.count
        case .counter: row.key.count + MemoryLayout<Int64>.size
        }
    }

    private static func line(_ name: String, _ cells: [String]) -> String {
        func padding(_ text: String, _ width: Int) -> String {
            String(repeating: " ", count: max(1, width - text.count))
        }
        return name + padding(name, 32) + cells.map { padding($0, 9) + $0 }.joined()
    }
}
