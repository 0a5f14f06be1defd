package import DomainCore

/// Selects among an organization's gifts.
package struct ReceivedGiftFilter: Sendable {
    package var event: EventID?
    /// The id of any of a donor's records. It selects the gifts of the whole donor, except void ones.
    package var donor: UInt64?
    package var source: ReceivedGift.Source?
    /// The first and the last day, both included, in the organization's time zone.
    package var from: CalendarDate?
    package var to: CalendarDate?
    /// The gift's amount before refunds must be one of these.
    package var amounts: [Money]?
    /// Words of the donor's details or the gift's texts, or one of the gift's numbers.
    package var search = ""

    package init() {}

    /// Applies all conditions except the donor and the search.
    func admits(_ gift: ReceivedGift) -> Bool {
        gift.event == event ?? gift.event && gift.source == source ?? gift.source && gift.date >= from ?? gift.date
            && gift.date <= to ?? gift.date && amounts?.contains(gift.money) != false
    }
}
