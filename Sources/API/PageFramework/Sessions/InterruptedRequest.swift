import APIRequestHandling
import HTTPTypes
import Hummingbird

/// A request that waits for a login. The login's forms carry it in the hidden fields `next`, `repeat` and `fields`, so
/// its text reaches no URL or cookie. Only the user's click repeats it, as the account that has then logged in.
package enum InterruptedRequest {
    /// Leaves room for the login's own fields within the size limit of a form.
    private static let maxCarriedBytes = PageDispatcher.formBytesLimit - (16 << 10)
    static let passwordFields = ["password", "current", "new"]

    /// The values of the field `repeat`. An incomplete form must not take effect, so it is sent without a CSRF token,
    /// which makes its page show it again.
    private enum Repetition: String {
        case complete = "post"
        case withoutPassword = "review"
        case withoutFiles = "upload"
    }

    /// Returns the form of the login. It has the submitted fields other than passwords, unless they are too long.
    static func loginForm(for call: PageCall) -> Form {
        var form = Form(for: call.visitor, ["next": call.request.uri.description, "attempt": call.form.attempt])
        let fields = call.form.query(carriedNames(of: call.form))
        let hasPassword = passwordFields.contains { call.form.text($0) != nil }
        let repetition: Repetition = !call.uploads.isEmpty ? .withoutFiles : hasPassword ? .withoutPassword : .complete
        guard !call.request.isRead, repetition == .complete || !fields.isEmpty,
            URLText.encoded(fields).utf8.count <= maxCarriedBytes
        else { return form }
        form.put(repetition.rawValue, for: "repeat")
        form.put(fields, for: "fields")
        return form
    }

    private static func carriedNames(of form: Form) -> [String] {
        form.hidden.map(\.name).filter { !passwordFields.contains($0) }
    }

    /// Returns whether a login's form carries an interrupted form submission.
    package static func isCarried(by form: Form) -> Bool { form.text("repeat") != nil }

    private struct SignIn {
        let query = ""
        let wasRestored = false
    }

    /// Returns the sign-in page for a form whose session has ended, or nil if a redirect would preserve as much.
    static func signInPage(for call: PageCall, to route: PageRoute) -> PageReply? {
        // Only a page that was opened in a session has a token.
        guard call.form.text("token") != nil else { return nil }
        let preserved = route.kept + route.drafted
        let isPreserved = carriedNames(of: call.form).allSatisfy { name in
            preserved.contains { Form.name(name, isLike: $0) }
        }
        let form = loginForm(for: call)
        guard !isPreserved, isCarried(by: form) else { return nil }
        return PageReply.page("sign-in", SignIn(), title: tr("Sign in"), status: .unauthorized, form: form).uncached
    }

    private struct Continuation {
        let target: String
        let isForm: Bool
        let isComplete: Bool
        let lacksFiles: Bool
        let fields: [FormField]
    }

    /// Returns the page that offers to repeat the request of a login's form, in the visitor's new session.
    static func continuation(of login: Form, for visitor: Visitor) -> PageReply {
        let repetition = login.text("repeat").flatMap(Repetition.init)
        let view = Continuation(
            target: URLText.local(login.text("next")),
            isForm: isCarried(by: login),
            isComplete: repetition == .complete,
            lacksFiles: repetition == .withoutFiles,
            fields: Form(for: visitor, URLText.fields(login.text("fields") ?? "")).hidden
        )
        let form = Form(for: visitor, ["attempt": login.attempt])
        return PageReply.page("login-confirmed", view, title: tr("You can continue now"), form: form).uncached
    }
}
