/// Remembers the donors of offline gifts during one export, so that each donor is read once and not for each gift.
///
/// Online gifts do not use the cache, because their donor's record and consent depend on the donation.
package actor OfflineDonorCache {
    /// Reserves some bytes for the lifetime of the result, or returns nil if the node cannot spare them.
    package typealias Reserve = @Sendable (_ bytes: Int) -> (any AnyObject & Sendable)?

    /// The approximate memory of a cached donor, without the bytes of their texts.
    private static let entryBytes = 400

    private let reserve: Reserve
    private var reservations: [any AnyObject & Sendable] = []
    private var donors: [DonorID: ListedDonor] = [:]

    init(reserving reserve: @escaping Reserve) { self.reserve = reserve }

    /// Returns the donor of each record, or nil if it is not cached.
    func donors(of records: [DonorID?]) -> [ListedDonor?] { records.map { record in record.flatMap { donors[$0] } } }

    /// Does nothing if the memory cannot be reserved. These donors are then read again for a later page.
    func remember(_ found: [ListedDonor?], of records: [DonorID?]) {
        var added: [DonorID: ListedDonor] = [:]
        for case (let record?, let donor?) in zip(records, found) { added[record] = donor }
        var bytes = added.count * Self.entryBytes
        for donor in added.values {
            for text in donor.searchTexts { bytes += text?.utf8.count ?? 0 }
        }
        guard bytes > 0, let reservation = reserve(bytes) else { return }
        reservations.append(reservation)
        donors.merge(added) { known, _ in known }
    }
}
