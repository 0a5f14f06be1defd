import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

extension MenuEntry {
    private static let maxUnread = 99

    static let inbox = MenuEntry(trKey("Inbox"), "/me/inbox", in: .account, rank: 5).counting { context in
        guard let user = context.actor?.user else { return nil }
        let snapshot = try await context.platform.services.database.snapshot()
        let count = try await snapshot.unreadNotifications(of: user, limit: maxUnread + 1)
        return count == 0 ? nil : count > maxUnread ? "\(maxUnread)+" : "\(count)"
    }
}

/// A user's notifications.
struct InboxPages: SimplePageGroup {
    let platform: Platform
    private var services: Services { platform.services }
    private var inbox: Inbox { platform.notifications.inbox }

    var routes: [PageRoute] {
        [
            PageRoute(
                MenuEntry.inbox.path,
                for: .users,
                performing: [.put("/v1/notifications/read")],
                show: list,
                send: markRead
            ),
            PageRoute(MenuEntry.inbox.path + "/{notification}", for: .users, show: open),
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
        let rows: [Row]
        /// The id up to which the button marks notifications as read: the newest on the page, if it is unread. A
        /// notification that arrives later stays unread.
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
        return .redirect(NoticeLinks.link(to: subject, kind: kind) ?? MenuEntry.inbox.path)
    }

    @Sendable private func markRead(_ call: PageCall) async throws -> PageReply {
        let id = try call.read { $0.required("upTo", tr("Notification"), .id(NotificationID.self)) }
        try await call.repeating { try await inbox.read(upTo: id, by: call.user()) }
        return .redirect(MenuEntry.inbox.path)
    }
}
