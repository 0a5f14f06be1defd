package import DomainCore
package import DomainRecurringGifts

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
