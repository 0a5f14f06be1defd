import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport

/// The bulk actions of the agents' queue: claiming, closing, or moving the ticked cases to another team.
extension SupportListPages {
    private enum Action {
        case step(SupportCases.Step)
        case move(team: String)
    }

    /// Applies one action to the ticked cases, each in its own commit. Repeating it changes nothing.
    @Sendable func changeSelected(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        try actor.require(.agent)
        let action = try Self.action(in: call)
        let ids = call.form.names(like: "select-*").compactMap { SupportCaseID(String($0.trimmingPrefix("select-"))) }
        guard (1...Self.pageSize).contains(ids.count) else {
            throw FormRejection(form: call.form.withNotice("Select at least one case"))
        }
        var refusals: [DomainError] = []
        for id in ids {
            do {
                try await call.repeating { try await apply(action, to: id, by: actor) }
            } catch let error as DomainError {
                refusals.append(error)
            }
        }
        if let first = refusals.first {
            let notice = "Not changed: \(refusals.count) of \(ids.count). \(first.detail)"
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        }
        return .redirect("/support?" + call.form.query(Self.listFields))
    }

    private static func action(in call: PageCall) throws -> Action {
        switch call.form.text("step") {
        case "claim": .step(.claim)
        case "close": .step(.close)
        case "move": .move(team: try call.read { $0.required("newTeam", "New team", SupportSchemas.teamName) })
        default: throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
    }

    private func apply(_ action: Action, to id: SupportCaseID, by actor: Actor) async throws {
        switch action {
        case .step(let step):
            _ = try await platform.supportCases.take(step, in: id, by: actor, once: nil, answer: SupportSchemas.changed)
        case .move(let team):
            var edit = SupportCases.Edit()
            edit.team = team
            _ = try await platform.supportCases.edit(id, edit, seen: nil, by: actor)
        }
    }
}
