package import DomainCore

/// Selects among an organization's gifts.
package struct ReceivedGiftFilter: Sendable {
    package var event: EventID?
    /// The id of a donor's record.
    package var donor: UInt64?
    package var source: ReceivedGift.Source?
    /// The first and the last day.
    package var from: CalendarDate?
    package var to: CalendarDate?
    /// Words of the donor's details or the gift's texts, or one of the gift's numbers.
    package var search = ""

    package init() {}

    /// Applies everything but the donor and the search.
    func admits(_ gift: ReceivedGift) -> Bool {
        gift.event == event ?? gift.event && gift.source == source ?? gift.source && gift.date >= from ?? gift.date
            && gift.date <= to ?? gift.date
    }
}
