import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore

@Suite struct RecordTableTests {
    private let store = ParcelStore()

    @Test func extendedTableNumbersFollowTheEscape() throws {
        let key = DomainKey(.extended(0x0102), in: Bucket(7)).appending(byte: 9)
        expectEqual(key.bytes, [0x10, 0, 7, 0xFF, 1, 2, 9])
        var reader = try KeyReader(key.bytes)
        expectEqual(reader.table, .extended(0x0102))
        expectComparison(reader.table, !=, .extended(0x0103))
        try expectEqual(reader.byte(), 9)
    }

    @Test func savingWritesOnlyTheEntriesThatDiffer() async throws {
        try await store.backfills.complete()
        try await store.add([Parcel(1, shelf: 3, label: "red box"), Parcel(2, shelf: 3)])
        let words = store.rows(in: Parcel.words.table)
        try await store.change(1) { $0 = Parcel(1, shelf: 4, label: "box") }
        try await expectEqual([store.ids(onShelf: 3), store.ids(onShelf: 4)], [[2], [1]])
        expectEqual(store.rows(in: Parcel.words.table), [words[0]])
        try await store.change(2) { $0?.weight = 7 }
        try await store.change(1) { $0 = nil }
        expectEqual(store.rows(in: Parcel.shelf(3).table).map(\.entry.content), [.bytes([7])])
        try await expectEqual(store.breaches(), [])
    }

    @Test func aUniqueIndexRefusesASecondRecord() async throws {
        try await store.add([Parcel(1), Parcel(2)])
        try await store.change(1) { $0?.code = 5 }
        await expectThrows(TransactionError.self) { try await store.change(2) { $0?.code = 5 } }
        try await store.change(1) { $0?.code = 6 }
        try await store.change(2) { $0?.code = 5 }
        try await expectEqual(store.breaches(), [])
    }

    @Test func aCursorReadsPastTheLargestPageAndReportsALimit() async throws {
        try await store.backfills.complete()
        try await store.add((1...1_100).map { Parcel($0, shelf: 1) })
        try await expectEqual(store.ids(onShelf: 1), Array(1...1_100))
        let all = try await store.database.snapshot().all(Parcel.byShelf, under: Parcel.shelf(1))
        let limited = try await all.page(PageRequest(limit: 2)) { $0.record.id > 1_097 }
        expectEqual(limited.items.map(\.record.id), [1_098, 1_099])
        expect(limited.next != nil)
        try await expectNil(all.collect(atMost: 2) { $0.record.id > 1_097 })
        try await expectEqual(all.collect(atMost: 3) { $0.record.id > 1_097 }?.count, 3)
        try await expectEqual(all.first { $0.record.id > 1_097 }?.record.id, 1_098)
        try await expectNil(all.page(PageRequest(limit: 3)) { $0.record.id > 1_097 }.next)
    }

    @Test func aTimerFollowsItsRecordAndVerificationMissesIt() async throws {
        try await store.add([Parcel(1)])
        let now = store.model.estimatedNow.instant
        for seconds in [10, nil, 20, 30] {
            try await store.change(1) { $0?.expiresAt = seconds.map { now.advanced(by: .seconds($0)) } }
            expectEqual(store.rows(in: .jobs).count, seconds == nil ? 0 : 1)
            try await expectEqual(store.breaches(), [])
        }
        store.model.damage(store.rows(in: .jobs)[0].key, nil)
        try await expectEqual(store.breaches().count { $0.hasPrefix("parcels: ") && $0.contains("has no timer") }, 1)
    }

    @Test func aTimerWaitsForClusterTimeIfTheNodesEstimateIsAhead() async throws {
        try await store.add([Parcel(1)])
        let due = store.model.estimatedNow.instant.advanced(by: .seconds(60))
        try await store.change(1) { $0?.expiresAt = due }
        let services = Services(
            database: Database(DegradedBackend(store.model, behindBy: .seconds(-120))),
            ids: CountingIDs()
        )
        expectComparison(services.now, >, due)
        let handler = Parcel.expiry.handler(key: Parcel.key, fire: { parcel, _, txn in try await txn.remove(parcel) })
        let workers = JobWorkers(services, JobHandlers([handler]), .init(sleep: { _ in }))
        try await workers.drain()
        expectEqual(store.rows(in: Parcel.key(1).table).count, 1)
        store.model.advance(by: .seconds(60))
        try await workers.drain()
        expectEmpty(store.model.contents)
    }
}
