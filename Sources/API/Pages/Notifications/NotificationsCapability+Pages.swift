internal import APIKit
internal import APIRoutes
internal import Domain

extension NotificationsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [BouncePages.self, InboxPages.self, PushPages.self, QuotaPages.self]
    static let accountLinks: [AccountLink] = [.inbox]
    static let pageRouteGroups: [any RouteGroup.Type] = [MailLinkRoutes.self]
}
