import DomainCore
import DomainDonations
import KVStore

extension Backfill {
    /// Indexes the donations and offline gifts that are older than ``GiftSearch``.
    static let giftSearch = Backfill("gift-search", since: 4)
}

extension IndexedDonation {
    static let scan = BackfillScan(.giftSearch, over: DonationsCapability.tables[0]) { rows, snapshot, database in
        let donations = try rows.map { try Stored<Donation>($0.entry, at: $0.key).record }.filter(mayHaveRecord)
        var rest = try await missing(for: donations, in: snapshot)[...]
        while !rest.isEmpty {
            var operations = 0
            let batch = rest.prefix { record in
                operations += 2 + 2 * record.organizations.count + byWord.entries(record).count
                return operations <= TransactionLimits.operations
            }
            _ = try await database.transact { txn in
                for record in batch { try await record.add(in: txn) }
            }
            rest = rest.dropFirst(batch.count)
        }
    }
}
