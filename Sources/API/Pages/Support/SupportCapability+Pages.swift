internal import APIKit
internal import Domain

extension SupportCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        SupportListPages.self, SupportCasePages.self, SupportAdminPages.self, SupportIntakePages.self,
        SupportVisitorPages.self,
    ]
    static let accountLinks: [AccountLink] = [.support]
}

extension AccountLink {
    static let support = AccountLink(address: "/support", text: trKey("Support"), rank: 70)
}

extension SupportCapability: OrganizerLinkProvider {
    static func organizerLinks(for organization: OrganizationID) -> [OrganizerLink] {
        [OrganizerLink("Ask support", href: "/support/new?organizationId=\(organization)")]
    }
}

extension SupportCaseID {
    var page: String { "/support/cases/\(self)" }
}
