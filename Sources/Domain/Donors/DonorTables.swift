import DomainAccounts
package import DomainCore
import KVStore

extension Table {
    package static let offlineGifts = Table(0xED)
    static let offlineGiftIndexes = Table(0xEE)
    static let contacts = Table(0xEF)
    static let contactIndexes = Table(0xF0)
    static let organizerMessages = Table(0xF3)
    package static let donorUsage = Table(0xF4)
    static let giftsRefundedByHand = Table.extended(187)
}

extension DonorsCapability {
    package static let tables: [any DeclaredTables] = [
        OfflineGift.table,
        DonorRecord.table,
        MovedGift.table,
        IndexedDonation.table,
        OfflineSums.table,
        OfflineSums.revisionTable,
        DonorContact.table,
        TableDeclaration(
            .contactIndexes,
            "contact-books",
            key: "organization │ 0",
            value: .record(ContactBook.self),
            personalData: .deleted,
            where: .byte(0...0, at: 8)
        ),
        // Not a `TableIndex`, because the digest needs the injected `SecretMaker`. `OfflineGiftRule` verifies it.
        TableDeclaration(
            .contactIndexes,
            "contact-identities",
            key: "organization │ 1 │ digest of name and address",
            value: .record(DonorReference.self),
            personalData: .deleted,
            where: .byte(1...1, at: 8)
        ),
        TableDeclaration(
            .organizerMessages,
            "organizer-messages",
            key: "organization │ 0 │ newest message first",
            value: .record(OrganizerMessage.self),
            personalData: .deleted,
            where: .byte(0...0, at: 8)
        ),
        TableDeclaration(
            .organizerMessages,
            "organizer-message-recipients",
            key: "organization │ 1 │ message │ digest of the address",
            value: .bytes("1, while the message is being sent"),
            personalData: .deleted,
            where: .byte(1...1, at: 8)
        ),
        TableDeclaration(
            .donorUsage,
            "organizer-mail-usage",
            key: "organization │ 0",
            value: .record(Allowance.Usage.self),
            personalData: .deleted,
            where: .byte(0...0, at: 8)
        ),
        TableDeclaration(
            .donorUsage,
            "organizer-message-usage",
            key: "organization │ 2",
            value: .record(Allowance.Usage.self),
            personalData: .deleted,
            where: .byte(2...2, at: 8)
        ),
    ]
}

extension OfflineGift: TableRecord {
    package static let byEvent = TableIndex<OfflineGift>(
        .offlineGiftIndexes,
        "event-offline-gifts",
        key: "organization │ 0 │ event │ latest day first │ newest gift first",
        where: .byte(0...0, at: 8),
        entries: { [IndexEntry(DonorKeys.eventEntry($0))] },
        record: DonorKeys.gift(listedIn:)
    )

    static let byContact = TableIndex<OfflineGift>(
        .offlineGiftIndexes,
        "contact-offline-gifts",
        key: "organization │ 1 │ contact │ latest day first │ newest gift first",
        where: .byte(1...1, at: 8),
        entries: { gift in gift.isVoid ? [] : DonorKeys.contactEntry(gift).map { [IndexEntry($0)] } ?? [] },
        record: DonorKeys.gift(listedIn:)
    )

    /// Lists a gift under the day of its bounce and of each of its refunds. The books list these under the days on
    /// which they are booked, and those differ from their own days in a closed month.
    package static let byReturn = TableIndex<OfflineGift>(
        .offlineGiftIndexes,
        "offline-gift-returns",
        key: "organization │ 2 │ event │ latest day first │ newest gift first",
        where: .byte(2...2, at: 8),
        backfill: Backfill("offline-gift-returns", since: 9),
        entries: { DonorKeys.returnEntries($0).map { IndexEntry($0) } },
        record: DonorKeys.gift(listedIn:)
    )

    /// The imported gifts with a refund that staff have recorded by hand. No reader uses this index. It is kept up to
    /// date because earlier programs of feature level 8 verify it.
    static let refundedByHand = TableIndex<OfflineGift>(
        .giftsRefundedByHand,
        "imported-gifts-refunded-by-hand",
        key: "organization │ import │ gift",
        entries: { gift in
            guard let id = gift.importID, !gift.isVoid, gift.refunds.contains(where: \.isByHand) else { return [] }
            return [IndexEntry(DonorKeys.giftsRefundedByHand(in: id, of: gift.organization).appending(gift.id))]
        },
        record: { DonorKeys.gift(OfflineGiftID(try $0.number(at: 16)), of: OrganizationID(try $0.number(at: 0))) }
    )

    package static let table = RecordTable<OfflineGift>(
        TableDeclaration(
            .offlineGifts,
            "offline-gifts",
            key: "organization │ gift",
            value: .record(OfflineGift.self),
            personalData: .erased("an organization's books; those from or to the user lose their references and notes")
        ),
        indexes: [byEvent, byContact, byReturn, byWord, unnamedByWord, voidByDonor, refundedByHand],
        key: { DonorKeys.gift($0.id, of: $0.organization) }
    )
}
