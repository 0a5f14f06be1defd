import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct ChangeJournalTests {
    private let partition = PartitionID(2)

    private func writes(_ journal: ChangeJournal, after: UInt64) -> [UInt64]? {
        guard let excerpt = journal.excerpt(of: partition, after: Timestamp(after)) else { return nil }
        var found: [UInt64] = []
        excerpt.forEachWrite(in: KeyRange([2], [4])) { found.append($1.rawValue) }
        return found
    }

    private func journal(limitBytes: Int, floor: UInt64) -> ChangeJournal {
        let journal = ChangeJournal(limitBytes: limitBytes)
        journal.reset(partition)
        journal.setFloors(Timestamp(floor), requestedAfter: journal.resets)
        return journal
    }

    @Test func onlyLaterWritesOfThePartitionAndRangeAreFound() {
        let journal = journal(limitBytes: 1 << 20, floor: 10)
        for (key, timestamp) in [(2, 13), (3, 11), (4, 14), (1, 15), (3, 12)] as [(UInt8, UInt64)] {
            journal.note([key], Timestamp(timestamp), in: partition)
        }
        journal.note([3], Timestamp(16), in: PartitionID(3))
        expectEqual(writes(journal, after: 11), [13, 12])
        expectNil(writes(journal, after: 9))
    }

    @Test func aTimestampThatWasRequestedBeforeAResetIsNoFloor() {
        let journal = journal(limitBytes: 1 << 20, floor: 10)
        let earlier = journal.resets
        journal.reset(partition)
        journal.setFloors(Timestamp(20), requestedAfter: earlier)
        expectNil(writes(journal, after: 99))
        journal.setFloors(Timestamp(30), requestedAfter: journal.resets)
        expectNil(writes(journal, after: 29))
        expectEqual(writes(journal, after: 30), [])
    }

    @Test(arguments: [0, 100, 1_000])
    func aResponseIsCompleteOrMissing(limitBytes: Int) {
        let journal = journal(limitBytes: limitBytes, floor: 0)
        // Not in commit order.
        let timestamps = (1...200).map { UInt64($0 + $0 % 7 * 3) }
        for timestamp in timestamps { journal.note([3], Timestamp(timestamp), in: partition) }
        for after in 0...230 as ClosedRange<UInt64> {
            guard let found = writes(journal, after: after) else { continue }
            expectEqual(found, timestamps.filter { $0 > after })
            expectComparison(found.count * 21, <=, max(21, limitBytes))
        }
        expectEqual(writes(journal, after: 230), [])
    }
}
