package import DomainCore
package import KVStore

/// A capability that keeps records about offline gifts, or about whose gifts are whose.
package protocol DonorBookObserver: Capability {
    /// Runs in the transaction that makes the change, once for a whole batch. A change of only a donor's details is not
    /// reported.
    static func donorBookChanged(_ change: DonorBookChange, _ services: Services, in txn: Transaction) async throws
}

package struct DonorBookChange: Sendable {
    package let organization: OrganizationID
    /// Shows the donors and the offline gifts before the change.
    package let snapshot: Snapshot
    /// `old` is nil for a new gift, and `new` for an imported gift that is deleted.
    package let offlineGifts: [(old: OfflineGift?, new: OfflineGift?)]
    package let movedOnlineGifts: [TransferID]
    /// The donor of ``movedOnlineGifts`` before the move.
    package let formerDonor: DonorID?
    /// The donors that staff have merged or separated in ``DonorDirectory``, also by a correction that makes two donors
    /// match. The merges that a new gift or ``DonorContacts`` causes are not reported.
    package let regroupedDonors: [DonorID]
    /// The two donors that result from a separation. Otherwise empty.
    package let separatedDonors: [Donor]
}
