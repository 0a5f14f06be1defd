import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore

/// Users who signed up at feature level 1 have no rows in the indexes of addresses and agents.
@Suite struct AccountMigrationTests {
    private let jobs = TestDomain()

    private var database: Database { jobs.services.database }

    private func backfill() async throws {
        try await Backfills(database, capabilities: [AccountsCapability.self]).complete()
    }

    private func agents() async throws -> [UserID] {
        let snapshot = try await database.snapshot()
        return try await ListCursor(pageSize: 1) { try await snapshot.agents($0) }.collect()
    }

    private func resets(of user: UserID) async throws -> Int {
        try await jobs.runJobsNowAndAfter(.seconds(20))
        return try await database.snapshot().allEntries(under: PasswordReset.keys(of: user)).collect().count
    }

    private func user(_ name: String) async throws -> UserID {
        try require(try await database.snapshot().userID(named: require(Username(name))))
    }

    @Test func olderUsersAreFoundAfterTheMigration() async throws {
        try await FrozenRows("agent-and-donor-of-level-1").migrate(in: jobs.model, jobs.services)
        let agent = try await user("gil")
        let admin = try await jobs.user("root", roles: .admin).record.id
        try await expectEqual(agents(), [agent, admin])
        try await jobs.accounts.askForReset(byAddress: FoldedAddress("ADA@example.org"))
        try await expectEqual(resets(of: user("ada")), 1)
        try await jobs.verify()
    }

    @Test func addressesAreListedBeyondTheFirstPageOfTheScan() async throws {
        var users: [User] = []
        for number in 1...120 { users.append(try await jobs.user("user\(number)").record) }
        for user in users {
            _ = try await database.transact { txn in
                var old = user
                old.emailStatus = nil
                try await txn.save(old, replacing: user)
                txn.delete(AddressIndex.listing(of: user.address, user.id))
            }
        }
        try await backfill()
        let snapshot = try await database.snapshot()
        for user in users { try await expectEqual(AddressIndex.users(with: user.address, snapshot), [user.id]) }
    }

    @Test func aUserWhoChangesAfterTheScanGetsNoStaleEntry() async throws {
        try FrozenRows("agent-and-donor-of-level-1").load(into: jobs.model, jobs.services)
        let id = try await user("gil")
        let snapshot = try await database.snapshot()
        let rows = try await snapshot.allEntries(under: .user(id)).collect()
        let version = try require(rows.first).entry.version
        _ = try await jobs.accounts.setRoles(
            .donor,
            of: id,
            ifVersion: version,
            Actor(user: UserID(7), roles: [.admin])
        )
        try await AgentIndex.scan.visit(rows, snapshot, database)
        try await backfill()
        expect(try await agents().isEmpty)
    }
}
