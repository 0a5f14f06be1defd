internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import Hummingbird

/// Asks for a new login if a page's sensitive action needs one, and then offers to repeat the request.
///
/// The login replaces the session, so a copy of the old cookie gains nothing from it.
package struct LoginConfirmation: Sendable {
    private static let path = "/sign-in/confirm"
    /// Leaves room for the login's own fields within the size limit of a form.
    private static let maxCarriedBytes = 48 << 10

    private let browsers: PageSessions

    package init(_ browsers: PageSessions) { self.browsers = browsers }

    package var route: PageRoute { PageRoute(Self.path, for: .users, show: show, send: confirm) }

    /// Returns the page that interrupts a request. It carries a form's fields along, unless one is a password.
    func interrupting(_ call: PageCall) async throws -> PageReply {
        var form = Form(for: call.visitor, ["next": call.request.uri.description, "attempt": call.form.attempt])
        let fields = call.form.query(call.form.hidden.map(\.name))
        if !call.request.isRead, call.form.text("password") == nil,
            URLText.encoded(fields).utf8.count <= Self.maxCarriedBytes
        {
            form.put("post", for: "repeat")
            form.put(fields, for: "fields")
        }
        return try await page(form, call, status: .forbidden)
    }

    private struct Question { let hasSecondFactor: Bool }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply { try await page(call.form, call) }

    private func page(_ form: Form, _ call: PageCall, status: HTTPResponse.Status = .ok) async throws -> PageReply {
        let view = Question(hasSecondFactor: try await hasSecondFactor(call))
        return PageReply.page("confirm-login", view, title: tr("Confirm that it is you"), status: status, form: form)
            .uncached
    }

    private func hasSecondFactor(_ call: PageCall) async throws -> Bool {
        guard let user = try? call.session().user, let users = browsers.sessions.users else { return false }
        return try await users.accounts.secondFactor(of: user, in: nil).isActive
    }

    private struct Continuation {
        let target: String
        let isForm: Bool
        let fields: [FormField]
    }

    @Sendable private func confirm(_ call: PageCall) async throws -> PageReply {
        let session = try await logIn(call)
        let (cookie, visitor) = try await browsers.start(session, as: call.visitor.name)
        let view = Continuation(
            target: URLText.local(call.form.text("next")),
            isForm: call.form.text("repeat") != nil,
            fields: Form(for: visitor, URLText.fields(call.form.text("fields") ?? "")).hidden
        )
        let form = Form(for: visitor, ["attempt": call.form.attempt])
        var reply = PageReply.page("login-confirmed", view, title: tr("You can continue now"), form: form).uncached
        reply.cookie = cookie
        return reply
    }

    private func logIn(_ call: PageCall) async throws -> Sessions.Session {
        guard let caller = call.visitor.caller else { throw Problem.unauthenticated }
        let needsCode = try await hasSecondFactor(call)
        var form = call.form
        let password = form.required("password", tr("Password"), .password(PasswordRule.anyBytes))
        let code: String? = needsCode ? form.required("code", tr("Code"), .bytes(1...64)) : nil
        try form.finish()
        do {
            return try await browsers.sessions.reopen(caller, password: password, code: code, address: call.address)
        } catch let problem as Problem where problem.matches(.wrongCode) {
            form.refuse("code", tr("Code"), tr("This code is wrong or was already used. Please try the next one."))
        } catch let problem as Problem where problem.matches(.wrongPassword) || problem.status == .unauthorized {
            form.refuse("password", tr("Password"), tr("The password is incorrect."))
        }
        throw FormRejection(form: form, status: 403)
    }
}
