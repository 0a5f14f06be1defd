package import DomainCore
package import DomainDonations
package import DomainLedger
package import KVStore

extension Snapshot {
    /// Returns the names under which guests made a cause's gifts, as far as a viewer may know the donors.
    package func guestNames(
        of gifts: [Posting],
        for viewer: CauseViewer
    ) async throws(TransactionError) -> [TransferID: String] {
        let wanted = gifts.compactMap { gift -> (transfer: TransferID, key: DomainKey)? in
            guard let donor = gift.donor(for: viewer), donor.isGuest else { return nil }
            return (gift.transfer, DonationKeys.donation(DonationID(gift.entry.reference), of: donor))
        }
        if wanted.isEmpty { return [:] }
        var names: [TransferID: String] = [:]
        for (gift, entry) in zip(wanted, try await entries(at: wanted.map(\.key))) {
            guard let entry else { continue }
            names[gift.transfer] = try Stored<Donation>(entry, at: gift.key.bytes).record.guest?.name
        }
        return names
    }
}
