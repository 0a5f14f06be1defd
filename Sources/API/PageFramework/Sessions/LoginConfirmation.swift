import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// Asks for a new login if a page's sensitive action needs one, and then offers to repeat the request.
///
/// The login replaces the session, so a copy of the old cookie gains nothing from it.
package struct LoginConfirmation: Sendable {
    private static let path = "/sign-in/confirm"

    private let browsers: PageSessions

    package init(_ browsers: PageSessions) { self.browsers = browsers }

    package var route: PageRoute { PageRoute(Self.path, for: .users, show: show, send: confirm) }

    /// Returns the page that interrupts a request.
    func interrupting(_ call: PageCall) async throws -> PageReply {
        try await page(InterruptedRequest.loginForm(for: call), call, status: .forbidden)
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

    @Sendable private func confirm(_ call: PageCall) async throws -> PageReply {
        let session = try await logIn(call)
        let (cookie, visitor) = try await browsers.start(session, as: call.visitor.name)
        var reply = InterruptedRequest.continuation(of: call.form, for: visitor)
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
