import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport
import KVStore

/// A user's cases, the agents' queue, and the form for a new case.
struct SupportListPages: SimplePageGroup {
    static let pageSize = 100
    static let listFields = ["q", "view", "team", "priority"]

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/support",
                keeping: Self.listFields,
                performing: [
                    .patch("/v1/support/cases/{case}"), .post("/v1/support/cases/{case}/claim"),
                    .post("/v1/support/cases/{case}/close"),
                ],
                show: showList,
                send: changeSelected
            ),
            PageRoute(
                "/support/new",
                for: .users,
                keeping: ["organizationId"],
                performing: [.raiseCase],
                show: showForm,
                send: raise
            )
            .acceptingFiles(platform.attachments),
        ]
    }

    // MARK: Lists

    /// The tabs of the queue. `mine` has the cases assigned to the agent, and `own` those of which the viewer is a
    /// requester, including the cases of the organizations that they manage.
    private enum Tab: String, CaseIterable {
        case open, mine, unassigned, closed, own

        var text: String {
            switch self {
            case .open: "Open"
            case .mine: "Mine"
            case .unassigned: "Unassigned"
            case .closed: "Closed"
            case .own: "Raised by me"
            }
        }

        func filter(for user: UserID) -> SupportCaseFilter {
            var filter = SupportCaseFilter()
            filter.isOwnOnly = self == .own
            if self == .closed { filter.statuses = SupportCase.Status.allCases.filter { !$0.isActive } }
            if self != .own, self != .closed { filter.order = .deadline }
            if self == .mine { filter.assignee = .some(user) }
            if self == .unassigned { filter.assignee = .some(nil) }
            return filter
        }
    }

    private struct ListView: Sendable {
        let isAgent: Bool
        let isAdmin: Bool
        let hasHeldMail: Bool
        let filters: [MenuLink]
        let teams: [KeyedOption]
        let priorities: [KeyedOption]
        let hasFilter: Bool
        let isSelectable: Bool
        let words: String?
        let cases: [SupportCaseRow]
        let more: String?
    }

    @Sendable private func showList(_ call: PageCall) async throws -> PageReply {
        guard call.isSignedIn else { return .redirect(SupportVisitorPages.path) }
        let actor = try call.actor()
        let isAgent = actor.roles.handlesCases
        let tab = isAgent ? call.form.text("view").flatMap(Tab.init) ?? .open : .own
        let words = call.form.text("q").map { String($0.prefix(200)) }
        var filter = words == nil ? tab.filter(for: actor.user) : SupportCaseFilter()
        filter.words = words
        filter.team = call.form.text("team")
        filter.priority = SupportCase.Priority.allCases.first { $0.name == call.form.text("priority") }
        let narrowing = call.form.query(["team", "priority"])
        let teams = isAgent ? try await platform.supportTeams.all(actor).map(\.name) : []
        let page = try await platform.supportCases.list(filter, for: actor, call.page(limit: Self.pageSize)).map(
            \.record
        )
        let snapshot = try await platform.services.database.snapshot()
        let tabs = Tab.allCases.map {
            MenuLink(
                address: "/support?view=\($0.rawValue)" + (narrowing.isEmpty ? "" : "&" + narrowing),
                text: $0.text,
                isCurrent: $0 == tab && words == nil
            )
        }
        let view = ListView(
            isAgent: isAgent,
            isAdmin: actor.isAdmin,
            hasHeldMail: isAgent ? try await hasHeldMail(actor) : false,
            filters: tabs,
            teams: (teams.isEmpty ? [] : [SupportTeam.general] + teams).map {
                KeyedOption($0, $0, chosen: filter.team)
            },
            priorities: SupportCase.Priority.allCases.map {
                KeyedOption($0.name, $0.name, chosen: filter.priority?.name)
            },
            hasFilter: !narrowing.isEmpty,
            isSelectable: tab != .own && page.items.contains(where: \.status.isActive),
            words: words,
            cases: try await Self.rows(page.items, as: tab == .own ? .requester : .agent, viewer: actor.user, snapshot),
            more: call.next(page).map { $0 + "&" + call.form.query(Self.listFields) }
        )
        return .page("support", view, title: tr("Support"))
    }

    private func hasHeldMail(_ actor: Actor) async throws -> Bool {
        try await !ListCursor(pageSize: 1) { try await platform.supportInbound.held($0, for: actor) }.isEmpty()
    }

    static func rows(
        _ cases: [SupportCase],
        as role: SupportRole,
        viewer: UserID,
        _ snapshot: Snapshot
    ) async throws -> [SupportCaseRow] {
        let names = try await SupportNames(cases.flatMap { [$0.requester.user, $0.assignee] }, snapshot)
        return cases.map { SupportCaseRow($0, as: role, viewer: viewer, names, now: snapshot.timestamp.instant) }
    }

    // MARK: Raising

    private struct FormView: Sendable {
        let categories: [KeyedOption]
        let organizations: [KeyedOption]
    }

    @Sendable private func showForm(_ call: PageCall) async throws -> PageReply {
        let snapshot = try await platform.services.database.snapshot()
        let ids = try await snapshot.managedOrganizations(of: call.user())
        let organizations = try await snapshot.organizations(ids).compactMap(\.self)
        let category = call.form.text("category")
        let organization = call.form.text("organizationId")
        if let id = organization.flatMap({ OrganizationID($0) }) { try await PageScope.enter(id, call, platform) }
        let view = FormView(
            categories: try await platform.supportTeams.categories().map { KeyedOption($0, $0, chosen: category) },
            organizations: organizations.map { KeyedOption("\($0.id)", $0.name, chosen: organization) }
        )
        return .page("support-new", view, title: tr("Contact support"))
    }

    @Sendable private func raise(_ call: PageCall) async throws -> PageReply {
        let draft = try call.read { form in
            SupportCases.Draft(
                subject: form.required("subject", tr("Subject"), SupportSchemas.subject),
                text: form.supportText(tr("What happened")),
                category: form.optional("category", tr("Topic"), SupportSchemas.category),
                organization: form.optional("organizationId", tr("Who is asking"), IdentifierRule<OrganizationID>()),
                attachments: form.attachmentIDs
            )
        }
        let fields = JSONInput.supportFields(["subject", "text", "category", "organizationId"], of: call.form)
        let user = try call.user()
        let key = try call.key(for: .raiseCase, choosing: fields)
        let response = try await call.runIdempotent {
            try await platform.supportCases.raise(draft, by: user, once: key, answer: SupportSchemas.raised)
        }
        return .redirect(try response.made(SupportCaseID.self).page)
    }
}
