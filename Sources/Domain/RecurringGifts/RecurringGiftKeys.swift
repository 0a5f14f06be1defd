package import DomainCore
import DomainDonations

package enum RecurringGiftKeys {
    package static func gifts(of donor: UserID) -> DomainKey {
        DomainKey(.recurringGifts, in: Bucket(of: donor)).appending(donor)
    }

    static func gift(_ id: RecurringGiftID, of donor: UserID) -> DomainKey {
        gifts(of: donor).appendingNewestFirst(id)
    }

    package static func gifts(to event: EventID) -> DomainKey {
        DomainKey(.recurringGiftsOfEvents, in: Bucket(of: event)).appending(event)
    }

    static func gift(_ id: RecurringGiftID, to event: EventID) -> DomainKey { gifts(to: event).appending(id) }

    /// The prefix of an event's entries in ``RecurringGift/byStart``.
    static func giftsByStart(to event: EventID) -> DomainKey { Table.recurringGiftsByStart.rows(ownedBy: event) }

    static func gifts(to event: EventID, madeAt time: Instant) -> DomainKey {
        giftsByStart(to: event).appendingNewestFirst(time.milliseconds)
    }
}

/// The index entry from an event to a recurring gift. It is never exposed, because the donor may be anonymous.
struct RecurringGiftIndexEntry: Record {
    let gift: RecurringGiftID
    let donor: UserID
    var unknownFields = UnknownFields()

    init(_ gift: RecurringGift) {
        self.gift = gift.id
        donor = gift.gift.donor
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        donor = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, donor)
    }
}
