import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport

/// The form for people who have no account or cannot sign in, and the signed links by which an email's recipient
/// downloads a case's large files without signing in.
struct SupportVisitorPages: PlatformPageGroup {
    static let path = "/support/ask"

    private let platform: Platform
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, performing: [.post("/v1/support/questions")], show: show, send: ask),
            // Whoever has the link can open the file, until the case is erased or gets another requester.
            PageRoute("/support/files/{token}") { call in
                let download = try await platform.registry[SupportFileLinks.self].open(call.part("token"))
                return .other(try download.response(to: call.request, in: budget))
            },
        ]
    }

    private struct View: Sendable {
        /// The number of the case that was just opened.
        let number: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        .page(
            "support-ask",
            View(number: call.query["case"].flatMap { UInt32($0)?.description }),
            title: tr("Contact support")
        )
    }

    @Sendable private func ask(_ call: PageCall) async throws -> PageReply {
        let question = try call.read { form in
            SupportQuestion(
                email: form.required("email", tr("Your email address"), SupportSchemas.contact),
                name: form.optional("name", tr("Your name"), SupportSchemas.personName),
                subject: form.required("subject", tr("Subject"), SupportSchemas.subject),
                text: form.required("text", tr("What happened"), SupportSchemas.text),
                language: PageLanguage.current
            )
        }
        var number: UInt64 = 0
        do {
            try await call.repeating { number = try await platform.supportInbound.ask(question) }
        } catch is TooManyAttempts {
            let notice = tr(
                "Your question was not sent, because we have received too many today. Sign in, or try again tomorrow."
            )
            throw FormRejection(form: call.form.withNotice(notice), status: 429)
        }
        return .redirect("\(Self.path)?case=\(number)")
    }
}
