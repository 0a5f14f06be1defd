import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport
import KVStore
import MailParsing

/// The agents' pages for logging a telephone call, and for releasing or deleting inbound emails that were held for
/// review.
struct SupportIntakePages: SimplePageGroup {
    private static let heldPath = "/support/held"
    private static let pageSize = 25

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/support/call", for: .users, performing: [.logCall], show: showCall, send: logCall),
            PageRoute(
                Self.heldPath,
                for: .users,
                performing: [.post("/v1/support/held/{mail}/release"), .delete("/v1/support/held/{mail}")],
                show: showHeld,
                send: decide
            ),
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
            /// The page of the case that an agent's reply is for.
            let casePage: String?
            let isAnswer: Bool
            /// Whether this email's form was refused, so that the page shows it unfolded.
            let isOpen: Bool
        }

        let mails: [Row]
        /// The text that an agent typed for an email that is no longer listed.
        let unsent: String?
        /// The ids of the automatic replies and the spam on this page, separated by spaces.
        let junk: String?
        let more: String?
    }

    @Sendable private func showHeld(_ call: PageCall) async throws -> PageReply {
        let page = try await platform.supportInbound.held(call.page(limit: Self.pageSize), for: call.actor())
        let now = try await platform.services.database.snapshot().timestamp.instant
        let rows = page.items.map(\.record).map { held in
            let isOpen = call.form.text("answer") ?? call.form.text("release") == held.id.description
            return HeldView.Row(
                id: held.id.description,
                sender: held.sender.address ?? "",
                subject: held.subject.isEmpty ? "(no subject)" : held.subject,
                excerpt: isOpen ? call.form.text("text") ?? held.excerpt : held.excerpt,
                reason: Self.words(for: held.reason),
                original: "/files/\(held.original)",
                at: Moment(held.createdAt, now: now),
                casePage: held.caseID?.page,
                isAnswer: held.caseID != nil && !held.isNote,
                isOpen: isOpen
            )
        }
        let junk = page.items.map(\.record).filter { [.automaticReply, .spam].contains($0.reason) && $0.caseID == nil }
        let ids = junk.map(\.id.description).joined(separator: " ")
        let view = HeldView(
            mails: rows,
            unsent: rows.contains(where: \.isOpen) ? nil : call.form.text("text"),
            junk: junk.count > 1 ? ids : nil,
            more: call.next(page)
        )
        return .page("support-held", view, title: "Held email")
    }

    @Sendable private func decide(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        try actor.require(.agent)
        if let id = call.form.text("answer").flatMap({ SupportCaseID($0) }) {
            return try await release(id, .answer(call.read(Self.readAnswer)), call)
        }
        if let id = call.form.text("release").flatMap({ SupportCaseID($0) }) {
            let text = call.form.isTicked("text") ? try call.read { $0.supportText("The note") } : nil
            return try await release(id, .note(text), call)
        }
        let ids = (call.form.text("discard") ?? "").split(separator: " ").compactMap { SupportCaseID(String($0)) }
        guard (1...Self.pageSize).contains(ids.count) else {
            throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        for id in ids { try await call.repeating { try await platform.supportInbound.discard(id, by: actor) } }
        return .redirect(Self.heldPath)
    }

    private static func readAnswer(_ form: inout Form) -> String {
        let text = form.supportText("The answer")
        if AccessLinks.hasMaskedLink(Array(text.utf8)) {
            form.refuse("text", "The answer", "The link with “xxx” no longer works. Paste it again, or remove it.")
        }
        return text
    }

    private func release(
        _ id: SupportCaseID,
        _ release: SupportInbound.Release,
        _ call: PageCall
    ) async throws -> PageReply {
        var caseID = id
        do {
            try await call.repeating { caseID = try await platform.releaseHeldMail(id, release, by: call.actor()).id }
        } catch is MaskedFileError {
            let notice = "A link in this email’s files no longer works. Add it as a note, and answer in the case."
            throw FormRejection(form: call.form.renewed().withNotice(notice))
        } catch SupportAnswerObjection.otherRequester {
            let notice = "The requester of this case was changed. Add the email as a note, and answer in the case."
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        } catch let error as DomainError where error == .notFound && release.text != nil {
            let notice = "Somebody has released or deleted this email, or erased its case. Your text was not used."
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        }
        return .redirect(caseID.page)
    }

    private static func words(for reason: HeldMail.Reason) -> String {
        switch reason {
        case .noSender: "It has no sender."
        case .ownAddress: "It is from this site’s own address, and has no other reply address."
        case .automaticLimit: "An automated sender at this address has opened many cases today."
        case .automaticReply: "It looks like an automatic reply."
        case .unverifiedAgent:
            "It looks like an agent’s reply, but its sender or case was not accepted. The requester did not get it."
        case .report: "A mail server has returned a message from a case."
        case .spam: "The mail server has marked it as spam."
        case .unclearQuotation:
            "It is an agent’s answer that could not be separated from quoted text. The requester did not get it."
        case .maskedLink:
            "It is an agent’s answer whose text or files had a personal link, which is now masked. The requester did not get it."
        }
    }
}
