import Domain
import DomainHarness
import KVStore
import ModelStore

/// A model store with parcels.
struct ParcelStore {
    let model = ModelBackend(seed: 1)
    let database: Database

    init() {
        model.level = Parcel.level
        database = Database(model)
    }

    var backfills: Backfills { Backfills(database, capabilities: [ParcelCapability.self]) }

    func add(_ parcels: [Parcel]) async throws {
        for parcel in parcels { _ = try await database.transact { try await $0.insert(parcel) } }
    }

    /// Setting the parcel to nil removes it.
    func change(_ id: UInt64, _ change: (inout Parcel?) -> Void) async throws {
        _ = try await database.transact { txn in
            let old = try await txn.record(Parcel.self, at: Parcel.key(id))?.record
            var new = old
            change(&new)
            if let new { try await txn.save(new, replacing: old) } else if let old { try await txn.remove(old) }
        }
    }

    func ids(onShelf shelf: UInt64) async throws -> [UInt64] {
        var ids: [UInt64] = []
        for try await found in try await database.snapshot().all(Parcel.byShelf, under: Parcel.shelf(shelf)) {
            ids.append(found.record.id)
        }
        return ids
    }

    func rows(in table: Table) -> [EntryPage.Entry] {
        model.contents.filter { (try? KeyReader($0.key))?.table == table }
    }

    func breaches() async throws -> [String] {
        try await Verification(database, capabilities: [ParcelCapability.self]).run().breaches.map(\.detail)
    }
}
