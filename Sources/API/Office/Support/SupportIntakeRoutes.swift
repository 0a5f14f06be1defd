import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport
import HTTPTypes

/// The routes that open a case for somebody who is not signed in: a visitor's question, a telephone call, or a held
/// email. An admin counts as an agent.
struct SupportIntakeRoutes: PlatformRouteGroup {
    static let title = "Support intake"
    static let about = "Questions of visitors, telephone calls, and inbound mail that waits for an agent's decision."
    static let problems: [ProblemKind] = []

    private static let receipt = ResponseSchema<UInt64>("SupportReceipt", [.integer("number") { Int64($0) }])

    private let platform: Platform
    private let rate: RateLimiter

    init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        rate = services.supportQuestions
    }

    var routes: [Route] {
        [
            Route(
                .post("/v1/support/questions"),
                "Opens a case for a visitor without an account, who is answered by mail.",
                details:
                    "The same question from the same address on the same day (UTC) returns the same case's number.",
                for: .nobody,
                rate: .addresses(rate),
                bodyBytesLimit: SupportSchemas.bodyBytesLimit,
                body: SupportSchemas.question,
                reply: .value(Self.receipt, status: .accepted)
            ) { call in
                var question = call.body
                question.language = question.language ?? PageLanguage.of(call.request)
                return try await platform.supportInbound.ask(question)
            },
            Route(
                .logCall,
                "Opens a case for somebody who has telephoned.",
                details: "For agents.",
                for: .users,
                key: .optional,
                bodyBytesLimit: SupportSchemas.bodyBytesLimit,
                body: SupportSchemas.phoneCall,
                reply: .recorded(SupportSchemas.supportCase, hasVersion: true)
            ) { call in
                try await platform.supportCases.log(
                    call.body,
                    by: call.actor(),
                    once: call.key,
                    answer: SupportSchemas.raised
                )
            },
            Route(
                .get("/v1/support/held"),
                "Lists the held mails, newest first.",
                details: "For agents.",
                for: .users,
                reply: .page(SupportSchemas.heldMail.stored)
            ) { call in
                try await platform.supportInbound.held(call.page, for: call.actor())
            },
            Route(
                .post("/v1/support/held/{mail}/release"),
                "Adds a held mail to its case, or opens one. Idempotent.",
                details: """
                    For agents. A mail with a `caseId` is added in the caller's name. An answer that was held as \
                    `unverified-agent` is sent to the requester if it passes the other checks of an emailed answer. \
                    Any other such mail becomes an internal message.
                    """,
                for: .users,
                reply: .value(SupportSchemas.supportCase),
                problems: [.caseFull, .illegalTransition]
            ) { call in
                try await platform.releaseHeldMail(call.id("mail"), by: call.actor())
            },
            Route(
                .delete("/v1/support/held/{mail}"),
                "Deletes a held mail. Idempotent.",
                details: "For agents.",
                for: .users,
                reply: .nothing
            ) { call in
                try await platform.supportInbound.discard(call.id("mail"), by: call.actor())
            },
        ]
    }
}

extension APIServices {
    /// Limits visitors' questions to support per client address.
    var supportQuestions: RateLimiter { limiter(.init(name: "support-question", quota: 20, windowSeconds: 3_600)) }
}
