import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite("Snapshot reads")
struct SnapshotReadsTests {
    @Test("Each key is requested once, even if it is absent")
    func keys() {
        let memory = SnapshotCache()
        #expect(memory.missing(of: [[1], [2], [1]]) == [[1], [2]])
        let entry = StoredEntry(.bytes([7]), version: Timestamp(5))
        memory.note([entry, nil], of: [[1], [2]])
        #expect(memory.missing(of: [[2], [3], [1]]) == [[3]])
        #expect(memory.entries(of: [[2], [1], [2]]) == [nil, entry, nil])
    }

    @Test("A page is identified by its range and limit")
    func pages() {
        let memory = SnapshotCache()
        let range = KeyRange([1], [2])
        let page = EntryPage(entries: [], next: [1, 5])
        memory.note(page, of: range, limit: 3)
        #expect(memory.page(of: range, limit: 3) == page)
        #expect(memory.page(of: range, limit: 4) == nil)
        #expect(memory.page(of: KeyRange([1], [3]), limit: 3) == nil)
    }
}
