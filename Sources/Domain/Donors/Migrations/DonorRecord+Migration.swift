import DomainAccounts
package import DomainCore
import DomainDonations
import KVStore

extension Backfill {
    /// Copies the contacts to the table of donor records, and adds the donors of earlier donations.
    package static let donorRecords = Backfill("donor-records", since: 4)
}

extension DonorRecord {
    /// All contacts are copied first, because ``DonorBook`` matches users and guests only with donor records.
    static let scans = [
        BackfillScan(.donorRecords, over: DonorContact.table) { rows, _, database in
            let enrollment = DonorEnrollment(database: database, context: nil)
            try await enrollment.commit(rows.map { try ScannedEntry($0) }) {
                try await copyContacts($0, in: $1, database)
            }
        },
        BackfillScan(.donorRecords, over: DonationsCapability.tables[0]) { rows, snapshot, database in
            let donations = try rows.map { try Stored<Donation>($0.entry, at: $0.key) }
            try await DonorEnrollment(database: database, context: nil).enroll(donations, snapshot)
        },
    ]

    /// Copies the contacts that still exist and have no donor record.
    private static func copyContacts(_ rows: [ScannedEntry], in txn: Transaction, _ database: Database) async throws {
        let contacts = try rows.map { (owner: OrganizationID(try $0.number(at: 0)), id: DonorID(endOf: $0.keyBytes)) }
        for organization in Set(contacts.map(\.owner)).sorted() {
            let snapshot = try await DonorBook.open([organization], in: txn, database)
            // An unfinished erasure may be past the donor records, and would then leave the copies behind.
            if try await snapshot.isErased(UserID(organization.rawValue)) { continue }
            let ids = contacts.filter { $0.owner == organization }.map(\.id).sorted()
            let copies = try await snapshot.entries(at: ids.map { DonorKeys.record($0, of: organization) })
            let keys = zip(ids, copies).filter { $1 == nil }.map { DonorKeys.contact($0.0, of: organization) }
            for case let (key, entry?) in zip(keys, try await snapshot.entries(at: keys)) {
                try await txn.save(DonorRecord(Stored(entry, at: key.bytes), of: organization), replacing: nil)
            }
            try await txn.touchContactBook(of: organization)
        }
    }
}
