package import DomainCore
package import KVStore

/// The keys of offline gifts, contacts and messages. Each key is in the bucket of its organization.
package enum DonorKeys {
    /// The value of a row that records that a message has been queued for an address.
    static let marker: [UInt8] = [1]

    package static func rows(_ table: Table, of organization: OrganizationID) -> DomainKey {
        DomainKey(table, in: Bucket(of: organization), room: 48).appending(organization)
    }

    // MARK: Offline gifts

    package static func gift(_ id: OfflineGiftID, of organization: OrganizationID) -> DomainKey {
        rows(.offlineGifts, of: organization).appending(id)
    }

    package static func gifts(to event: EventID, of organization: OrganizationID) -> DomainKey {
        rows(.offlineGiftIndexes, of: organization).appending(byte: 0).appending(event)
    }

    /// The part of an event's index that lists the gifts of some days since 1970.
    package static func gifts(to event: EventID, of organization: OrganizationID, days: ClosedRange<Int>) -> KeyRange {
        range(of: days, in: gifts(to: event, of: organization))
    }

    /// The part of ``OfflineGift/byReturn`` that lists an event's refunds and bounces of some days since 1970.
    package static func returns(at event: EventID, of organization: OrganizationID, days: ClosedRange<Int>) -> KeyRange
    {
        range(of: days, in: returns(at: event, of: organization))
    }

    private static func returns(at event: EventID, of organization: OrganizationID) -> DomainKey {
        rows(.offlineGiftIndexes, of: organization).appending(byte: 2).appending(event)
    }

    private static func range(of days: ClosedRange<Int>, in list: DomainKey) -> KeyRange {
        KeyRange(
            list.appendingNewestFirst(UInt64(days.upperBound)).bytes,
            list.appendingNewestFirst(UInt64(days.lowerBound)).range.upper
        )
    }

    package static func gifts(from contact: DonorID, of organization: OrganizationID) -> DomainKey {
        rows(.offlineGiftIndexes, of: organization).appending(byte: 1).appending(contact)
    }

    static func eventEntry(_ gift: OfflineGift) -> DomainKey {
        entry(gift, on: gift.date, in: gifts(to: gift.event, of: gift.organization))
    }

    static func contactEntry(_ gift: OfflineGift) -> DomainKey? {
        gift.contact.map { entry(gift, on: gift.date, in: gifts(from: $0, of: gift.organization)) }
    }

    static func returnEntries(_ gift: OfflineGift) -> [DomainKey] {
        let days = Set(gift.payment.movements.filter { $0.kind != .received }.map(\.date))
        return days.sorted().map { entry(gift, on: $0, in: returns(at: gift.event, of: gift.organization)) }
    }

    private static func entry(_ gift: OfflineGift, on day: CalendarDate, in list: DomainKey) -> DomainKey {
        list.appendingNewestFirst(UInt64(clamping: day.daysSince1970)).appendingNewestFirst(gift.id)
    }

    /// Decodes the key of an entry in an index of gifts by day.
    package static func listed(_ key: [UInt8]) throws(RecordError) -> (date: CalendarDate, gift: OfflineGiftID) {
        var reader = try KeyReader(key)
        _ = (try reader.number(), try reader.byte(), try reader.number())
        let day = Instant(milliseconds: min(try reader.newestFirst(), 3_000_000) * .millisecondsPerDay).utcDay
        return (day, OfflineGiftID(try reader.newestFirst()))
    }

    @Sendable static func gift(listedIn entry: ScannedEntry) throws -> DomainKey {
        try gift(listed(entry.keyBytes).gift, of: OrganizationID(entry.number(at: 0)))
    }

    static func giftsRefundedByHand(in id: GiftImportID, of organization: OrganizationID) -> DomainKey {
        rows(.giftsRefundedByHand, of: organization).appending(id)
    }

    // MARK: Contacts

    static func contacts(of organization: OrganizationID) -> DomainKey { rows(.contacts, of: organization) }

    static func contact(_ id: DonorID, of organization: OrganizationID) -> DomainKey {
        contacts(of: organization).appendingNewestFirst(id)
    }

    /// The key of the ``ContactBook``.
    package static func book(of organization: OrganizationID) -> DomainKey {
        rows(.contactIndexes, of: organization).appending(byte: 0)
    }

    static func identity(_ digest: DonorDigest, of organization: OrganizationID) -> DomainKey {
        rows(.contactIndexes, of: organization).appending(byte: 1).appending(digest)
    }

    // MARK: Messages

    static func messages(of organization: OrganizationID) -> DomainKey {
        rows(.organizerMessages, of: organization).appending(byte: 0)
    }

    static func message(_ id: OrganizerMessageID, of organization: OrganizationID) -> DomainKey {
        messages(of: organization).appendingNewestFirst(id)
    }

    static func recipients(of id: OrganizerMessageID, _ organization: OrganizationID) -> DomainKey {
        rows(.organizerMessages, of: organization).appending(byte: 1).appending(id)
    }

    /// The key of the daily count of an organization's emails. ``messageCount(of:)`` counts its messages.
    static func mails(of organization: OrganizationID) -> DomainKey {
        rows(.donorUsage, of: organization).appending(byte: 0)
    }

    static func messageCount(of organization: OrganizationID) -> DomainKey {
        rows(.donorUsage, of: organization).appending(byte: 2)
    }
}

/// An index entry that holds an id.
package struct DonorReference: Record {
    package let id: UInt64
    package var unknownFields = UnknownFields()

    package init(_ id: some Identifier) { self.id = id.rawValue }

    package init(from reader: inout RecordReader) throws(RecordError) { id = try reader.number(1) }

    package func write(to writer: inout RecordWriter) { writer.number(1, id) }
}
