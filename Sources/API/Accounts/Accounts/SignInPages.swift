import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// Sign-in, sign-up, sign-out and password reset.
struct SignInPages: PageGroup {
    private let sessions: PageSessions
    private let signUps: SignUps?
    private let hasMail: Bool
    private let inbox: Inbox?

    init?(_ services: PageServices) {
        sessions = services.sessions
        signUps = services.users.map { SignUps(accounts: $0.accounts, sessions: services.api.sessions) }
        hasMail = services.platform?.notifications.hasMail ?? false
        inbox = services.platform?.notifications.inbox
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/sign-in",
                keeping: ["next", "username"],
                performing: [.post("/v1/sessions")],
                show: showSignIn,
                send: signIn
            ),
            PageRoute("/sign-in/code", performing: [.post("/v1/sessions")], show: Self.showCode, send: checkCode),
            LoginConfirmation(sessions).route,
            PageRoute(sendingTo: "/sign-out", for: .everybody, signOut),
        ] + accountRoutes
    }

    /// A node without users' accounts has neither these pages nor the routes that their forms perform.
    private var accountRoutes: [PageRoute] {
        guard signUps != nil else { return [] }
        return [
            PageRoute(
                "/sign-up",
                keeping: ["next", "username", "name", "email"],
                performing: [.post("/v1/users")],
                show: showSignUp,
                send: signUp
            ),
            PageRoute(
                "/forgot-password",
                keeping: ["username"],
                performing: [.post("/v1/password-resets")],
                show: showForgotten,
                send: sendLink
            ),
            PageRoute(
                "/new-password",
                performing: [.post("/v1/password-resets/complete")],
                show: Self.showNewPassword,
                send: setPassword
            ),
        ]
    }

    // MARK: Sign-in

    /// The view of the sign-in and sign-up pages. `query` carries the page to return to afterwards.
    private struct NextQuery {
        let query: String
        /// Whether the visitor has just undone a change of their email address.
        var wasRestored = false
    }

    private static func nextQuery(_ call: PageCall) -> NextQuery {
        let next = call.form.query(["next"])
        return NextQuery(query: next.isEmpty ? "" : "?" + next)
    }

    @Sendable private func showSignIn(_ call: PageCall) async throws -> PageReply {
        var view = Self.nextQuery(call)
        view.wasRestored = call.query["restored"] != nil
        if call.isSignedIn, call.request.isRead, !view.wasRestored {
            return .redirect(URLText.local(call.form.text("next")))
        }
        return .page("sign-in", view, title: tr("Sign in"))
    }

    private struct Login {
        let username: String
        let password: String

        @Sendable static func read(_ form: inout Form) -> Self {
            Self(
                username: form.required("username", tr("Username or email"), .bytes(1...256)),
                password: form.required("password", tr("Password"), .password(PasswordRule.anyBytes))
            )
        }
    }

    @Sendable private func signIn(_ call: PageCall) async throws -> PageReply {
        let login = try call.read(Login.read)
        do {
            return try await startSession(login.username, login.password, call)
        } catch let problem as Problem where problem.status == .unauthorized {
            throw FormRejection(form: call.form.withNotice(tr("Username and password do not match")), status: 401)
        }
    }

    private func startSession(_ name: String, _ password: String, _ call: PageCall) async throws -> PageReply {
        let login = Sessions.Login(
            .either(name),
            password: password,
            deviceTokens: sessions.deviceTokens(in: call.request)
        )
        switch try await sessions.sessions.open(login, address: call.address) {
        case .opened(let session): return try await enter(session, as: name, call)
        case .needsCode(let ticket):
            var form = call.form
            form.put(ticket, for: "ticket")
            return Self.codePage(form)
        }
    }

    private func enter(_ session: Sessions.Session, as name: String, _ call: PageCall) async throws -> PageReply {
        if InterruptedRequest.isCarried(by: call.form), !session.needsSecondFactor {
            return try await sessions.continuation(of: call, starting: session, as: name)
        }
        let path = session.needsSecondFactor ? SecondFactorPages.path : URLText.local(call.form.text("next"))
        return try await sessions.redirect(to: path, starting: session, as: name, call.request)
    }

    // MARK: Second factor

    private static func codePage(_ form: Form) -> PageReply {
        PageReply.page("sign-in-code", title: tr("Enter your code"), form: form).uncached
    }

    @Sendable private static func showCode(_ call: PageCall) async throws -> PageReply {
        call.form.text("ticket") == nil ? .redirect("/sign-in") : codePage(call.form)
    }

    @Sendable private func checkCode(_ call: PageCall) async throws -> PageReply {
        let code = try call.read { $0.required("code", tr("Code"), .bytes(1...64)) }
        var form = call.form
        do {
            let ticket = form.text("ticket") ?? ""
            let session = try await sessions.sessions.open(ticket: ticket, code: code, address: call.address)
            return try await enter(session, as: "", call)
        } catch let problem as Problem where problem.matches(.wrongCode) {
            form.refuse("code", tr("Code"), tr("This code is wrong or was already used. Please try the next one."))
            throw FormRejection(form: form, status: 401)
        } catch let error as TooManyAttempts {
            let minutes = error.wait.components.seconds / 60 + 1
            let wait = tr(minutes, "a minute", "{n} minutes")
            form.refuse(
                "code",
                tr("Code"),
                tr("Too many incorrect codes. Please wait \(wait), or use a recovery code.")
            )
            throw FormRejection(form: form, status: 429)
        } catch let problem as Problem where problem.status == .unauthorized {
            if InterruptedRequest.isCarried(by: form) {
                form = form.withNotice(tr("That took too long"))
                return PageReply.page(
                    "sign-in",
                    Self.nextQuery(call),
                    title: tr("Sign in"),
                    status: .unauthorized,
                    form: form
                ).uncached
            }
            let again = ResultView.Link("/sign-in" + Self.nextQuery(call).query, tr("Sign in"))
            return ResultView(.off, tr("That took too long"), tr("Please enter your password again."), [again]).page(
                status: .unauthorized
            )
        }
    }

    // MARK: Sign-up

    @Sendable private func showSignUp(_ call: PageCall) async throws -> PageReply {
        if call.isSignedIn, call.request.isRead { return .redirect(URLText.local(call.form.text("next"))) }
        return .page("sign-up", Self.nextQuery(call), title: tr("Create an account"))
    }

    private struct Applicant {
        let name: String
        let email: String
        let username: Username
        let password: String

        @Sendable static func read(_ form: inout Form) -> Self {
            Self(
                name: form.required("name", tr("Your name"), .text(1...200, bytes: UserSchemas.textBytes)),
                email: form.required("email", tr("Email"), .email),
                username: form.required("username", tr("Username"), .newUsername),
                password: form.required("password", tr("Password"), .uncommonPassword)
            )
        }
    }

    @Sendable private func signUp(_ call: PageCall) async throws -> PageReply {
        guard let signUps else { throw Problem.noSession }
        let applicant = try call.read(Applicant.read)
        try await sessions.sessions.refuseSiteName(asPassword: applicant.password, at: "/password")
        do {
            _ = try await call.runIdempotent {
                try await signUps.signUp(
                    UserSchemas.Applicant(
                        username: applicant.username,
                        password: applicant.password,
                        profile: Profile(name: applicant.name, email: applicant.email)
                    ),
                    attempt: call.form.attempt,
                    call.address
                )
            }
            // The account exists either way, and the settings page offers the same choice.
            try? await adoptLanguage(for: applicant.username, signUps.accounts)
        } catch let error as DomainError where error == Accounts.usernameTaken {
            var form = call.form.renewed()
            form.refuse(
                "username",
                tr("Username"),
                tr("“\(applicant.username)” is already taken. Try a longer name.")
            )
            throw FormRejection(form: form, status: 409)
        }
        return try await startSession(applicant.username.description, applicant.password, call)
    }

    /// Makes a new user's messages come in the language in which they signed up.
    private func adoptLanguage(for username: Username, _ accounts: Accounts) async throws {
        guard let inbox, PageLanguage.current != .english,
            let user = try await accounts.user(named: username)?.record.id
        else { return }
        var change = PreferencesChange()
        change.language = PageLanguage.current
        _ = try await inbox.change(change, of: user, ifVersion: inbox.preferences(of: user).version)
    }

    // MARK: Sign-out

    @Sendable private func signOut(_ call: PageCall) async throws -> PageReply {
        if let caller = call.visitor.caller {
            if let user = caller.user { try await sessions.endPush(of: user, call.request) }
            try await sessions.sessions.close(caller)
        }
        var reply = sessions.removingGuestPasses(redirectingTo: "/")
        reply.cookie = .remove
        return reply
    }

    // MARK: Password reset

    @Sendable private func showForgotten(_ call: PageCall) async throws -> PageReply {
        guard hasMail else { return Self.resetUnavailable.page() }
        return .page("forgot-password", title: tr("Set a new password"))
    }

    private static var resetUnavailable: ResultView {
        ResultView(
            .off,
            tr("Password reset is not available"),
            tr("This site cannot send email, so it cannot send you a link. Please contact the people who run it."),
            [.init("/sign-in", tr("Back"))]
        )
    }

    private struct Sent { let username: String }

    @Sendable private func sendLink(_ call: PageCall) async throws -> PageReply {
        guard hasMail else { return Self.resetUnavailable.page() }
        guard let signUps else { throw Problem.noSession }
        let typed = try call.read { $0.required("username", tr("Username or email"), .text(1...256)) }
        // An invalid user name gets the same response as an unknown one.
        let accounts = signUps.accounts
        if Profile.isAddress(typed) {
            try await accounts.askForReset(byAddress: FoldedAddress(typed), or: Username(typed))
        } else if let username = Username(typed) {
            try await accounts.askForReset(of: username)
        }
        return .page("password-link-sent", Sent(username: typed), title: tr("Check your email"))
    }

    @Sendable static func showNewPassword(_ call: PageCall) async throws -> PageReply {
        .page("new-password", title: tr("Choose a new password"))
    }

    private struct Completion {
        let code: String
        let password: String

        @Sendable static func read(_ form: inout Form) -> Self {
            Self(
                code: form.required("code", tr("Code"), .text(1...100)),
                password: form.required("password", tr("New password"), .uncommonPassword)
            )
        }
    }

    @Sendable private func setPassword(_ call: PageCall) async throws -> PageReply {
        guard let signUps else { throw Problem.noSession }
        let completion = try call.read(Completion.read)
        try await signUps.accounts.checkReset(completion.code)
        try await sessions.sessions.refuseSiteName(asPassword: completion.password, at: "/password")
        try await sessions.sessions.completeReset(completion.code, password: completion.password)
        return ResultView(
            .lit,
            tr("Your password is set"),
            tr("You can sign in with it now. Your sessions have ended, and your settings show what else has."),
            [.init("/sign-in", tr("Sign in"))]
        ).page()
    }
}
