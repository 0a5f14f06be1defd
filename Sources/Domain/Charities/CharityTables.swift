import DomainAccounts
package import DomainCore
import DomainEvents

extension Table {
    static let organizationSlugs = Table(0x56)
    static let teamInvitations = Table(0x58)
    static let organizerAlerts = Table(0x5A)
    static let statementMailings = Table(0x5B)
}

extension CharitiesCapability {
    package static let tables: [any DeclaredTables] = [
        TeamInvitation.table, Receipt.table, ReceiptSeries.table, ReceiptSettings.table, PrivateReceipt.table,
        BookTables(), GiftAidDeclaration.table, GiftAidSchedule.table, GiftAidExclusion.table,
        SetupLink.table, ReceiptSignature.table, SaleInvoice.table, PendingCorrection.table,
        profilePart(1, "organization-profiles", OrganizationProfile.self),
        profilePart(2, "organization-texts", OrganizationTexts.self),
        profilePart(3, "organization-bank-accounts", SavedBankAccount.self),
        profilePart(4, "organization-logos", OrganizationLogo.self), OrganizationLogo.formerTable,
        profilePart(5, "start-pages", StartPage.self),
        profilePart(6, "start-page-files", StartPageFile.self, then: " │ file name"),
        // Not a `TableIndex`: a profile does not hold its organization's id. `CharityRule` checks it.
        TableDeclaration(
            .organizationSlugs,
            "organization-slugs",
            key: "slug",
            value: .record(OrganizationSlug.self),
            personalData: ownDetails
        ),
        TableDeclaration(
            .activity,
            "activity",
            key: "organization │ newest timestamp first │ actor │ subject │ event │ action",
            value: .record(ActivityEntry.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .organizerNews,
            "organizer-news-subscriptions",
            key: "organization │ 0",
            value: .record(OrganizerNews.Subscription.self),
            personalData: .none,
            where: .byte(0...0, at: 8)
        ),
        TableDeclaration(
            .organizerNews,
            "organizer-digests",
            key: "organization │ frequency",
            value: .record(PendingDigest.self),
            personalData: .none,
            where: .byte(1...2, at: 8)
        ),
        TableDeclaration(
            .organizerAlerts,
            "organizer-alerts",
            key: "user │ organization",
            value: .record(AlertChoice.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .statementMailings,
            "statement-mailings",
            key: "organization │ 0 │ newest year first",
            value: .record(StatementMailing.self),
            personalData: .none,
            where: .byte(0...0, at: 8)
        ),
        TableDeclaration(
            .statementMailings,
            "statement-recipients",
            key: "organization │ 1 │ year │ kind of donor │ donor",
            value: .record(StatementRecipient.self),
            personalData: .none,
            where: .byte(1...1, at: 8)
        ),
        TableDeclaration(
            .statementMailings,
            "year-ends",
            key: "organization │ 2 │ year",
            value: .record(YearEnd.self),
            personalData: .none,
            where: .byte(2...2, at: 8)
        ),
        TableDeclaration(
            .statementMailings,
            "year-end-donors",
            key: "organization │ 3 │ year │ queued or listed │ donor",
            value: .record(YearEndRow.self),
            personalData: .none,
            where: .byte(3...3, at: 8)
        ),
    ]

    static let ownDetails = TableDeclaration.PersonalData.retained(
        "an organization's own details; a personal organization has none"
    )

    private static func profilePart(
        _ part: UInt8,
        _ name: String,
        _ type: any Record.Type,
        then rest: String = ""
    ) -> TableDeclaration {
        TableDeclaration(
            .organizationProfiles,
            name,
            key: "organization │ \(part)" + rest,
            value: .record(type),
            personalData: ownDetails,
            where: .byte(part...part, at: 8),
            references: leadingOrganization
        )
    }

    @Sendable static func leadingOrganization(_ row: ScannedEntry) throws -> DomainKey {
        var key = row.key
        return .organization(OrganizationID(try key.number()))
    }
}

extension TeamInvitation: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .teamInvitations,
            "team-invitations",
            key: "organization │ invitation",
            value: .record(Self.self),
            personalData: .retained("an address that an owner typed, tied to no account and deleted within 14 days"),
            references: CharitiesCapability.leadingOrganization
        ),
        timers: [RecordTimer { (TeamInvitationJob($0, isExpiry: true), $0.expiresAt) }],
        key: { $0.key }
    )
}
