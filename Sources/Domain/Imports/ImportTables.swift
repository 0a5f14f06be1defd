import DomainAccounts
package import DomainCore
import DomainDonors

extension Table {
    static let imports = Table(0xF1)
    static let importIndexes = Table(0xF2)
}

extension ImportsCapability {
    package static let tables: [any DeclaredTables] = [
        GiftImport.table,
        ImportLinks.table,
        LineDecision.table,
        KnownLayout.table,
        TableDeclaration(
            .imports,
            "import-files",
            key: "import │ part",
            value: .bytes("a part of the file, until it is booked"),
            personalData: .erased("an organization's; a file is deleted once it is booked, or after a day"),
            where: .length(16...16),
            references: { ImportKeys.giftImport(GiftImportID(try $0.number(at: 0))) }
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
        // These rows were stored below level 4. Only an erasure touches them.
        TableDeclaration(
            .donorUsage,
            "import-upload-usage",
            key: "user │ 1",
            value: .record(Allowance.Usage.self),
            personalData: .deleted,
            where: .byte(1...1, at: 8)
        ),
    ]
}

extension GiftImport: TableRecord {
    static let byOrganization = TableIndex<GiftImport>(
        .importIndexes,
        "organization-imports",
        key: "organization │ 0 │ newest import first",
        value: .record(DonorReference.self),
        where: .byte(0...0, at: 8),
        entries: { $0.status == .uploading ? [] : [IndexEntry(ImportKeys.listing($0), DonorReference($0.id))] },
        record: { ImportKeys.giftImport(GiftImportID(try $0.record(DonorReference.self).id)) }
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
