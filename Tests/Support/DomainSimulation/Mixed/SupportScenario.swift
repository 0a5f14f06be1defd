import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Simulation

/// Requesters raise cases and write in them, while two agents race to claim, answer, annotate, merge and close them.
/// The audit compares the store with the acknowledged requests.
final class SupportScenario: Scenario {
    private struct Journal {
        var cases: [(id: SupportCaseID, requester: UserID)] = []
        var messages: [(id: SupportMessageID, sentTo: SupportCaseID)] = []
        var claims: [(id: SupportCaseID, agent: UserID)] = []
    }

    private static let casesPerRequester = 3
    private static let noteMarker = "INTERNAL"

    private let journal = NIOLockedValueBox(Journal())

    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        let requesters = world.payers.prefix(2).map { user -> ScenarioActor in
            (2_000, { name in try await self.request(name, as: user, world) })
        }
        let agents = ScenarioWorld.agents.map { user -> ScenarioActor in
            (1_500, { name in try await self.handle(name, as: Actor(user: user, roles: .agent), world) })
        }
        return requesters + agents
    }

    // MARK: Clients

    private func request(_ name: String, as user: UserID, _ world: ScenarioWorld) async throws {
        let client = world.client
        let actor = Actor(user: user, roles: .donor)
        let own = journal.withLockedValue { $0.cases.filter { $0.requester == user } }
        guard let id = client.pick(own)?.id, own.count >= Self.casesPerRequester || world.cluster.draw(3) == 0 else {
            let made = try await client.send("support cases", name, as: user) { node, key, respond in
                Self.shortenTargets(of: node)
                return try await node.supportCases.raise(.init(subject: name, text: name), by: user, once: key) {
                    respond($0.id.rawValue)
                }
            }
            if let made { journal.withLockedValue { $0.cases.append((SupportCaseID(made), user)) } }
            return
        }
        try await post(.init(text: name), name, to: id, by: actor, client)
    }

    /// Makes new cases overdue after a minute. Other nodes keep the defaults, as they may while a setting changes.
    private static func shortenTargets(of node: PaymentNode) {
        let hours: SettingValue = ["days": "MO-SU", "from": "00:00", "to": "24:00"]
        node.registry[ClusterSettings.self].set(.supportHours, to: SupportHours(hours) ?? .standard)
        node.registry[ClusterSettings.self].set(.supportTargets, to: SupportTargets(["normal": [1, 1]]) ?? .standard)
    }

    private func handle(_ name: String, as actor: Actor, _ world: ScenarioWorld) async throws {
        let client = world.client
        let cases = journal.withLockedValue { $0.cases }
        guard let picked = client.pick(cases) else { return }
        let id = picked.id
        switch world.cluster.draw(8) {
        case 0, 1, 2:
            if try await take(.claim, name, in: id, by: actor, client) {
                journal.withLockedValue { $0.claims.append((id, actor.user)) }
            }
        case 3: try await post(.init(text: name), name, to: id, by: actor, client)
        case 4: try await post(.init(text: Self.noteMarker + name, isInternal: true), name, to: id, by: actor, client)
        case 5: _ = try await take(client.pick([.wait, .close, .reopen]) ?? .close, name, in: id, by: actor, client)
        default:
            guard let target = client.pick(cases.filter { $0.requester == picked.requester })?.id else { return }
            try await client.send("support merges", name, as: actor.user) { node, key, respond in
                try await node.supportCases.merge(id, into: target, by: actor, once: key) { respond($0.id.rawValue) }
            }
        }
    }

    private func post(
        _ post: SupportCases.Post,
        _ name: String,
        to id: SupportCaseID,
        by actor: Actor,
        _ client: CardMoneyClient
    ) async throws {
        let made = try await client.send("support messages", name, as: actor.user) { node, key, respond in
            try await node.supportCases.post(post, to: id, by: actor, once: key) { respond($0.id.rawValue) }
        }
        if let made { journal.withLockedValue { $0.messages.append((SupportMessageID(made), id)) } }
    }

    private func take(
        _ step: SupportCases.Step,
        _ name: String,
        in id: SupportCaseID,
        by actor: Actor,
        _ client: CardMoneyClient
    ) async throws -> Bool {
        try await client.send("support steps", name, as: actor.user) { node, key, respond in
            try await node.supportCases.take(step, in: id, by: actor, once: key) { respond($0.id.rawValue) }
        } != nil
    }

    // MARK: Audit

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let journal = journal.withLockedValue { $0 }
        let agent = Actor(user: ScenarioWorld.admin, roles: .admin)
        let all = PageRequest(limit: 1_000)
        var numbers: Set<UInt64> = []
        for (id, requester) in journal.cases {
            let reader = try await node.supportCases.read(id, for: agent)
            let found = reader.record
            guard numbers.insert(found.number).inserted else { return "two support cases have number \(found.number)" }
            if let claim = journal.claims.first(where: { $0.id == id && $0.agent != found.assignee }) {
                return "agent \(claim.agent) claimed support case \(id), which another agent has"
            }
            if found.mergedInto != nil, found.status.isActive { return "merged support case \(id) is not closed" }
            let misses = try await reader.history(all).items.filter { $0.event == .overdue }.map(\.changes)
            guard Set(misses).count == misses.count else { return "support case \(id) missed a target twice" }
            if let due = found.closeClock.due, due < reader.snapshot.timestamp.instant, !found.isEscalated {
                return "support case \(id) is overdue and not escalated"
            }

            let shown = try await node.supportCases.read(following: id, for: agent).messages(all).items
            guard Set(shown.map(\.text)).count == shown.count else { return "support case \(id) has a message twice" }
            if let lost = journal.messages.first(where: { sent in
                sent.sentTo == id && !shown.contains { $0.id == sent.id }
            }) {
                return "support case \(id) lacks the acknowledged message \(lost.id)"
            }
            if let first = try await reader.messages(all).items.first {
                var filter = SupportCaseFilter()
                filter.words = first.text
                let results = try await ListCursor { [filter] in
                    try await node.supportCases.list(filter, for: agent, $0)
                }.collect()
                guard results.contains(where: { $0.record.id == id }) else {
                    return "a search misses support case \(id)"
                }
            }
            let own = try await node.supportCases.read(id, for: Actor(user: requester, roles: .donor))
            let visible = try await own.messages(all).items
            if visible.contains(where: { $0.text.hasPrefix(Self.noteMarker) }) {
                return "the requester of support case \(id) reads an internal message"
            }

            let answers = visible.count { $0.caseID == id && $0.author != .user(requester) }
            let inbox = node.registry[Notifications.self].inbox
            let notices = try await MoneyNode.everything { try await inbox.list(of: requester, $0) }
                .count { $0.kind == "case-message" && $0.subject.id == id.rawValue }
            guard notices == answers else { return "support case \(id) has \(answers) answers and \(notices) notices" }
        }
        return nil
    }
}

extension PaymentNode {
    fileprivate var supportCases: SupportCases { registry[SupportCases.self] }
}
