internal import APIKit
internal import APIRoutes
internal import Domain
internal import HTTPTypes
internal import KVStore

extension AccountLink {
    static let inbox = AccountLink(address: "/me/inbox", text: trKey("Inbox"), rank: 5)
}

/// A user's notifications.
struct InboxPages: PageGroup {
    private let services: Services
    private let inbox: Inbox

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.services = platform.services
        inbox = platform.notifications.inbox
    }

    var routes: [PageRoute] {
        [
            PageRoute(AccountLink.inbox.address, for: .users, show: list, send: markRead),
            PageRoute(AccountLink.inbox.address + "/{notification}", for: .users, show: open),
        ]
    }

    private struct Row: Sendable {
        let headline: String
        let text: String
        let link: String?
        let when: Moment
        let isUnread: Bool
    }

    private struct View: Sendable {
        let nav = AccountNav(current: .inbox)
        let rows: [Row]
        /// The newest notification on the page, if it is unread. One that arrives later then stays unread.
        let upTo: String?
        let isFirstPage: Bool
        let more: String?
    }

    @Sendable private func list(_ call: PageCall) async throws -> PageReply {
        let request = try call.page(limit: 30)
        let page = try await inbox.list(of: call.user(), request)
        let view = View(
            rows: page.items.map { item in
                Row(
                    headline: item.title,
                    text: item.text,
                    link: NoticeLinks.link(to: item.subject, kind: item.kind),
                    when: Moment(item.createdAt, now: services.now),
                    isUnread: item.readAt == nil
                )
            },
            upTo: page.items.first.flatMap { $0.readAt == nil ? $0.id.description : nil },
            isFirstPage: request.after == nil,
            more: call.next(page)
        )
        return .page("inbox", view, title: tr("Your inbox"))
    }

    /// Push and text messages link here, because only the pages know where a subject is shown.
    @Sendable private func open(_ call: PageCall) async throws -> PageReply {
        let (subject, kind) = try await inbox.subject(of: call.id("notification"), for: call.user())
        return .redirect(NoticeLinks.link(to: subject, kind: kind) ?? AccountLink.inbox.address)
    }

    @Sendable private func markRead(_ call: PageCall) async throws -> PageReply {
        let id = try call.read { $0.required("upTo", tr("Notification"), .id(NotificationID.self)) }
        try await call.repeating { try await inbox.read(upTo: id, by: call.user()) }
        return .redirect(AccountLink.inbox.address)
    }
}

extension AccountNav {
    private static let largestCount = 99

    /// Returns the number of unread notifications if the page has this navigation. A failed read only omits it.
    static func unread(for user: UserID?, on content: PageContent, _ database: Database?) async -> String? {
        guard let user, let database,
            Mirror(reflecting: content.view).children.contains(where: { $0.value is AccountNav }),
            let count = try? await database.snapshot().unreadNotifications(of: user, limit: largestCount + 1), count > 0
        else { return nil }
        return count > largestCount ? "\(largestCount)+" : "\(count)"
    }
}
