import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Downloading and erasing personal data: one's own, and for admins any user's. An erasure also erases the account's
/// guest users. It is refused, even for an admin, if the user is the last owner of an organization or has, for example,
/// a balance, a debt, an open payment or an open order.
struct PersonalDataPages: PageGroup {
    private let requests: PersonalDataRequests
    private let accounts: Accounts

    init?(_ services: PageServices) {
        guard let requests = PersonalDataRequests(services.api), let users = services.users else { return nil }
        self.requests = requests
        accounts = users.accounts
    }

    var routes: [PageRoute] {
        [
            PageRoute("/me/data", for: .users, show: showOwn),
            PageRoute("/me/data/export.json", for: .users) { call in
                .other(try await requests.export(of: call.session().user, for: call.user()))
            },
            PageRoute(
                "/me/data/delete",
                for: .users,
                performing: [.delete("/v1/users/me")],
                show: showDeletion,
                send: deleteOwn
            ),
            PageRoute("/account-deleted", show: showDeleted),
            PageRoute("/console/personal-data", for: .admins, show: showSearch, send: search),
            PageRoute(
                "/console/personal-data/{user}",
                for: .admins,
                performing: [.delete("/v1/users/{id}")],
                show: showUser,
                send: eraseUser
            ),
            PageRoute("/console/personal-data/{user}/export.json", for: .admins) { call in
                .other(try await requests.export(of: call.id("user"), for: call.user()))
            },
        ]
    }

    // MARK: One's own

    @Sendable private func showOwn(_ call: PageCall) async throws -> PageReply {
        _ = try call.session()
        return .page("personal-data", title: tr("Your data"))
    }

    private struct Deletion {
        let affects: ErasureAffectsView
        /// The page for reviewing the API keys that outlive an admin's account; nil if there are none.
        let keysPage: String?
    }

    @Sendable private func showDeletion(_ call: PageCall) async throws -> PageReply {
        _ = try call.session()
        let actor = try call.actor()
        let keys = actor.isAdmin ? try await RemainingKeys.of(actor.user, in: accounts, actor) : nil
        let affects = try await requests.affected(byErasureOf: actor.user, for: actor.user)
        return .page(
            "delete-account",
            Deletion(affects: affects, keysPage: keys?.page),
            title: tr("Delete your account")
        )
    }

    @Sendable private func deleteOwn(_ call: PageCall) async throws -> PageReply {
        let password = try call.read { $0.required("password", tr("Password"), .password(PasswordRule.anyBytes)) }
        do {
            _ = try await requests.erase(call.session().user, password: password, address: call.address)
        } catch let problem as Problem where problem.matches(.wrongPassword) {
            var form = call.form
            form.refuse("password", tr("Password"), tr("The password is incorrect."))
            throw FormRejection(form: form, status: 403)
        }
        // `Clear-Site-Data` removes the personal pages that the browser keeps for its back button.
        let headers: HTTPFields = [
            .location: "/account-deleted", .cacheControl: "no-store", .clearSiteData: "\"cache\"",
        ]
        var reply = PageReply.other(Response(status: .seeOther, headers: headers))
        reply.cookie = .remove
        return reply
    }

    @Sendable private func showDeleted(_ call: PageCall) async throws -> PageReply {
        if call.isSignedIn { return .redirect("/me/data") }
        return ResultView(
            .lit,
            tr("Your account has been deleted"),
            tr("You are signed out everywhere. Your remaining data will be erased within a few minutes."),
            [.init("/", tr("Go to the home page"))]
        ).page()
    }

    // MARK: For admins

    @Sendable private func showSearch(_ call: PageCall) async throws -> PageReply {
        .page("console-personal-data", title: "Personal data")
    }

    @Sendable private func search(_ call: PageCall) async throws -> PageReply {
        let label = "Username, email address or ID"
        let text = try call.read { $0.required("user", label, .text(1...254)) }
        if let id = UserID(text), try await requests.isKnown(id) {
            return .redirect("/console/personal-data/\(id)")
        }
        if let name = Username(text), let found = try await accounts.user(named: name) {
            return .redirect("/console/personal-data/\(found.record.id)")
        }
        if let id = try await requests.user(withAddress: text) { return .redirect("/console/personal-data/\(id)") }
        var form = call.form
        form.refuse("user", label, "There is no such user. An erased user can be found by ID only.")
        throw FormRejection(form: form, status: 404)
    }

    private struct UserView {
        let id: String
        let who: String
        let username: String
        let email: String
        let affects: ErasureAffectsView
        /// Whether a guest's address has donors of several names.
        let isShared: Bool
    }

    @Sendable private func showUser(_ call: PageCall) async throws -> PageReply {
        let id: UserID = try call.id("user")
        if let erasure = try await requests.erasure(of: id) {
            let keys = try await RemainingKeys.of(id, in: accounts, call.actor())
            let review = keys.map { [ResultView.Link($0.page, "Review their API keys")] } ?? []
            let isRunning = erasure.passStartedAt != nil
            return ResultView(
                isRunning ? .waiting : .lit,
                isRunning ? "The user is being erased" : "The user is erased",
                "The account is deleted. The books and the issued receipts remain.",
                review + [.init("/console/personal-data", "Back")]
            ).page()
        }
        let user = try await accounts.user(id).record
        let affects = try await requests.affected(byErasureOf: id, for: call.user())
        let names = id.isGuest ? Set(affects.donors.map(\.name)).sorted() : []
        let view = UserView(
            id: "\(id)",
            who: names.isEmpty ? user.profile.name : names.joined(separator: ", "),
            username: "\(user.username)",
            email: user.profile.email,
            affects: affects,
            isShared: names.count > 1
        )
        return .page("console-personal-data-user", view, title: "Personal data")
    }

    @Sendable private func eraseUser(_ call: PageCall) async throws -> PageReply {
        let id: UserID = try call.id("user")
        guard call.form.isTicked("confirm") else {
            var form = call.form
            form.refuse("confirm", "Confirmation", "Tick the box to confirm that this cannot be undone.")
            throw FormRejection(form: form)
        }
        let keys = try await RemainingKeys.of(id, in: accounts, call.actor())
        _ = try await requests.erase(id, by: call.actor())
        return .redirect(keys?.page ?? "/console/personal-data/\(id)")
    }
}

extension MenuEntry {
    static let personalData = MenuEntry(trKey("Your data"), "/me/data", in: .account, rank: 110)
}
