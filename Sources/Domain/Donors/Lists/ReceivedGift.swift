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

/// A row of an organization's list of gifts: one cause's share of a donation, or an offline gift.
package struct ReceivedGift: Sendable {
    package enum Source: String, Hashable, Sendable, CaseIterable {
        case online, offline

        package var name: String { rawValue }
    }

    package static let methods = ["card", "wallet"] + OfflineGift.Method.allCases.map(\.name)

    /// The id of the transaction or the offline gift.
    package let id: UInt64
    package let source: Source
    package let event: EventID
    package let cause: String
    package let money: Money
    /// In the organization's time zone.
    package let date: CalendarDate
    /// When it was given or, for an offline gift, recorded.
    package let createdAt: Instant
    /// One of ``methods``.
    package let method: String
    package let isAnonymous: Bool
    /// Nil for an anonymous gift and for a deleted contact.
    package internal(set) var donor: ListedDonor?
    package internal(set) var refunded: Int64 = 0
    package internal(set) var chargedBack: Int64 = 0
    package internal(set) var isVoid = false
    /// The donor's message, or the note of an offline gift.
    package internal(set) var message: String?
    package internal(set) var tribute: String?
    package internal(set) var reference: String?
    /// Nil for a single gift, and for every anonymous one.
    package internal(set) var recurring: RecurringGift.Status?

    /// What the organization has kept.
    package var net: Money { Money(isVoid ? 0 : max(0, money.amount - refunded - chargedBack), money.currency) }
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

/// Selects among an organization's gifts.
package struct ReceivedGiftFilter: Sendable {
    package var event: EventID?
    /// The id of a user or a contact.
    package var donor: UInt64?
    package var source: ReceivedGift.Source?
    /// The first and the last day.
    package var from: CalendarDate?
    package var to: CalendarDate?
    package var search = TextSearch("")

    package init() {}

    func matches(_ gift: ReceivedGift) -> Bool {
        guard gift.source == source ?? gift.source, gift.date >= from ?? gift.date, gift.date <= to ?? gift.date else {
            return false
        }
        if search.isEmpty { return true }
        return !gift.isAnonymous
            && search.matches((gift.donor?.searchTexts ?? []) + [gift.reference, gift.message, gift.tribute])
    }
}
