internal import APIKit
internal import APIRoutes
internal import Domain
internal import KVStore

/// The console's pages for blocking a user and for clearing their bounce mark.
struct UserModerationPages: PageGroup {
    private static let pageSize = 30

    private let platform: Platform
    private let users: UserAccounts

    init?(_ services: PageServices) {
        guard let platform = services.platform, let users = services.users else { return nil }
        self.platform = platform
        self.users = users
    }

    var routes: [PageRoute] {
        [
            PageRoute("/console/moderation/users", for: .admins, keeping: ["q"], show: showAll),
            PageRoute("/console/moderation/users/{user}", for: .admins, show: showOne, send: change),
        ]
    }

    private struct Row: Sendable {
        let id: String
        let username: String
        let since: Moment
    }

    private struct All: Sendable {
        let nav: ModerationNav
        let unknown: String?
        let blocked: [Row]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let typed = call.form.text("q")
        if let typed, let user = try await find(typed) { return .redirect("/console/moderation/users/\(user)") }
        let page = try await users.accounts.blocks(call.page(limit: Self.pageSize), call.actor())
        var rows: [Row] = []
        for block in page.items.map(\.record) {
            let name = try await user(block.user)?.username.description ?? block.user.description
            rows.append(
                Row(id: "\(block.user)", username: name, since: Moment(block.since, now: platform.services.now))
            )
        }
        let view = All(
            nav: ModerationNav(at: .users, platform.policy),
            unknown: typed,
            blocked: rows,
            more: call.next(page)
        )
        return .page("moderation-users", view, title: "Moderation of users")
    }

    /// An id takes precedence, so that no user can shield another by taking their id as a user name.
    private func find(_ text: String) async throws -> UserID? {
        if let id = UserID(text), try await user(id) != nil { return id }
        guard let name = Username(text) else { return nil }
        return try await users.accounts.user(named: name)?.record.id
    }

    private func user(_ id: UserID) async throws -> User? {
        try await platform.services.database.snapshot().user(id)
    }

    private struct One: Sendable {
        let id: String
        let username: String
        let name: String
        let email: String
        let isBlocked: Bool
        let isBounced: Bool
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let user = try await users.accounts.user(call.id("user")).record
        let view = One(
            id: user.id.description,
            username: user.username.description,
            name: user.profile.name,
            email: user.profile.email,
            isBlocked: try await users.accounts.isBlocked(user.id),
            isBounced: try await platform.notifications.inbox.preferences(of: user.id).isBounced
        )
        return .page("moderation-user", view, title: "Moderate \(user.username)")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let (user, actor): (UserID, Actor) = (try call.id("user"), try call.actor())
        try await call.repeating {
            switch call.form.text("step") {
            case "block": users.revocations.note(try await users.accounts.block(user, actor))
            case "unblock": try await users.accounts.unblock(user, actor)
            case "clear-bounce": try await platform.notifications.bounces.clear(for: user)
            default: throw FormRejection(form: call.form.withNotice("Please choose an action"))
            }
        }
        return .redirect("/console/moderation/users/\(user)")
    }
}
