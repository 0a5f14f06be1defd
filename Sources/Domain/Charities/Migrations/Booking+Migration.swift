import DomainCore
import DomainDonors
import KVStore

extension Booking {
    /// Each booking costs two reads, a write, and perhaps two operations for each year of its lines.
    private static let batchSize = 20

    /// Adds the bookings that were stored below feature level 5 to the stored sums.
    static let sumScan = BackfillScan(.offlineSums, over: table) { rows, _, database in
        let bookings = try rows.map { try Stored<Booking>($0.entry, at: $0.key).record }.filter { !$0.isSummed }
        for (organization, all) in Dictionary(grouping: bookings, by: \.organization).sorted(by: { $0.key < $1.key }) {
            for start in stride(from: 0, to: all.count, by: batchSize) {
                let subjects = all[start...].prefix(batchSize).map(\.subject)
                _ = try await database.transact { try await addToSums(subjects, of: organization, in: $0) }
            }
        }
    }

    private static func addToSums(
        _ subjects: [UInt64],
        of organization: OrganizationID,
        in txn: Transaction
    ) async throws {
        var sums = DailySums()
        for subject in subjects {
            let key = BookKeys.booking(subject, of: organization)
            guard let old = try await txn.record(Booking.self, at: key)?.record, !old.isSummed else { continue }
            let gift = try await txn.record(
                OfflineGift.self,
                at: OfflineGift.key(OfflineGiftID(subject), of: organization)
            )
            var booking = old
            booking.isSummed = true
            sums.add(booking, inPlaceOf: gift?.record.summedLines ?? [], sign: 1)
            try await txn.save(booking, replacing: old)
        }
        try await sums.apply(to: .bookingSums, of: organization, in: txn)
    }
}
