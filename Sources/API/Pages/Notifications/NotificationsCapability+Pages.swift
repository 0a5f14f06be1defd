internal import APIKit
internal import APIRoutes
internal import Domain

extension NotificationsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        BouncePages.self, InboxPages.self, PushPages.self, QuotaPages.self, DeliveryPages.self, WebhookPages.self,
    ]
    static let menuEntries: [MenuEntry] = [
        .inbox,
        MenuEntry("Webhooks", "/organizations/{organization}/webhooks", in: .more, rank: 40),
        MenuEntry("Sent messages", "/console/deliveries", in: .consolePeople, rank: 5),
        MenuEntry("Test email", "/console/mail-test", in: .consoleSettings, rank: 40),
    ]
    static let pageRouteGroups: [any RouteGroup.Type] = [MailLinkRoutes.self]
}
