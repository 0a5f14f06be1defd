import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which organizers email their donors or ticket holders, and list or stop these messages.
struct OrganizerMessagePages: SimplePageGroup {
    private static let path = "/organizations/{organization}/messages"
    /// The values of the field `to`: `donors`, or an audience's prefix and an event's id.
    private static let allDonors = "donors"
    private static let prefixes: [(text: String, audience: OrganizerMessage.Audience)] = [
        ("donors-", .donors), ("tickets-", .ticketHolders),
    ]

    let platform: Platform
    private var messages: OrganizerMessages { platform.organizerMessages }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .users, performing: [.sendOrganizerMessage], show: show, send: send),
            PageRoute(
                sendingTo: Self.path + "/{message}/stop",
                performing: [.delete("/v1/organizations/{id}/messages/{message}")],
                stop
            ),
        ]
    }

    private struct View {
        struct Row {
            let id: String
            let subject: String
            let text: String
            let audience: String
            let created: Moment
            let state: String
            let recipients: String
            let resumes: Moment?
            let canStop: Bool
        }

        /// Why the organization cannot send messages, or nil if it can.
        let obstacle: String?
        let isWriting: Bool
        let remaining: String
        let audiences: [SelectOption]
        let messages: [Row]
        let more: String?
        let wasSent: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let form = call.prefilledForm(["to"])
        let quota = try await messages.quota(of: visit.organization, for: visit.user)
        let page = try await messages.list(of: visit.organization, call.page(limit: 20), for: visit.user)
        let choices =
            [(Self.allDonors, Self.words(.donors, nil))]
            + Self.prefixes.flatMap { prefix in
                visit.overview.events.map { (prefix.text + $0.id.description, Self.words(prefix.audience, $0)) }
            }
        let view = View(
            obstacle: Self.obstacle(quota),
            isWriting: page.items.isEmpty || form.text("to") != nil || !call.request.isRead,
            remaining: DonorsText.count(quota.remaining, "more email"),
            audiences: choices.map { SelectOption(value: $0, text: $1, isChosen: $0 == form.text("to")) },
            messages: page.items.map { row($0, visit) },
            more: call.next(page),
            wasSent: call.query["sent"] != nil
        )
        return .page("organizer-messages", view, title: "Messages", form: form)
    }

    private static func obstacle(_ quota: OrganizerMessages.Quota) -> String? {
        if !quota.hasMail { return "This site has no mail server, so it cannot send messages." }
        if quota.isApproved { return nil }
        return "You can write to many people at once after an admin of this site has approved your organization. "
            + "Until then, write to a donor from their page in the list of donors."
    }

    private static func words(_ audience: OrganizerMessage.Audience, _ event: Event?) -> String {
        guard let name = event?.details.name else { return "All donors who agreed" }
        return audience == .donors ? "Donors to \(name) who agreed" : "Ticket holders of \(name)"
    }

    private func row(_ stored: Stored<OrganizerMessage>, _ visit: DonorsVisit) -> View.Row {
        let message = stored.record
        let now = platform.services.now
        return View.Row(
            id: message.id.description,
            subject: message.draft.subject,
            text: message.draft.text,
            audience: Self.words(message.draft.audience, visit.event(message.draft.event)),
            created: Moment(message.createdAt, now: now),
            state: CountText.capital(message.status.name),
            recipients: DonorsText.count(message.recipients, "recipient"),
            resumes: message.resumesAt.map { Moment($0, now: now) },
            canStop: stored.mayHaveUnsentMail(at: now)
        )
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let draft = try call.read { Self.draft(&$0, visit) }
        let key = try call.formKey(for: .sendOrganizerMessage.with(visit.organization))
        return try await call.confirming("We are sending your message") {
            _ = try await call.runIdempotent {
                try await messages.send(
                    draft,
                    from: visit.organization,
                    by: visit.user,
                    once: key,
                    answer: OrganizerMessageSchemas.created
                )
            }
            return .redirect(visit.root + "/messages?sent")
        }
    }

    private static func draft(_ form: inout Form, _ visit: DonorsVisit) -> OrganizerMessage.Draft {
        let to = form.text("to") ?? ""
        let prefix = prefixes.first { to.hasPrefix($0.text) }
        let event = prefix.flatMap { visit.event(named: String(to.dropFirst($0.text.count))) }
        if event == nil, to != allDonors { form.refuse("to", "To", "Please choose who gets the message.") }
        return OrganizerMessage.Draft(
            audience: prefix?.audience ?? .donors,
            event: event?.id,
            subject: form.required("subject", "Subject", OrganizerMessageSchemas.subject),
            text: form.required("text", "Message", OrganizerMessageSchemas.text)
        )
    }

    @Sendable private func stop(_ call: PageCall) async throws -> PageReply {
        let id: OrganizerMessageID = try call.id("message")
        let organization: OrganizationID = try call.id("organization")
        try await call.repeating { try await messages.stop(id, of: organization, by: call.user()) }
        return .redirect("/organizations/\(organization)/messages")
    }
}
