import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts

@Suite struct FullDiskLoginTests {
    @Test func onlyStaffLogInButAccessCanBeTakenAway() async throws {
        let fixture = TestDomain()
        let admin = try await fixture.user("amelie", roles: .admin).record.id
        let donor = try await fixture.user("berta").record.id
        let earlier = try await fixture.session("berta")
        var backend = InterruptedBackend(fixture.model, before: { _ in false }, {})
        backend.isFull = true
        let services = Services(database: Database(backend), ids: fixture.services.ids)
        let accounts = Accounts(services, secrets: fixture.secrets)

        let grant = try await accounts.openSession(accounts.loginCandidate(admin))
        try await expectEqual(accounts.refresh(grant.refreshToken).session, grant.session)
        await expectThrows(TransactionError.diskFull) {
            try await accounts.openSession(accounts.loginCandidate(donor))
        }
        try await accounts.endSession(earlier.session, of: donor)
        expect(try await !accounts.holds(earlier.session, of: donor, epoch: earlier.epoch))
        _ = try await accounts.block(donor, Actor(user: admin, roles: .admin))
        expect(try await accounts.isBlocked(donor))
    }
}
