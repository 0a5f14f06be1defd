import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@Suite struct BackfillTests {
    private let store = ParcelStore()

    @Test func nothingIsWrittenBelowItsFeatureLevel() async throws {
        store.model.level = .oldest
        try await store.add([Parcel(1, shelf: 1, label: "box")])
        try await store.backfills.complete()
        expectEqual(store.model.contents.map(\.key), [Parcel.key(1).bytes])
        try await expectEqual(store.backfills.statuses().map(\.state), [.disabled, .disabled])
    }

    @Test func anotherNodeContinuesAtTheStoredCursor() async throws {
        try await store.add((1...450).map { Parcel($0, shelf: 1) })
        var percents: [Int] = []
        while percents.last != 100, percents.count < 10 {
            var fresh = store.backfills
            _ = try await fresh.step()
            percents.append(try await fresh.statuses()[0].percent)
            try await expectEqual(store.breaches(), [])
        }
        expectComparison(percents.count, >, 3)
        expectEqual(percents, Set(percents).sorted())
        expectEqual(percents.last, 100)
        try await expectEqual(store.ids(onShelf: 1), Array(1...450))
    }

    @Test func aWriterThatSawNoStateRunsAgain() async throws {
        var attempts = 0
        _ = try await store.database.transact { txn in
            attempts += 1
            try await txn.insert(Parcel(1, shelf: 1))
            try await store.backfills.complete()
        }
        expectEqual(attempts, 2)
        try await expectEqual(store.ids(onShelf: 1), [1])
    }

    @Test func aWriterThatLearnsOfTheLevelLateKeepsTheIndex() async throws {
        try await store.backfills.complete()
        store.model.level = .oldest
        try await store.add([Parcel(1, shelf: 1)])
        try await expectEqual(store.ids(onShelf: 1), [1])
    }

    @Test func aNodeReadsTheStateOnlyUntilItHasSeenIt() async throws {
        try await store.backfills.complete()
        try await store.add([Parcel(1, shelf: 1)])
        let reads = store.model.reads
        try await store.add([Parcel(2, shelf: 1)])
        expectEqual(store.model.reads, reads)
    }

    @Test func recordsWithManyEntriesAreSplitIntoTransactions() async throws {
        let label = (0..<400).map { "w\($0)" }.joined(separator: " ")
        try await store.add((1...4).map { Parcel($0, label: label) })
        try await store.backfills.complete()
        expectEqual(store.rows(in: Parcel.words.table).count, 1_600)
    }

    @Test func aFailingBackfillDoesNotSlowTheOthers() async throws {
        enum Failing: Capability {
            static let tables: [any DeclaredTables] = []
            static let backfillScans = [
                BackfillScan(Backfill("failing", since: Parcel.level), over: Parcel.table) { _, _, _ in
                    throw RecordError("unreadable")
                }
            ]

            static func register(in registry: inout ServiceRegistry) {}
        }
        try await store.add((1...450).map { Parcel($0, shelf: 1) })
        let backfills = Backfills(store.database, capabilities: [Failing.self, ParcelCapability.self])
        var maintenance = Maintenance(
            Services(database: store.database, ids: CountingIDs()),
            holder: 1,
            tasks: [backfills]
        )
        await expectEqual(maintenance.round().map { ($0 as? BackfillError)?.name }, ["failing"])
        try await expectEqual(backfills.statuses().map(\.state), [.writeOnly, .readable, .readable])
    }

    @Test func aMigrationReportsItsProgressAndItsErrorWithTheKey() async throws {
        enum Migrated: Capability {
            static let tables: [any DeclaredTables] = []
            static let backfillScans = [
                BackfillScan(Backfill("labels", since: 5), over: Parcel.table) { rows, _, _ in
                    for row in rows { _ = try Stored<Parcel>(row.entry, at: row.key) }
                }
            ]

            static func register(in registry: inout ServiceRegistry) {}
        }
        try await store.add((1...450).map { Parcel($0) })
        var backfills = Backfills(store.database, capabilities: [Migrated.self, ParcelCapability.self])
        func progress() async throws -> String { MigrationProgress(try await backfills.statuses()).description }
        try await expectEqual(progress(), "0 of 1 steps are complete")
        for _ in 0..<2 { _ = try await backfills.step() }
        try await expectContains(progress(), "records, and labels is at ")

        let keys = Set((1...450).map { Parcel.key($0).bytes })
        let last = try require(store.model.contents.last { keys.contains($0.key) })
        store.model.damage(last.key, .bytes([9]))
        await expectThrows(BackfillError.self) { [backfills] in try await backfills.complete() }
        try await expectContains(progress(), "labels fails and is retried")
        try await expectContains(progress(), last.key.map { String($0, radix: 16) }.joined(separator: " "))
        try await expectEqual(backfills.areMigrationsComplete(), false)

        store.model.damage(last.key, last.entry.content)
        while try await !backfills.step() {}
        try await expectEqual(backfills.areMigrationsComplete(), true)
    }

    @Test func anErrorIsReportedUntilItsCauseIsGone() async throws {
        store.model.damage(Parcel.key(1).bytes, .bytes([9]))
        let services = Services(database: store.database, ids: CountingIDs())
        var maintenance = Maintenance(services, holder: 1, tasks: [store.backfills])
        await expectEqual(maintenance.round().map { ($0 as? BackfillError)?.name }, ["parcel-shelves"])
        expect(try await store.backfills.statuses().allSatisfy { $0.state == .writeOnly && $0.lastError != nil })
        store.model.damage(Parcel.key(1).bytes, .bytes(Parcel(1, shelf: 1).encoded))
        expect(await maintenance.round().isEmpty)
        expect(try await store.backfills.statuses().allSatisfy { $0.state == .readable && $0.lastError == nil })
    }
}
