internal import DomainAccounts
package import DomainCore

extension Table {
    static let offlineGifts = Table(0xED)
    static let offlineGiftIndexes = Table(0xEE)
    static let contacts = Table(0xEF)
    static let contactIndexes = Table(0xF0)
    static let imports = Table(0xF1)
    static let importIndexes = Table(0xF2)
    static let organizerMessages = Table(0xF3)
    static let donorUsage = Table(0xF4)
    static let giftsRefundedByHand = Table.extended(187)
}

extension DonorsCapability {
    package static let tables: [any DeclaredTables] = [
        OfflineGift.table,
        GiftImport.table,
        ImportLinks.table,
        LineDecision.table,
        KnownLayout.table,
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
            .imports,
            "import-files",
            key: "import │ part",
            value: .bytes("a part of the file, until it is booked"),
            personalData: .erased("an organization's; a file is deleted once it is booked, or after a day"),
            where: .length(16...16),
            references: { DonorKeys.giftImport(GiftImportID(try $0.number(at: 0))) }
        ),
        // Not an index: a row outlives an import that erasure has removed, until a later step.
        TableDeclaration(
            .importIndexes,
            "imported-files",
            key: "organization │ 1 │ event │ digest of the file",
            value: .record(DonorReference.self),
            personalData: .deleted,
            where: .byte(1...1, at: 8)
        ),
        TableDeclaration(
            .importIndexes,
            "imported-rows",
            key: "organization │ 2 │ digest of the row",
            value: .record(ImportedRow.self),
            personalData: .deleted,
            where: .byte(2...2, at: 8)
        ),
        TableDeclaration(
            .importIndexes,
            "import-changes",
            key: "organization │ 3 │ import │ last line first",
            value: .record(ImportChange.self),
            personalData: .deleted,
            where: .byte(3...3, at: 8)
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
            "import-upload-usage",
            key: "user │ 1",
            value: .record(Allowance.Usage.self),
            personalData: .deleted,
            where: .byte(1...1, at: 8)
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

extension DonorContact {
    static let table = TableDeclaration(
        .contacts,
        "donor-contacts",
        key: "organization │ newest contact first",
        value: .record(DonorContact.self),
        personalData: .deleted
    )
}

extension OfflineGift: TableRecord {
    static let byEvent = TableIndex<OfflineGift>(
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

    /// Undoing their import would lose money that has really left.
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
            personalData: .erased("an organization's books; a user's own lose their references and notes")
        ),
        indexes: [byEvent, byContact, byWord, voidByDonor, refundedByHand],
        key: { DonorKeys.gift($0.id, of: $0.organization) }
    )
}

extension GiftImport: TableRecord {
    static let byOrganization = TableIndex<GiftImport>(
        .importIndexes,
        "organization-imports",
        key: "organization │ 0 │ newest import first",
        value: .record(DonorReference.self),
        where: .byte(0...0, at: 8),
        entries: { $0.status == .uploading ? [] : [IndexEntry(DonorKeys.listing($0), DonorReference($0.id))] },
        record: { DonorKeys.giftImport(GiftImportID(try $0.record(DonorReference.self).id)) }
    )

    private static let expiry = RecordTimer<GiftImport> {
        $0.status == .uploading || $0.status == .preview ? (ImportExpiry($0), $0.expiresAt) : nil
    }

    package static let table = RecordTable<GiftImport>(
        TableDeclaration(
            .imports,
            "gift-imports",
            key: "import",
            value: .record(GiftImport.self),
            personalData: .erased("an organization's; a file is deleted once it is booked, or after a day"),
            where: .length(8...8)
        ),
        indexes: [byOrganization],
        timers: [expiry],
        key: { $0.key }
    )
}
