import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The console's pages for a user's block, bounce mark, admin role and second factor.
struct UserModerationPages: PlatformPageGroup {
    private static let pageSize = 30

    private let platform: Platform
    private let users: UserAccounts

    init?(_ services: PageServices, _ platform: Platform) {
        guard let users = services.users else { return nil }
        self.platform = platform
        self.users = users
    }

    var routes: [PageRoute] {
        [
            PageRoute("/console/moderation/users", for: .admins, keeping: ["q"], show: showAll),
            PageRoute(
                "/console/moderation/users/{user}",
                for: .admins,
                performing: [
                    .post("/v1/users/{id}/block"), .post("/v1/users/{id}/unblock"), .put("/v1/users/{id}/roles"),
                    .delete("/v1/users/{id}/bounce"), .delete("/v1/users/{id}/second-factor"),
                ],
                show: showOne,
                send: change
            ),
        ]
    }

    private struct Row: Sendable {
        let id: String
        let username: String
        let since: Moment
    }

    private struct Admin: Sendable {
        let id: String
        let username: String
        let name: String
    }

    private struct All: Sendable {
        let admins: [Admin]
        /// The search text, if it matched no user.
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
            let name = try await user(block.user)?.username.description ?? "A former user"
            rows.append(
                Row(id: "\(block.user)", username: name, since: Moment(block.since, now: platform.services.now))
            )
        }
        let view = All(
            admins: try await admins(),
            unknown: typed,
            blocked: rows,
            more: call.next(page)
        )
        return .page("moderation-users", view, title: "User moderation")
    }

    private func admins() async throws -> [Admin] {
        let snapshot = try await platform.services.database.snapshot()
        let agents = try await ListCursor { try await snapshot.agents($0) }.collect()
        return try await snapshot.users(agents).compactMap(\.self).filter { $0.roles.contains(.admin) }
            .map { Admin(id: "\($0.id)", username: "\($0.username)", name: $0.profile.name) }
    }

    /// Finds a user by id, confirmed email address or user name. The name is tried last, so that nobody can pose as
    /// another user by taking their id or address as a name.
    private func find(_ text: String) async throws -> UserID? {
        if let id = UserID(text), try await user(id) != nil { return id }
        if Profile.isAddress(text),
            let id = try await platform.services.database.snapshot().userID(confirmed: FoldedAddress(text))
        {
            return id
        }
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
        /// Whether email to the user's address has bounced.
        let isBounced: Bool
        /// The address of the page that lists the messages to the user.
        let messages: String
        /// False for a guest.
        let hasAccount: Bool
        let hasAdminRole: Bool
        let hasSecondFactor: Bool
        /// The page of the API keys that would outlive the user's rights, if there are any.
        let keysPage: String?
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let user = try await users.accounts.user(call.id("user")).record
        let view = One(
            id: user.id.description,
            username: user.username.description,
            name: user.profile.name,
            email: user.profile.email,
            isBlocked: try await users.accounts.isBlocked(user.id),
            isBounced: try await platform.notifications.inbox.preferences(of: user.id).isBounced,
            messages: "/console/deliveries?q=" + URLText.encoded(user.profile.email),
            hasAccount: !user.id.isGuest,
            hasAdminRole: user.roles.contains(.admin),
            hasSecondFactor: try await users.accounts.secondFactor(of: user.id, in: nil).isActive,
            keysPage: try await RemainingKeys.of(user.id, in: users.accounts, call.actor())?.page
        )
        return .page("moderation-user", view, title: "Moderate \(user.username)")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let user: UserID = try call.id("user")
        let actor: Actor = try call.actor()
        if call.form.text("step") == "block" { return try await block(user, call) }
        let endsRights = call.form.text("step") == "remove-admin"
        // The user's API keys for namespaces and the cluster are not revoked. The admin is sent to their list instead.
        let keys = endsRights ? try await RemainingKeys.of(user, in: users.accounts, actor) : nil
        try await call.repeating {
            switch call.form.text("step") {
            case "unblock": try await users.accounts.unblock(user, actor)
            case "clear-bounce": try await platform.notifications.bounces.clear(for: user)
            case "make-admin":
                try Self.requireConfirmation(call)
                try await changeRoles(of: user, actor) { $0.union(.admin) }
            case "remove-admin": try await changeRoles(of: user, actor) { $0.subtracting(.admin) }
            case "remove-second-factor":
                try Self.requireConfirmation(call)
                users.revocations.note(try await users.accounts.resetSecondFactor(of: user, actor))
            default: throw FormRejection(form: call.form.withNotice("Please choose an action"))
            }
        }
        return .redirect(keys?.page ?? "/console/moderation/users/\(user)")
    }

    private func block(_ user: UserID, _ call: PageCall) async throws -> PageReply {
        let choice = call.form.text("apiKeys").flatMap(RemainingKeys.Choice.init(rawValue:))
        do {
            var kept: RemainingKeys?
            try await call.repeating { kept = try await users.block(user, keys: choice, call.actor()) }
            return .redirect(kept?.page ?? "/console/moderation/users/\(user)")
        } catch let error as DomainError where error == RemainingKeys.choiceNeeded {
            throw FormRejection(form: call.form.withNotice("Please choose whether to revoke or keep their API keys"))
        }
    }

    private static func requireConfirmation(_ call: PageCall) throws(FormRejection) {
        guard call.form.isTicked("sure") else {
            throw FormRejection(form: call.form.withNotice("Please tick the box to confirm"))
        }
    }

    private func changeRoles(of id: UserID, _ actor: Actor, _ change: (Roles) -> Roles) async throws {
        let user = try await users.accounts.user(id)
        let roles = change(user.record.roles)
        // Setting roles revokes the user's access tokens, which a repeated submission must not do again.
        guard roles != user.record.roles else { return }
        let changed = try await users.accounts.setRoles(roles, of: id, ifVersion: user.version, actor)
        users.revocations.note(changed.revocation)
    }
}
