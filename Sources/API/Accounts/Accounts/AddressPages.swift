import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes

/// Confirming an email address or phone number, and undoing a change of address.
///
/// Opening an emailed link only shows a button, because mail scanners open links.
struct AddressPages: PlatformPageGroup {
    private let users: UserAccounts
    private let sessions: Sessions
    private let notifications: Notifications

    init?(_ services: PageServices, _ platform: Platform) {
        guard let users = services.users else { return nil }
        self.users = users
        sessions = services.api.sessions
        notifications = platform.notifications
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/confirm-email",
                performing: [.post("/v1/email-confirmations")],
                show: showConfirmation,
                send: confirm
            ),
            PageRoute(
                "/restore-email",
                performing: [.post("/v1/email-changes/undo")],
                show: showRestoration,
                send: restore
            ),
            PageRoute(
                sendingTo: "/me/email/confirmation",
                performing: [.post("/v1/users/me/email/confirmation")],
                sendLink
            ),
            PageRoute(
                "/me/phone",
                for: .users,
                performing: [.post("/v1/users/me/phone/confirm")],
                show: showPhone,
                send: confirmPhone
            ),
            PageRoute(
                sendingTo: "/me/phone/confirmation",
                performing: [.post("/v1/users/me/phone/confirmation")],
                sendCode
            ),
        ]
    }

    // MARK: Links

    private struct LinkView {
        let code: String
        let username: String
        let email: String
        var needsPassword = false
        var isHeldByAnother = false
    }

    private static func token(_ call: PageCall) -> String { call.form.text("code") ?? call.query["token"] ?? "" }

    private static func isSignedIn(_ call: PageCall, as user: User) -> Bool { (try? call.session().user) == user.id }

    private static func expired(_ advice: String, _ link: ResultView.Link) -> PageReply {
        ResultView(.off, tr("This link no longer works"), advice, [link]).page(status: .gone)
    }

    private static var confirmed: ResultView {
        ResultView(
            .lit,
            tr("Your address is confirmed"),
            tr("We will send all messages there, and you can use it to sign in."),
            [.init("/me", tr("Go to your page"))]
        )
    }

    @Sendable private func showConfirmation(_ call: PageCall) async throws -> PageReply {
        let user: User
        do {
            user = try await notifications.links.confirmation(Self.token(call))
        } catch let error as DomainError where error == Accounts.linkExpired {
            return Self.expired(
                tr("It is more than 7 days old, or the account has another address now. You can ask for a new one."),
                .init("/me/settings", tr("Go to your settings"))
            )
        }
        if user.isEmailConfirmed { return Self.confirmed.page() }
        let view = LinkView(
            code: Self.token(call),
            username: user.username.description,
            email: user.profile.email,
            needsPassword: !Self.isSignedIn(call, as: user),
            isHeldByAnother: try await users.accounts.isAddressHeldByAnother(than: user)
        )
        return PageReply.page("confirm-email", view, title: tr("Confirm your address")).uncached
    }

    @Sendable private func confirm(_ call: PageCall) async throws -> PageReply {
        let user = try await notifications.links.confirmation(Self.token(call))
        if !Self.isSignedIn(call, as: user) {
            try await call.withPassword("password", tr("Password")) { password in
                try await sessions.verifyPassword(password, ofLinked: user.id, address: call.address)
            }
        }
        try await users.accounts.confirm(user.address, of: user.id)
        return Self.confirmed.page()
    }

    @Sendable private func showRestoration(_ call: PageCall) async throws -> PageReply {
        do {
            let (user, former) = try await notifications.links.change(Self.token(call))
            let view = LinkView(code: Self.token(call), username: user.username.description, email: former.address)
            return PageReply.page("restore-email", view, title: tr("Restore your address")).uncached
        } catch let error as DomainError where error == Accounts.linkExpired {
            return Self.expired(
                tr(
                    """
                    It was already used, or is more than 7 days old. If you cannot get into your account, please contact \
                    the people who run this site.
                    """
                ),
                .init("/sign-in", tr("Sign in"))
            )
        }
    }

    @Sendable private func restore(_ call: PageCall) async throws -> PageReply {
        let (user, former) = try await notifications.links.change(Self.token(call))
        users.revocations.note(try await users.accounts.undoAddressChange(former.id, of: user.id))
        // Redirect, so that the result is not shown with the session that has just ended.
        return .redirect("/sign-in?restored")
    }

    @Sendable private func sendLink(_ call: PageCall) async throws -> PageReply {
        try await users.accounts.requestConfirmation(of: call.session().user)
        return .redirect("/me/settings?sent")
    }

    // MARK: Phone numbers

    private struct PhoneView {
        let phone: String
        let wasSent: Bool
    }

    @Sendable private func showPhone(_ call: PageCall) async throws -> PageReply {
        let preferences = try await notifications.inbox.preferences(of: call.session().user)
        guard let phone = preferences.chosen.phone, notifications.phones.isAvailable else {
            return .redirect("/me/settings")
        }
        guard !preferences.isPhoneConfirmed else {
            let links = [ResultView.Link("/me/settings", tr("Back to your settings"))]
            return ResultView(
                .lit,
                tr("Your number is confirmed"),
                tr("You will receive the text messages that you choose."),
                links
            )
            .page()
        }
        let view = PhoneView(phone: phone, wasSent: call.query["sent"] != nil)
        return .page("confirm-phone", view, title: tr("Confirm your number"))
    }

    @Sendable private func confirmPhone(_ call: PageCall) async throws -> PageReply {
        let code = try call.read { $0.required("code", tr("Code"), .bytes(1...64)) }
        try await notifications.phones.confirm(code, of: call.session().user)
        return .redirect("/me/phone")
    }

    @Sendable private func sendCode(_ call: PageCall) async throws -> PageReply {
        try await notifications.phones.requestCode(for: call.session().user)
        return .redirect("/me/phone?sent")
    }
}

extension PageCall {
    /// Reads a password field and passes it to `verify`. A wrong password is reported next to the field.
    func withPassword<Value>(
        _ name: String,
        _ label: String,
        _ verify: (String) async throws -> Value
    ) async throws -> Value {
        let password = try read { $0.required(name, label, .password(PasswordRule.anyBytes)) }
        do {
            return try await verify(password)
        } catch let problem as Problem where problem.matches(.wrongPassword) {
            var form = form
            form.refuse(name, label, tr("The password is incorrect."))
            throw FormRejection(form: form, status: 403)
        }
    }
}
