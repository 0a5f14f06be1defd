internal import APIFrame
internal import APIPlatform
internal import DomainSupport
internal import KVStore

/// The agents' pages for telephone calls and held mail.
struct SupportIntakePages: PageGroup {
    private static let heldPath = "/support/held"

    private let platform: Platform

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
    }

    var routes: [PageRoute] {
        [
            PageRoute("/support/call", for: .users, show: showCall, send: logCall),
            PageRoute(Self.heldPath, for: .users, show: showHeld, send: decide),
        ]
    }

    // MARK: Calls

    private struct CallView: Sendable {}

    @Sendable private func showCall(_ call: PageCall) async throws -> PageReply {
        try call.actor().require(.agent)
        return .page("support-call", CallView(), title: "Log a call")
    }

    @Sendable private func logCall(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        try actor.require(.agent)
        let phoneCall = try call.read { form in
            SupportCases.PhoneCall(
                from: form.supportContact(),
                subject: form.required("subject", "Subject", SupportSchemas.subject),
                text: form.required("text", "What they said", SupportSchemas.text)
            )
        }
        let key = try call.key(
            for: .logCall,
            choosing: .supportFields(["requester", "name", "subject", "text"], of: call.form)
        )
        let response = try await call.runIdempotent {
            try await platform.supportCases.log(phoneCall, by: actor, once: key, answer: SupportSchemas.raised)
        }
        return .redirect(try response.made(SupportCaseID.self).page)
    }

    // MARK: Held mail

    private struct HeldView: Sendable {
        struct Row: Sendable {
            let id: String
            let sender: String
            let subject: String
            let excerpt: String
            let reason: String
            let original: String
            let at: Moment
        }

        let mails: [Row]
        let more: String?
    }

    @Sendable private func showHeld(_ call: PageCall) async throws -> PageReply {
        let page = try await platform.supportInbound.held(call.page(limit: 25), for: call.actor())
        let now = try await platform.services.database.snapshot().timestamp.instant
        let rows = page.items.map(\.record).map { held in
            HeldView.Row(
                id: held.id.description,
                sender: held.sender.address ?? "",
                subject: held.subject.isEmpty ? "(no subject)" : held.subject,
                excerpt: held.excerpt,
                reason: Self.words(for: held.reason),
                original: "/files/\(held.original)",
                at: Moment(held.createdAt, now: now)
            )
        }
        return .page("support-held", HeldView(mails: rows, more: call.next(page)), title: "Held email")
    }

    @Sendable private func decide(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        try actor.require(.agent)
        if let id = call.form.text("release").flatMap({ SupportCaseID($0) }) {
            try await call.repeating { _ = try await platform.releaseHeldMail(id, by: actor) }
            return .redirect(id.page)
        }
        guard let id = call.form.text("discard").flatMap({ SupportCaseID($0) }) else {
            throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        try await call.repeating { try await platform.supportInbound.discard(id, by: actor) }
        return .redirect(Self.heldPath)
    }

    private static func words(for reason: HeldMail.Reason) -> String {
        switch reason {
        case .noSender: "It has no sender."
        case .ownAddress: "It is from this site’s own address, and has no other reply address."
        case .automaticLimit: "An automated sender at this address has opened many cases today."
        case .automaticReply: "It is an automatic reply that matches no case."
        case .unverifiedAgent: "It looks like an agent’s reply, but was not accepted. The requester did not get it."
        case .report: "A mail server has returned a message from a case."
        }
    }
}
