import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainSupport

@Suite struct FormerAgentTests {
    @Test func theUpgradeReturnsTheCasesOfAgentsWhoLeftBefore() async throws {
        let world = try await SupportFixture(isIndexed: false)
        let services = world.registry.services
        let admin = Actor(user: UserID(1 << 40), roles: .admin)
        world.model.level = 6
        for number in 0..<30 { try await world.take(.claim, in: world.open("Case \(number)")) }
        _ = try await Accounts(services, secrets: SimulatedOutbound(seed: 1)).block(world.gil.user, admin)
        world.model.level = 7
        try await world.backfill()
        try await expectEqual(world.list(as: admin) { $0.assignee = .some(nil) }.count, 30)
    }
}
