import DomainAccounts
package import DomainCore
import KVStore

extension Backfill {
    /// Adds the older offline gifts and bookings to their ``DailySums``.
    package static let offlineSums = Backfill("offline-gift-sums", since: 5)
}

extension Table {
    fileprivate static let offlineRevisions = Table.extended(126)
}

extension OfflineSums {
    /// Feature level 4 counted each event's changes of offline gifts here. Nothing reads or writes the rows.
    static let revisionTable = TableDeclaration(
        .offlineRevisions,
        "offline-revisions",
        key: "organization │ event",
        value: .counter,
        personalData: .none
    )

    static let scan = BackfillScan(.offlineSums, over: OfflineGift.table) { rows, _, database in
        let gifts = try rows.map { try Stored<OfflineGift>($0.entry, at: $0.key).record }.filter { !$0.isSummed }
        for (organization, gifts) in Dictionary(grouping: gifts, by: \.organization).sorted(by: { $0.key < $1.key }) {
            try await add(gifts.map { DonorKeys.gift($0.id, of: organization) }, of: organization, in: database)
        }
    }

    private static func add(_ keys: [DomainKey], of organization: OrganizationID, in database: Database) async throws {
        do {
            _ = try await database.transact { txn in
                let snapshot = try await DonorBook.open([organization], in: txn, database)
                var changes: [(old: OfflineGift?, new: OfflineGift?)] = []
                for case (let key, let entry?) in zip(keys, try await snapshot.entries(at: keys)) {
                    let gift = try Stored<OfflineGift>(entry, at: key.bytes).record
                    if gift.isSummed { continue }
                    // An erasure rewrites gifts without touching the `ContactBook`, so the gift's version is checked.
                    txn.check(key.bytes, .hasVersion(entry.version))
                    changes.append((gift, gift))
                }
                if changes.isEmpty { return }
                if try await !snapshot.isErased(UserID(organization.rawValue)) {
                    try await txn.touchContactBook(of: organization)
                }
                try await save(changes, of: organization, in: txn)
            }
        } catch TransactionError.invalid where keys.count > 1, TransactionError.refused(.checkFailed, _)
            where keys.count > 1
        {
            for half in [keys[..<(keys.count / 2)], keys[(keys.count / 2)...]] {
                try await add(Array(half), of: organization, in: database)
            }
        }
    }
}
