import Domain
import DomainHarness
import KVStore
import Simulation

/// Two owners demote each other, rename their organization and create events, while an admin blocks them and hides it.
///
/// The checks compare records of one snapshot, so they hold whichever requests have had an unknown outcome.
final class RightsScenario: Scenario {
    private static let owners = [UserID(160), UserID(161)]
    private static let admin = Actor(user: ScenarioWorld.admin, roles: .admin)

    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        for user in Self.owners { try await world.client.signUp(user, .donor, secrets: world.outside) }
        let founder = Actor(user: Self.owners[0], roles: .donor)
        let created = try await world.client.send("organizations", "rights", as: founder.user) { node, key, respond in
            try await node.registry[Organizations.self].create(name: "New", founder, once: key) {
                respond($0.id.rawValue)
            }
        }
        guard let id = created.map({ OrganizationID($0) }) else { return [] }
        var actors: [ScenarioActor] = [(2_000, { @Sendable in try await Self.moderate($0, id, world) })]
        for user in Self.owners {
            actors.append(
                (1_000, { @Sendable in try await Self.act($0, as: Actor(user: user, roles: .donor), id, world) })
            )
        }
        return actors
    }

    // MARK: Clients

    private static func moderate(_ request: String, _ id: OrganizationID, _ world: ScenarioWorld) async throws {
        let choice = world.cluster.draw(5)
        let user = owners[world.cluster.draw(owners.count)]
        let isDone = try await world.client.attempt(request) { node in
            let accounts = Accounts(node.registry.services, secrets: world.outside)
            switch choice {
            case 0: _ = try await accounts.block(user, admin)
            case 1, 2: try await accounts.unblock(user, admin)
            default: try await node.events.setHidden(choice == 3, organization: id, admin)
            }
            return true
        }
        if isDone == true { world.cluster.count("moderation steps") }
    }

    private static func act(
        _ request: String,
        as actor: Actor,
        _ id: OrganizationID,
        _ world: ScenarioWorld
    ) async throws {
        let choice = world.cluster.draw(6)
        let member = owners[world.cluster.draw(owners.count)]
        let violation = try await world.client.attempt(request) { node -> String? in
            let organizations = node.registry[Organizations.self]
            switch choice {
            case 0...2: _ = try await organizations.setRole(choice == 0 ? .manager : .owner, of: member, in: id, actor)
            case 3:
                let version = try await organizations.organization(id, actor).version
                _ = try await organizations.rename(id, to: actor.user.description, ifVersion: version, actor)
            default:
                let draft = Events.Draft(
                    owner: actor.user,
                    organization: id,
                    currency: PaymentNode.currency,
                    details: EventDetails(name: "Fair")
                )
                _ = try await node.events.make(draft, once: nil) { _ in RecordedResponse(status: 201, content: []) }
            }
            return try await Self.violation(in: id, node.database.snapshot())
        }
        if case let text?? = violation { world.cluster.fail(text) }
    }

    // MARK: Checks

    private static func violation(in id: OrganizationID, _ snapshot: Snapshot) async throws -> String? {
        guard try await snapshot.members(of: id).contains(where: \.isConsentingOwner) else {
            return "organization \(id) has no owner who has accepted"
        }
        // The name is the id of the user who wrote it.
        guard let stored = try await snapshot.record(Organization.self, at: .organization(id)),
            let author = UserID(stored.record.name), let block = try await snapshot.block(of: author)
        else { return nil }
        return block.version < stored.version ? "user \(author) renamed an organization while blocked" : nil
    }

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let snapshot = try await node.database.snapshot()
        guard let id = try await snapshot.responsibilities(of: Self.owners[0], atLeast: .member).first else {
            return nil
        }
        let isHidden = try await snapshot.isHidden(id)
        if let event = try await snapshot.events(of: id).first(where: { $0.record.isHidden != isHidden }) {
            return "event \(event.record.id) is \(isHidden ? "public" : "hidden"), unlike its organization"
        }
        return try await Self.violation(in: id, snapshot)
    }
}
