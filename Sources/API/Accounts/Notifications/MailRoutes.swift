import APIRequestHandling
import APISiteServices
import HTTPTypes

/// Testing the mail server, and clearing bounce marks.
struct MailRoutes: PlatformRouteGroup {
    static let title = "Mail"
    static let about = """
        An address is marked as bounced if the mail server names its mailbox as unknown. For 30 days, it then \
        gets only password resets and sign-in links. A mail fails without a mark if it is too large or cannot be \
        delivered, for example to a full mailbox. After any other refusal, the mail waits for the operator's repair.
        """
    static let problems = [ProblemKind.noMailServer]

    private let notifications: Notifications
    private let monitor: MailMonitor

    init(_ services: APIServices, _ platform: Platform) {
        notifications = platform.notifications
        monitor = MailMonitor(platform.notifications.mailDiagnostics)
    }

    var routes: [Route] {
        [
            Route(
                .delete("/v1/users/me/bounce"),
                "Clears the bounce mark of the caller's address.",
                details: "Mail that was suppressed in the meantime is not sent.",
                for: .users,
                reply: .nothing,
                problems: [.notFound]
            ) { call in
                try await notifications.bounces.clear(for: call.user())
            },
            Route(
                .delete("/v1/users/{id}/bounce"),
                "Clears the bounce mark of a user's address.",
                for: .admins,
                reply: .nothing
            ) { call in
                try await notifications.bounces.clear(for: call.id("id"))
            },
            Route(
                .post("/v1/mail/clear-bounce"),
                "Clears the bounce mark of an address, whether or not a user has it. Idempotent.",
                details: "The response is the same whether or not the address is marked.",
                for: .admins,
                body: Self.address,
                reply: .nothing
            ) { call in
                try await notifications.bounces.clear(call.body)
            },
            Route(
                .post("/v1/mail/test"),
                "Sends a test mail from this node, and returns the SMTP dialogue.",
                details: "Takes up to \(OutboundLimits.callSeconds) seconds. The mail is not retried.",
                for: .admins,
                body: Self.address,
                reply: .value(Self.trace),
                problems: [.noMailServer]
            ) { call in
                try await notifications.mailDiagnostics.sendTest(to: call.body)
            },
        ]
    }

    func setupChecks() async -> [SetupCheck] {
        guard notifications.hasMail else {
            let detail = "no mail server is set, so nobody gets receipts or password resets: set mail.url and mail.from"
            return [SetupCheck("mail", .warning, detail).tolerated()]
        }
        return [await monitor.check()]
    }

    func metrics() async -> [MetricFamily] { await monitor.metrics() }

    @Sendable private static func address(_ body: inout Body) -> String {
        body.required("address", .email, "The recipient.")
    }

    private static let trace = ResponseSchema<MailTrace>(
        "MailTest",
        [
            .choice(
                "result",
                ["accepted", "refused", "unknown"],
                "`unknown`: the server did not reply to the message."
            ) {
                switch $0.result {
                case .done: "accepted"
                case .refusedForNow, .refusedForGood: "refused"
                case .unanswered: "unknown"
                }
            },
            .text("reason", .orAbsent, "Why the mail was not accepted.") { $0.result.reason },
            .member("dialogue", .list(of: .text), "Lines of the client (`C:`) and the server (`S:`), without secrets.")
            {
                $0.dialogue
            },
        ]
    )
}
