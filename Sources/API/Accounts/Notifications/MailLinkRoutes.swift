import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// The pages that emails link to for resetting a password and for unsubscribing. They need no login.
///
/// An unsubscribe token names a user and a topic, or a mailbox and a sender. It does not expire.
struct MailLinkRoutes: SimpleRouteGroup {
    static let title = "Links in mails"
    static let about = """
        Optional mails carry a `List-Unsubscribe` header. A mail client that uses it (RFC 8058) unsubscribes the \
        recipient from the mail's sender or, if it has none, from its topic. A recipient who opens the link is asked to confirm.
        """
    static let problems: [ProblemKind] = []

    private static let token: [String: Schema] = ["token": .string(length: 1...100)]

    let platform: Platform
    private var inbox: Inbox { platform.notifications.inbox }

    var routes: [Route] {
        [
            Route(.get("/password-reset"), "Serves the password form.", for: .nobody, usesStore: false, reply: .page) {
                call in
                await MailLinkPage.translated(for: call.request) { .passwordReset }.framed(by: platform)
            },
            Route(
                .get("/v1/unsubscribe/{token}"),
                "Serves the page that confirms unsubscribing.",
                for: .nobody,
                texts: Self.token,
                usesStore: false,
                reply: .page
            ) { call in
                let token = try Self.token(of: call)
                return await MailLinkPage.translated(for: call.request) { .unsubscribe(token) }.framed(by: platform)
            },
            Route(
                .post("/v1/unsubscribe/{token}"),
                "Unsubscribes from the topic or the sender that the token names. Idempotent.",
                for: .nobody,
                texts: Self.token,
                takesForm: true,
                reply: .nothingOrPage
            ) { call in
                let token = try Self.token(of: call)
                try await inbox.unsubscribe(token)
                return await result(of: call) { .unsubscribed(token) }
            },
            Route(
                .post("/v1/unsubscribe/{token}/undo"),
                "Subscribes again to the topic or the sender that the token names. Idempotent.",
                details: "For that sender, it also lifts a spam complaint.",
                for: .nobody,
                texts: Self.token,
                takesForm: true,
                reply: .nothingOrPage
            ) { call in
                try await inbox.resubscribe(Self.token(of: call))
                return await result(of: call) { .resubscribed }
            },
        ]
    }

    private static func token(of call: Call<Void>) throws(Problem) -> String {
        guard let token = call.context.parameters.get("token") else { throw .notFound() }
        return token
    }

    /// Mail clients need no content, but a browser would not navigate on a 204.
    private func result(of call: Call<Void>, _ page: () -> MailLinkPage) async -> MailLinkPage? {
        guard call.request.headers[.accept]?.contains("text/html") == true else { return nil }
        return await MailLinkPage.translated(for: call.request, page).framed(by: platform)
    }
}
