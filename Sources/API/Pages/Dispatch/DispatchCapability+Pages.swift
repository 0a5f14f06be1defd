internal import APIKit
internal import APIRoutes
internal import Domain
internal import KVStore

extension DispatchCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        AskPages.self, DispatchRequestPages.self, OrderPages.self, OrderListPages.self, InvoicePages.self,
        AssociatePages.self, AssociateMoneyPages.self, PositionPages.self, ServicePages.self, EngagementPages.self,
        DispatchConsolePages.self, DispatchModerationPages.self,
    ]
    static let accountLinks: [AccountLink] = [.orders]
}

extension AccountLink {
    static let orders = AccountLink(address: "/me/orders", text: trKey("Orders"), rank: 60)
}

extension DispatchCapability: OrganizerLinkProvider {
    static func organizerLinks(for organization: OrganizationID) -> [OrganizerLink] {
        [OrganizerLink("Helpers and orders", href: DispatchDesk.Tab.services.path(organization))]
    }
}

extension DispatchCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? { page(of: subject) }
}

extension OrderID {
    var page: String { "/orders/\(self)" }
}

extension DispatchRequestID {
    var page: String { "/helpers/requests/\(self)" }
}

/// A page group whose only dependency is the platform.
protocol DispatchPageGroup: PageGroup {
    var platform: Platform { get }

    init(platform: Platform)
}

extension DispatchPageGroup {
    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.init(platform: platform)
    }

    var now: Instant { platform.services.now }
    var database: Database { platform.services.database }
}
