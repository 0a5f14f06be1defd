/// Remembers the donors of offline gifts during one export, so that each donor is read once and not for each gift.
///
/// Online gifts do not use the cache, because their donor's record and consent depend on the donation.
package actor OfflineDonorCache {
    /// The approximate memory of a full cache.
    package static let maxBytes = capacity * 400
    /// Further donors are read for each page.
    private static let capacity = 40_000

    private var donors: [DonorID: ListedDonor] = [:]

    /// Returns the donor of each record, or nil if it is not cached.
    func donors(of records: [DonorID?]) -> [ListedDonor?] { records.map { record in record.flatMap { donors[$0] } } }

    func remember(_ found: [ListedDonor?], of records: [DonorID?]) {
        for case (let record?, let donor?) in zip(records, found) where donors.count < Self.capacity {
            donors[record] = donor
        }
    }
}
