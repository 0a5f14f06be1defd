package import DomainCore
package import DomainDonations
import KVStore

/// A gift whose donor can be looked up.
package enum DonorGift: Sendable {
    case online(Stored<Donation>, Donation.Leg)
    case offline(OfflineGift)

    /// The id of the transaction or the offline gift.
    package var id: UInt64 {
        switch self {
        case .online(_, let leg): leg.transfer.rawValue
        case .offline(let gift): gift.id.rawValue
        }
    }

    package var event: EventID {
        switch self {
        case .online(_, let leg): leg.event
        case .offline(let gift): gift.event
        }
    }

    var share: DonorShare? { if case .online(let stored, let leg) = self { DonorShare(stored, leg) } else { nil } }

    var contact: DonorID? { if case .offline(let gift) = self { gift.contact } else { nil } }
}

/// One cause's share of a donation that an organization may connect with its donor.
package struct DonorShare: Sendable {
    let stored: Stored<Donation>
    package let leg: Donation.Leg

    package var donation: Donation { stored.record }
    package var givenAt: Instant { stored.paidAt }
    /// The payer's record, if staff have erased it since this gift.
    var erasedDonor: DonorID? { leg.erasedDonor.map { DonorID($0) } }

    /// Returns nil if the donation is anonymous or not paid.
    init?(_ stored: Stored<Donation>, _ leg: Donation.Leg) {
        guard stored.record.status == .succeeded, !stored.record.isAnonymous else { return nil }
        self.stored = stored
        self.leg = leg
    }

    static func all(of donations: [Stored<Donation>]) -> [DonorShare] {
        donations.flatMap { stored in stored.record.legs.compactMap { DonorShare(stored, $0) } }
    }
}

extension Donation {
    /// Selects one of a guest user's donor records.
    var guestNameHash: UInt64 { (guest?.name ?? "").foldedWords.donorHash }
}

extension DonorRecord {
    /// Copies the details that the donor stated with a donation. Idempotent.
    ///
    /// A guest who has only typed the email address of an earlier donor changes neither that donor's consent nor their
    /// postal address. A recurring gift repeats old details, so it replaces nothing. A company's address is not copied,
    /// because it is not the payer's own. Unsubscribing from emails is stored elsewhere: see `renewConsents`.
    ///
    /// - Parameter isEmailConfirmed: If it is false, the details are marked as unconfirmed. The marks matter only if
    ///   the record is merged: ``Donor`` may then prefer the details of an older record.
    mutating func learn(_ share: DonorShare, isEmailConfirmed: Bool) {
        let donation = share.donation
        let time = share.givenAt
        guard donation.guest.map({ isEmailConfirmed || $0.visit == visit }) ?? true else { return }
        let mayReplace = donation.recurringGift == nil
        func isNew(since known: Instant?) -> Bool { known.map { mayReplace && time > $0 } ?? true }
        if donation.options.allowsContact, isNew(since: consentAt) {
            details.consent = true
            consentAt = time
            isConsentUnconfirmed = !isEmailConfirmed
        }
        if let stated = donation.options.taxDetails, stated.company == nil, isNew(since: addressAt) {
            details.address = stated.address
            addressAt = time
            isAddressUnconfirmed = !isEmailConfirmed
            details.firstName = stated.firstName
            details.lastName = stated.lastName
        }
    }
}
