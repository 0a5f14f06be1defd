package import DomainCore
package import DomainRecurringGifts

/// A donor as an organization sees them: a user, a guest or a contact.
package struct ListedDonor: Hashable, Sendable {
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case user, guest, contact
    }

    /// The id of the user or the contact.
    package let id: UInt64
    package let kind: Kind
    /// Nil if the user is erased or is an operator account.
    package let name: String?
    package let email: String?
    package let address: String?
    /// Whether they have agreed to messages, and have not unsubscribed since.
    package internal(set) var allowsContact: Bool

    init(_ user: UserID, name: String?, email: String?, allowsContact: Bool) {
        id = user.rawValue
        kind = user.isGuest ? .guest : .user
        self.name = name
        self.email = email
        address = nil
        self.allowsContact = allowsContact
    }

    init(_ contact: DonorContact) {
        id = contact.id.rawValue
        kind = .contact
        name = contact.details.name
        email = contact.details.email
        address = contact.details.address
        allowsContact = contact.details.allowsContact
    }

    var searchTexts: [String?] { [name, email, address] }
}

/// A row of an organization's list of donors. Anonymous gifts have no part in it.
package struct DonorSummary: Sendable {
    package internal(set) var donor: ListedDonor
    package internal(set) var giftCount = 0
    /// Less refunds and chargebacks.
    package internal(set) var given = DonorSums()
    package internal(set) var lastGift: CalendarDate?
    /// The most active status among their recurring gifts to the organization.
    package internal(set) var recurring: RecurringGift.Status?
}
