import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct SnapshotReadsTests {
    @Test func eachKeyIsRequestedOnceEvenIfItIsAbsent() {
        let memory = SnapshotCache()
        expectEqual(memory.missing(of: [[1], [2], [1]]), [[1], [2]])
        let entry = StoredEntry(.bytes([7]), version: Timestamp(5))
        memory.note([entry, nil], of: [[1], [2]])
        expectEqual(memory.missing(of: [[2], [3], [1]]), [[3]])
        expectEqual(memory.entries(of: [[2], [1], [2]]), [nil, entry, nil])
        expectNil(memory.entries(of: [[1], [3]]))
    }

    @Test func aPageIsIdentifiedByItsRangeAndLimit() {
        let memory = SnapshotCache()
        let range = KeyRange([1], [2])
        let page = EntryPage(entries: [], next: [1, 5])
        memory.note(page, of: range, limit: 3)
        expectEqual(memory.page(of: range, limit: 3), page)
        expectNil(memory.page(of: range, limit: 4))
        expectNil(memory.page(of: KeyRange([1], [3]), limit: 3))
    }
}
