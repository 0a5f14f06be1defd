import APIRequestHandling
import APISiteServices
import DomainSupport
import HTTPTypes
import KVStore

/// The routes of support cases and their messages, for requesters and agents.
///
/// An agent never acts as the agent of a case of which they are a requester. A case from an email does not become
/// theirs through their confirmed address, so they can handle the emails that they forward.
struct SupportCaseRoutes: PlatformRouteGroup {
    static let title = "Support cases"
    static let about = """
        A case's requester is the user who raised it, or a user who is not an agent and has confirmed its address. The \
        requesters of an organization's case are its current managers and owners instead. Users with the role `agent` \
        or `admin` handle all cases but their own. Requesters see no trace of internal messages.
        """
    static let problems: [ProblemKind] = []

    private static let status = QueryParameter("status", .choice(SupportCase.Status.self), "Only this status.")
    private static let category = QueryParameter("category", SupportSchemas.category, "Only this category.")
    private static let priority = QueryParameter("priority", .choice(SupportCase.Priority.self), "Only this priority.")
    private static let team = QueryParameter("team", SupportSchemas.teamName, "Only this team's cases.")
    private static let assignee = QueryParameter("assigneeId", .id(UserID.self), "Only this agent's cases.")
    private static let escalated = QueryParameter("escalated", .flag, "Only cases that missed a target, or the others.")
    private static let organization = QueryParameter("organizationId", .id(OrganizationID.self), "Only its cases.")
    private static let words = QueryParameter(
        "q",
        .bytes(0...800, example: "refund"),
        "A case's number, parts of its subject, category or requester's name, or beginnings of words in its messages."
    )
    private static let order = QueryParameter(
        "order",
        .choice(SupportCaseFilter.Order.self),
        "`newest` by default. `deadline` lists only new, open and pending cases, earliest deadline first."
    )

    let cases: SupportCases
    let authentication: Authentication

    init(_ services: APIServices, _ platform: Platform) {
        cases = platform.supportCases
        authentication = services.sessions.authentication
    }

    var routes: [Route] { caseRoutes + messageRoutes + SupportCases.Step.allCases.map(route(for:)) + otherRoutes }

    private var caseRoutes: [Route] {
        [
            Route(
                .raiseCase,
                "Raises a case.",
                details: "A user can raise \(SupportLimits.casesPerDay) cases a day.",
                for: .users,
                key: .optional,
                bodyBytesLimit: SupportSchemas.bodyBytesLimit,
                body: SupportSchemas.draft,
                reply: .recorded(SupportSchemas.supportCase, hasVersion: true),
                problems: [.tooManyCases]
            ) { call in
                try await cases.raise(call.body, by: call.user(), once: call.key, answer: SupportSchemas.raised)
            },
            Route(
                .get("/v1/support/cases"),
                "Lists the cases that the caller may read, newest first.",
                details: "A filtered page may be short or empty and still have a `nextCursor`.",
                for: .users,
                query: [
                    Self.status, Self.category, Self.priority, Self.team, Self.assignee, Self.escalated,
                    Self.organization, Self.words, Self.order,
                ],
                reply: .page(SupportSchemas.supportCase.stored)
            ) { call in
                try await cases.list(Self.filter(call), for: call.actor(), call.page)
            },
            Route(
                .get("/v1/support/cases/{case}"),
                "Returns a case.",
                for: .users(foreign: 404),
                reply: .stored(SupportSchemas.supportCase.stored)
            ) { call in
                try await cases.read(call.id("case"), for: call.actor()).stored
            },
            Route(
                .patch("/v1/support/cases/{case}"),
                "Changes a case's category, priority, team or assignee.",
                details: "For agents. Assigning a new case opens it. A new priority moves the due times.",
                for: .users(foreign: 404),
                hasVersion: true,
                body: SupportSchemas.edit,
                reply: .stored(SupportSchemas.supportCase.stored),
                problems: [.illegalTransition]
            ) { call in
                try await cases.edit(call.id("case"), call.body, seen: call.version, by: call.actor())
            },
        ]
    }

    private static func filter(_ call: Call<Void>) throws -> SupportCaseFilter {
        var filter = SupportCaseFilter()
        filter.statuses = try call.parameter(status).map { [$0] }
        filter.category = try call.parameter(category)
        filter.priority = try call.parameter(priority)
        filter.team = try call.parameter(team)
        if let user = try call.parameter(assignee) { filter.assignee = .some(user) }
        filter.isEscalated = try call.parameter(escalated)
        filter.organization = try call.parameter(organization)
        filter.words = try call.parameter(words)
        filter.order = try call.parameter(order) ?? .newest
        return filter
    }

    private var messageRoutes: [Route] {
        [
            Route(
                .get("/v1/support/cases/{case}/messages"),
                "Lists the messages of a case and of the cases merged into it, oldest first.",
                for: .users(foreign: 404),
                reply: .page(SupportSchemas.message)
            ) { call in
                let reader = try await cases.read(call.id("case"), for: call.actor())
                let page = try await reader.messages(call.page)
                return Page(items: try await reader.addingFates(to: page.items), places: page.places, next: page.next)
            },
            Route(
                .postCaseMessage,
                "Adds a message to a case, or to the case that it was merged into.",
                details: """
                    A requester's message reopens a pending or closed case. An agent's visible message assigns an \
                    unassigned case to them, unless it is closed. An agent should send `seenRequesterId` or \
                    `seenRequesterAddress`, so that their answer is refused if the case has got another requester.

                    A mailed answer has the case's subject and the agent's name. A requester without an account gets \
                    it in the language in which they asked, or that of their first mail's `Content-Language`. Its \
                    files are attached up to 7 MB in all, and further files are linked. In `mailStatus`, `sent` means \
                    only that the mail server accepted it. `blocked` means that an earlier mail has bounced; a new \
                    mail from that address lifts the block. An answer that is not delivered is not sent again. It \
                    notifies the agents, and reopens the case unless it was `blocked` for a user.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                bodyBytesLimit: SupportSchemas.bodyBytesLimit,
                body: SupportSchemas.post,
                reply: .recorded(SupportSchemas.message),
                problems: [.illegalTransition, .caseFull, .requesterChanged]
            ) { call in
                let id: SupportCaseID = try call.id("case")
                return try await cases.post(
                    call.body,
                    to: id,
                    by: call.actor(),
                    once: call.key,
                    answer: SupportSchemas.posted
                )
            },
            feedRoute,
        ]
    }

    private func route(for step: SupportCases.Step) -> Route {
        let summary =
            switch step {
            case .claim: "Assigns an unassigned case to the calling agent."
            case .wait: "Sets an open case to `pending`, until its requester answers. For agents."
            case .close: "Closes a case."
            case .reopen: "Reopens a pending or closed case, unless it was merged."
            }
        return Route(
            .caseStep(step),
            summary,
            details: step == .claim ? "`already-claimed` names the other agent in `assigneeId`." : "",
            for: .users(foreign: 404),
            key: .optional,
            reply: .recorded(SupportSchemas.supportCase, statuses: [200]),
            problems: [.illegalTransition] + (step == .claim ? [.alreadyClaimed] : [])
        ) { call in
            try await Self.namingAssignee {
                try await cases.take(
                    step,
                    in: call.id("case"),
                    by: call.actor(),
                    once: call.key,
                    answer: SupportSchemas.changed
                )
            }
        }
    }

    /// Adds `assigneeId` to `already-claimed`, whether the refusal is thrown or recorded.
    private static func namingAssignee(_ request: () async throws -> IdempotentResult) async throws -> IdempotentResult
    {
        func naming(_ problem: Problem, _ refusal: DomainError) -> Problem {
            var problem = problem
            problem.members = refusal.possible.map { ("assigneeId", .string($0)) }
            return problem
        }
        let result: IdempotentResult
        do { result = try await request() } catch let error as DomainError where error.matches(.alreadyClaimed) {
            throw naming(Problem(error), error)
        }
        if case .refused(let refusal) = result.conclusion, refusal.matches(.alreadyClaimed) {
            do throws(Problem) { _ = try IdempotentResponses.answer(result) } catch { throw naming(error, refusal) }
        }
        return result
    }

    private var otherRoutes: [Route] {
        [
            Route(
                .mergeCase,
                "Closes a case and continues it in another.",
                details: """
                    For agents. Both cases must have the same requester and organization, unless this one is from the \
                    confirmed address of the other's requester, or `changeRequester` is set. A case that a user raised \
                    never gets another requester.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                body: SupportSchemas.merge,
                reply: .recorded(SupportSchemas.supportCase, statuses: [200]),
                problems: [.illegalTransition, .notMergeable, .requesterFixed]
            ) { call in
                let id: SupportCaseID = try call.id("case")
                return try await cases.merge(
                    id,
                    into: call.body.target,
                    changesRequester: call.body.changesRequester,
                    by: call.actor(),
                    once: call.key,
                    answer: SupportSchemas.changed
                )
            },
            Route(
                .put("/v1/support/cases/{case}/requester"),
                "Gives a case to another requester.",
                details: """
                    For agents. A case that a user raised stays theirs. The new requester reads all visible messages. \
                    The requester can be changed 20 times, or 19 for a logged call.
                    """,
                for: .users(foreign: 404),
                body: SupportSchemas.requester,
                reply: .value(SupportSchemas.supportCase),
                problems: [.requesterFixed]
            ) { call in
                try await cases.setRequester(of: call.id("case"), to: call.body, by: call.actor())
            },
            Route(
                .delete("/v1/support/cases/{case}"),
                "Erases the texts, files, addresses and original mails of a case and of those merged with it.",
                details: "For agents. The case is closed, and keeps its number and history. A job erases the messages.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await cases.erase(call.id("case"), by: call.actor())
            },
            Route(
                .get("/v1/support/cases/{case}/history"),
                "Lists the history of a case, oldest first.",
                details: "For agents.",
                for: .users(foreign: 404),
                reply: .page(SupportSchemas.historyEntry)
            ) { call in
                try await cases.read(call.id("case"), for: call.actor()).history(call.page)
            },
            Route(
                .rateCase,
                "Rates a closed case, once.",
                details: "For requesters.",
                for: .users(foreign: 404),
                key: .optional,
                body: SupportSchemas.newRating,
                reply: .recorded(SupportSchemas.rating),
                problems: [.alreadyRated, .notClosed]
            ) { call in
                let id: SupportCaseID = try call.id("case")
                return try await cases.rate(id, call.body, by: call.actor(), once: call.key) {
                    SupportSchemas.rated($0, id)
                }
            },
        ]
    }
}
