import APIPageFramework
import APISiteServices
import DomainSupport
import KVStore

/// What only agents see beside a case: the queue, the requester, and the forms that change and merge it.
struct SupportDeskView: Sendable {
    private static let queueLength = 12

    let queue: [SupportCaseRow]
    let requesterName: String
    let requesterAddress: String?
    let organizationName: String?
    let history: String
    let isEscalated: Bool
    let priorities: [KeyedOption]
    let teams: [KeyedOption]
    let assignees: [KeyedOption]
    let categories: [String]
    let isMergeable: Bool
    let canChangeRequester: Bool
    let isMailBlocked: Bool

    /// Also fills the form with the case's values.
    init(_ reader: SupportCaseReader, _ actor: Actor, _ form: inout Form, _ platform: Platform) async throws {
        let found = reader.record
        let names = try await SupportNames([found.requester.user, found.assignee], reader.snapshot)
        form = form.editing { Self.fill(&$0, with: found, names) }
        form.put(found.assignee?.description ?? "", for: "seen-assignee")
        form.put(found.requester.identity, for: "seen-requester")

        var active = SupportCaseFilter()
        active.order = .deadline
        let urgent = try await ListCursor(pageSize: Self.queueLength) { [active] in
            try await platform.supportCases.list(active, for: actor, $0)
        }.page(PageRequest(limit: Self.queueLength)).items.map(\.record)
        var queue = try await SupportListPages.rows(urgent, as: .agent, viewer: actor.user, reader.snapshot)
        for index in queue.indices { queue[index].isCurrent = urgent[index].id == found.id }
        self.queue = queue

        requesterName = names.requester(found.requester, calledBy: found.requesterName)
        requesterAddress = found.requester.address ?? found.requester.user.flatMap { names[$0]?.profile.email }
        if let id = found.organization {
            organizationName = try await reader.snapshot.organization(id)?.name
        } else {
            organizationName = nil
        }
        history = found.id.page + "/history"
        isEscalated = found.isEscalated
        isMergeable = found.status.isActive
        canChangeRequester = found.canChangeRequester && found.mergedInto == nil
        isMailBlocked = try await platform.supportCases.isMailBlocked(in: found, reader.snapshot)

        let priority = form.text("priority")
        let team = form.text("team")
        let assignee = form.text("assigneeId")
        priorities = SupportCase.Priority.allCases.map { KeyedOption($0.name, $0.name, chosen: priority) }
        let all = try await platform.supportTeams.all(actor)
        let teamNames = [SupportTeam.general] + all.map(\.name)
        teams = (teamNames + (teamNames.contains(found.team) ? [] : [found.team])).map {
            KeyedOption($0, $0, chosen: team)
        }
        categories = all.flatMap(\.categories)
        var agents = try await platform.supportTeams.agents(actor).filter { .user($0.id) != found.requester }
            .map { (id: $0.id, name: "\($0.profile.name) (\($0.username))") }
        if let id = found.assignee, !agents.contains(where: { $0.id == id }) { agents.append((id, names.agent(id))) }
        assignees = agents.map { KeyedOption($0.id.description, $0.name, chosen: assignee) }
    }

    static let fields = ["category", "priority", "team", "assigneeId"]

    /// Suggests the case's values for ``fields``.
    static func fill(_ form: inout Form, with found: SupportCase, _ names: SupportNames) {
        form.suggest(found.category, for: "category")
        form.suggest(found.priority.name, for: "priority")
        form.suggest(found.team, for: "team")
        form.suggest(found.assignee?.description, for: "assigneeId")
        form.describe("assigneeId", label: "Agent", text: found.assignee.map { names.agent($0) })
    }
}
