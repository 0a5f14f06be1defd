import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainSupport

@Suite struct FormerAgentTests {
    @Test func theMigrationReturnsTheCasesOfAgentsWhoLeftBefore() async throws {
        let world = try await SupportFixture()
        let admin = Actor(user: UserID(1 << 40), roles: .admin)
        try await world.migrate("former-agent")
        try await expectEqual(world.list(as: admin) { $0.assignee = .some(nil) }.count, 30)
        try await expectEqual(world.breaches(), [])
    }
}
