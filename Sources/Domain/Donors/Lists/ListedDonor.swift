package import DomainCore
import DomainDonations
package import DomainRecurringGifts

/// A donor as an organization sees them: a user, a guest or a contact.
package struct ListedDonor: Hashable, Sendable {
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case user, guest, contact
    }

    /// See ``DonorID``.
    package let id: UInt64
    package let kind: Kind
    /// Nil if the donor or their user is erased, or the user is an operator account.
    package let name: String?
    package let email: String?
    package let address: String?
    /// Whether they have agreed to messages. ``DonorLists`` and ``DonorDirectory`` clear it if the address has
    /// unsubscribed, even if the consent is newer. In a list of gifts, it is also false for an online gift that came
    /// without a consent.
    package internal(set) var allowsContact: Bool
    /// Distinguishes an operator account from an erased user. It is set only for the donor of a gift.
    package internal(set) var isOperator = false
    /// Whether staff have erased the donor.
    package let isErased: Bool
    /// The names, email addresses and postal addresses of all their records.
    let searchTexts: [String?]

    package init(_ donor: Donor) {
        id = donor.id.rawValue
        kind = donor.kind
        name = donor.name
        email = donor.details.email
        address = donor.details.address
        allowsContact = donor.details.allowsContact
        isErased = donor.records[0].isErased
        searchTexts = donor.records.flatMap(\.searchTexts)
    }
}

/// A row of an organization's list of donors. Anonymous gifts are not counted.
package struct DonorSummary: Sendable {
    package internal(set) var donor: ListedDonor
    /// The same donor with all their records. Its consent is the recorded one, even if the donor has unsubscribed.
    package internal(set) var whole: Donor
    package internal(set) var giftCount = 0
    /// The sums of the donor's gifts, less refunds and chargebacks.
    package internal(set) var given = DonorSums()
    package internal(set) var lastGift: CalendarDate?
    /// The most active status among their recurring gifts: active, paused or ended. A recurring gift that now goes only
    /// to other organizations counts as ended.
    package internal(set) var recurring: RecurringGift.Status?
    /// The id of their newest donation.
    var lastOnlineGift: UInt64?
    /// One donation of each recurring gift.
    var series: [Donation] = []
    /// The donor's recurring gifts, each with the amount that goes to the organization.
    var recurringGifts: [(gift: RecurringGift, share: Money)] = []
}
