import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The console's pages for hiding an organization. Its events follow shortly afterwards, and take money until then.
/// Showing it again leaves hidden those events that were also hidden on their own.
struct OrganizationModerationPages: Sendable {
    private static let path = "/console/moderation/organizations"
    private static let pageSize = 30

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .admins, keeping: ["q"], show: showAll),
            PageRoute(
                Self.path + "/{organization}",
                for: .admins,
                performing: [.post("/v1/organizations/{id}/hide"), .post("/v1/organizations/{id}/show")],
                show: showOne,
                send: change
            ),
        ]
    }

    private struct Row: Sendable {
        let id: String
        let name: String
        let since: Moment
    }

    private struct All: Sendable {
        /// The search text, if it matched no organization.
        let unknown: String?
        let hidden: [Row]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let typed = call.form.text("q")
        let snapshot = try await platform.services.database.snapshot()
        if let typed, let id = try await find(typed, snapshot) { return .redirect("\(Self.path)/\(id)") }
        let page = try await platform.events.hiddenOrganizations(call.page(limit: Self.pageSize), call.actor())
        var rows: [Row] = []
        for hidden in page.items.map(\.record) {
            let name = try await name(of: hidden.organization, snapshot) ?? "An operator or a former user"
            let since = Moment(hidden.since, now: platform.services.now)
            rows.append(Row(id: hidden.organization.description, name: name, since: since))
        }
        let view = All(unknown: typed, hidden: rows, more: call.next(page))
        return .page("moderation-organizations", view, title: "Organization moderation")
    }

    private func find(_ text: String, _ snapshot: Snapshot) async throws -> OrganizationID? {
        if let id = OrganizationID(text), try await name(of: id, snapshot) != nil { return id }
        return try await platform.profiles.find(text)?.id
    }

    private func name(of id: OrganizationID, _ snapshot: Snapshot) async throws -> String? {
        if let found = try await snapshot.organization(id) { return found.name }
        if let user = try await snapshot.user(UserID(id.rawValue)) {
            return "Personal organization of \(user.username)"
        }
        return try await snapshot.isHidden(id) ? "Personal organization of an erased user" : nil
    }

    private struct One: Sendable {
        let id: String
        let name: String
        let isHidden: Bool
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let id: OrganizationID = try call.id("organization")
        let snapshot = try await platform.services.database.snapshot()
        guard let name = try await name(of: id, snapshot) else { throw Problem.notFound() }
        let view = One(id: id.description, name: name, isHidden: try await snapshot.isHidden(id))
        return .page("moderation-organization", view, title: "Moderate " + name)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let id: OrganizationID = try call.id("organization")
        let actor: Actor = try call.actor()
        guard let step = call.form.text("step"), ["hide", "show"].contains(step) else {
            throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        try await call.repeating { try await platform.events.setHidden(step == "hide", organization: id, actor) }
        return .redirect(Self.path)
    }
}
