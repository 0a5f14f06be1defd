package import DomainCore

/// Each key is in the bucket of the organization, user or import that it begins with.
enum DonorKeys {
    static let marker: [UInt8] = [1]

    static func rows(_ table: Table, of organization: OrganizationID) -> DomainKey {
        DomainKey(table, in: Bucket(of: organization), room: 48).appending(organization)
    }

    // MARK: Offline gifts

    static func gift(_ id: OfflineGiftID, of organization: OrganizationID) -> DomainKey {
        rows(.offlineGifts, of: organization).appending(id)
    }

    static func gifts(to event: EventID, of organization: OrganizationID) -> DomainKey {
        rows(.offlineGiftIndexes, of: organization).appending(byte: 0).appending(event)
    }

    static func gifts(from contact: DonorID, of organization: OrganizationID) -> DomainKey {
        rows(.offlineGiftIndexes, of: organization).appending(byte: 1).appending(contact)
    }

    static func eventEntry(_ gift: OfflineGift) -> DomainKey {
        entry(gift, in: gifts(to: gift.event, of: gift.organization))
    }

    static func contactEntry(_ gift: OfflineGift) -> DomainKey? {
        gift.contact.map { entry(gift, in: gifts(from: $0, of: gift.organization)) }
    }

    private static func entry(_ gift: OfflineGift, in list: DomainKey) -> DomainKey {
        list.appendingNewestFirst(UInt64(gift.date.daysSince1970)).appendingNewestFirst(gift.id)
    }

    /// Decodes the key of an entry in either index of gifts.
    static func listed(_ key: [UInt8]) throws(RecordError) -> (date: CalendarDate, gift: OfflineGiftID) {
        var reader = try KeyReader(key)
        _ = (try reader.number(), try reader.byte(), try reader.number())
        let day = Instant(milliseconds: min(try reader.newestFirst(), 3_000_000) * 86_400_000).utcDay
        return (day, OfflineGiftID(try reader.newestFirst()))
    }

    @Sendable static func gift(listedIn entry: ScannedEntry) throws -> DomainKey {
        try gift(listed(entry.keyBytes).gift, of: OrganizationID(entry.number(at: 0)))
    }

    // MARK: Contacts

    static func contacts(of organization: OrganizationID) -> DomainKey { rows(.contacts, of: organization) }

    static func contact(_ id: DonorID, of organization: OrganizationID) -> DomainKey {
        contacts(of: organization).appendingNewestFirst(id)
    }

    static func book(of organization: OrganizationID) -> DomainKey {
        rows(.contactIndexes, of: organization).appending(byte: 0)
    }

    static func identity(_ digest: DonorDigest, of organization: OrganizationID) -> DomainKey {
        rows(.contactIndexes, of: organization).appending(byte: 1).appending(digest)
    }

    // MARK: Imports

    static func giftImport(_ id: GiftImportID) -> DomainKey { DomainKey(.imports, in: Bucket(of: id)).appending(id) }

    static func part(_ index: Int, of id: GiftImportID) -> DomainKey { giftImport(id).appending(UInt64(index)) }

    static func imports(of organization: OrganizationID) -> DomainKey {
        rows(.importIndexes, of: organization).appending(byte: 0)
    }

    static func listing(_ upload: GiftImport) -> DomainKey {
        imports(of: upload.organization).appendingNewestFirst(upload.id)
    }

    static func file(_ upload: GiftImport) -> DomainKey {
        rows(.importIndexes, of: upload.organization).appending(byte: 1).appending(upload.event)
            .appending(upload.digest)
    }

    static func row(_ digest: DonorDigest, of organization: OrganizationID) -> DomainKey {
        rows(.importIndexes, of: organization).appending(byte: 2).appending(digest)
    }

    static func changes(of upload: GiftImport) -> DomainKey {
        rows(.importIndexes, of: upload.organization).appending(byte: 3).appending(upload.id)
    }

    static func giftsRefundedByHand(in id: GiftImportID, of organization: OrganizationID) -> DomainKey {
        rows(.giftsRefundedByHand, of: organization).appending(id)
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

    static func mails(of organization: OrganizationID) -> DomainKey {
        rows(.donorUsage, of: organization).appending(byte: 0)
    }

    static func messageCount(of organization: OrganizationID) -> DomainKey {
        rows(.donorUsage, of: organization).appending(byte: 2)
    }

    static func uploads(of user: UserID) -> DomainKey { Table.donorUsage.rows(of: user).appending(byte: 1) }
}

/// An index entry that holds an id.
struct DonorReference: Record {
    let id: UInt64
    var unknownFields = UnknownFields()

    init(_ id: some Identifier) { self.id = id.rawValue }

    init(from reader: inout RecordReader) throws(RecordError) { id = try reader.number(1) }

    func write(to writer: inout RecordWriter) { writer.number(1, id) }
}

extension Instant {
    package var utcDay: CalendarDate { CalendarDate(daysSince1970: Int(milliseconds / 86_400_000)) }
}
