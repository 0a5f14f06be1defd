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
        let wanted = gifts.compactMap { gift -> (transfer: TransferID, donation: (DonationID, UserID))? in
            guard let donor = gift.donor(for: viewer), donor.isGuest else { return nil }
            return (gift.transfer, (DonationID(gift.entry.reference), donor))
        }
        if wanted.isEmpty { return [:] }
        var names: [TransferID: String] = [:]
        for (gift, donation) in zip(wanted, try await donations(wanted.map(\.donation))) {
            names[gift.transfer] = donation.record.guest?.name
        }
        return names
    }
}
