import APIPageFramework
import APISiteServices

extension NotificationsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        .inbox,
        MenuEntry("Webhooks", "/organizations/{organization}/webhooks", in: .more, rank: 40),
        MenuEntry("Sent messages", "/console/deliveries", in: .consolePeople, rank: 5),
        MenuEntry("Test email", "/console/mail-test", in: .consoleSettings, rank: 40),
    ]
    static let pageRouteGroups: [any RouteGroup.Type] = [MailLinkRoutes.self]
}
