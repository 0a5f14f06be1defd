import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Raft
import Simulation

/// Three admins race to change, remove and roll back settings that no other scenario depends on.
///
/// Each request states in its comment what it asks for. The audit replays those comments, not the stored values, and
/// compares the result with the history, with what nodes were seen to apply, and with every node at the end.
final class ConfigurationScenario: Scenario {
    private typealias Values = [Int?]

    private struct Seen {
        /// The comments of acknowledged changes.
        var acknowledged: [String] = []
        var applied: [(version: Int, values: Values)] = []
    }

    private static let settings: [Setting<Int>] = [.userRequestsPerSecond, .signUpsPerMinute, .tokenSeconds]

    private let seen = NIOLockedValueBox(Seen())

    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        var actors: [ScenarioActor] = [(1_000, { @Sendable in try await self.observe($0, world) })]
        for admin in ScenarioWorld.agents + [ScenarioWorld.admin] {
            actors.append((2_500, { @Sendable in try await self.act($0, as: admin, world) }))
        }
        return actors
    }

    // MARK: Clients

    private func act(_ request: String, as admin: UserID, _ world: ScenarioWorld) async throws {
        let cluster = world.cluster
        let index = world.cluster.draw(Self.settings.count)
        let name = Self.settings[index].name
        guard let known = try await world.client.attempt(request, { try await $0.configuration.status(of: name) })
        else { return }
        try await cluster.sleep(.milliseconds(Int64(cluster.draw(600))))
        let comment: String
        if cluster.draw(3) == 0 {
            let version = cluster.draw(known.version + 1)
            comment = "\(request) rollback \(version)"
            let author = ConfigurationAuthor(admin, comment: comment)
            let result = try await world.client.send("configuration rollbacks", request, as: admin) {
                node,
                key,
                respond in
                try await node.configuration.rollBack(to: version, by: author, once: key) {
                    respond(UInt64($0.version))
                }
            }
            if result == nil { return }
        } else {
            let value = known.source == .cluster && cluster.draw(4) == 0 ? nil : 60 + cluster.draw(1_000)
            comment = "\(request) set \(index) \(known.version) \(value.map(String.init) ?? "none")"
            let author = ConfigurationAuthor(admin, comment: comment)
            let result = try await world.client.attempt(request) { node in
                try await node.configuration.set(name, to: value.map { .integer($0) }, ifTag: known.tag, by: author)
            }
            if result == nil { return }
            cluster.count("configuration changes")
        }
        seen.withLockedValue { $0.acknowledged.append(comment) }
    }

    private func observe(_ request: String, _ world: ScenarioWorld) async throws {
        guard let applied = try await world.client.attempt(request, { Self.applied(on: $0) }) else { return }
        seen.withLockedValue { $0.applied.append(applied) }
    }

    private static func applied(on node: PaymentNode) -> (version: Int, values: Values) {
        (node.configuration.settings.version, settings.map { node.configuration.settings[ifSet: $0] })
    }

    // MARK: Audit

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let history: [Stored<ConfigurationChange>] = try await node.database.snapshot()
            .allRecords(under: ConfigurationKeys.history)
        let changes = history.map(\.record)
        var model = [Values(repeating: nil, count: Self.settings.count)]
        var lastChanged = [Int](repeating: 0, count: Self.settings.count)
        var comments: Set<String> = []
        for version in stride(from: 1, through: changes.first?.version ?? 0, by: 1) {
            let rows = changes.filter { $0.version == version }
            guard let comment = rows.first?.comment else { return "configuration version \(version) has no history" }
            guard comments.insert(comment).inserted else { return "configuration request \(comment) took effect twice" }
            let numbers = comment.split(separator: " ").dropFirst(2).map { Int($0) }
            var expected = model[version - 1]
            var stored = model[version - 1]
            if numbers.count == 1, let target = numbers[0] {
                expected = model[target]
            } else if let index = numbers[0] {
                guard numbers[1] == lastChanged[index] else {
                    return
                        "configuration request \(comment) overwrote version \(lastChanged[index]), which it had not seen"
                }
                expected[index] = numbers[2]
            }
            for row in rows {
                guard let index = Self.settings.firstIndex(where: { $0.name == row.name }) else { continue }
                stored[index] = row.value?.integer
                lastChanged[index] = version
            }
            guard stored == expected else { return "configuration request \(comment) gave \(stored), not \(expected)" }
            model.append(expected)
        }
        let seen = seen.withLockedValue { $0 }
        if let lost = seen.acknowledged.first(where: { !comments.contains($0) }) {
            return "configuration request \(lost) was acknowledged and is lost"
        }
        let latest = model.count - 1
        let own = Self.applied(on: node)
        for (version, values) in seen.applied + [own] where version > latest || model[version] != values {
            return "a node applied \(values) as configuration version \(version)"
        }
        for other in world.cluster.nodes where node.configurationPoller.reportedVersion(of: other.rawValue) != latest {
            return "node \(other) has not reported configuration version \(latest)"
        }
        return own.version == latest ? nil : "a node has configuration version \(own.version), not \(latest)"
    }
}
