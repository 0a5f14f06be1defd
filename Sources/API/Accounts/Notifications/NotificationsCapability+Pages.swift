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

extension NotificationsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        subject.type == "webhook" ? "/webhooks/\(subject.id)" : nil
    }
}
