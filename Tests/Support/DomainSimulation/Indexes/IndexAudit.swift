import Domain
import DomainHarness
import KVStore

/// Compares the indexes of parcels with the parcels in one snapshot, without the declarations' own functions.
struct IndexAudit: Sendable {
    private(set) var isReadable = true
    private(set) var violation: String?

    init(_ snapshot: Snapshot) async throws {
        let shelves = Parcel.byShelf.declaration.table
        let words = Parcel.byWord.declaration.table
        var expected: [Table: Set<[UInt8]>] = [:]
        var stored: [Table: Set<[UInt8]>] = [:]
        var start: [UInt8]? = DomainKey.everything.lower
        while let lower = start {
            let page = try await snapshot.scan(KeyRange(lower, DomainKey.everything.upper), limit: 1_000)
            start = page.next
            for row in try page.entries.map({ try ScannedEntry($0) }) {
                stored[row.table, default: []].insert(try row.keyBytes + row.bytes())
                guard row.table == Parcel.key(1).table else { continue }
                let parcel: Parcel = try row.record()
                let id = withUnsafeBytes(of: parcel.id.bigEndian) { Array($0) }
                if let shelf = parcel.shelf {
                    expected[shelves, default: []].insert(Parcel.shelf(shelf).bytes + id + [parcel.weight])
                }
                for word in parcel.label.utf8.split(separator: UInt8(ascii: " ")) {
                    expected[words, default: []].insert(
                        Array([Parcel.words.bytes, Array(word), [0], id, [1]].joined())
                    )
                }
            }
        }
        for index in [Parcel.byShelf, Parcel.byWord] {
            let name = index.declaration.name
            let table = index.declaration.table
            let wanted = expected[table] ?? []
            let found = stored[table] ?? []
            let isComplete = try await snapshot.isReadable(index)
            isReadable = isReadable && isComplete
            if !found.isSubset(of: wanted) {
                violation = "\(name) has \(found.subtracting(wanted).count) dangling entries"
            }
            if isComplete, !wanted.isSubset(of: found) {
                violation = "\(name) lacks \(wanted.subtracting(found).count) entries"
            }
        }
    }
}
