internal import Domain

extension CharitiesCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        OrganizationHomePages.self, OrganizationProfilePages.self, TeamPages.self, InvitationPages.self,
        ActivityPages.self, StatementPages.self, ReceiptPages.self, ReceiptSettingsPages.self,
        PublicOrganizationPages.self,
        BookPages.self, BookPayoutPages.self, DepositPages.self,
        GiftAidClaimPages.self, GiftAidExclusionPages.self, DeclarationPages.self, OwnDeclarationPages.self,
    ]
    static let accountLinks = [AccountLink.statements]
}

extension AccountLink {
    static let statements = AccountLink(address: "/me/statements", text: trKey("Statements"), rank: 35)
}

extension CharitiesCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        switch subject.type {
        case "organization-news": "/organizations/\(subject.id)"
        case "statement": AccountLink.statements.address
        default: nil
        }
    }
}
