import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore

/// Users who signed up at feature level 1 have no rows in the indexes of addresses and agents.
@Suite struct AccountBackfillTests {
    private let jobs = TestDomain()

    private var database: Database { jobs.services.database }

    init() { jobs.model.level = 1 }

    private func signUp(_ name: String, as roles: Roles = .donor) async throws -> UserID {
        try await jobs.user(name, roles: roles).record.id
    }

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

    @Test(arguments: [FeatureLevel.realMoney, .declaredTables], [false, true])
    func olderUsersAreFoundBeforeAndAfterTheBackfill(level: FeatureLevel, isComplete: Bool) async throws {
        let agent = try await signUp("gil", as: .agent)
        let donor = try await signUp("ada")
        jobs.model.level = level
        let admin = try await signUp("root", as: .admin)
        if isComplete { try await backfill() }
        try await expectEqual(agents(), [agent, admin])
        try await jobs.accounts.askForReset(byAddress: FoldedAddress("ADA@example.org"))
        try await expectEqual(resets(of: donor), 1)
        try await jobs.verify()
    }

    @Test func withManyUsersAgentsAreListedAtOnceAndAResetWaitsForTheBackfill() async throws {
        let oldest = try await signUp("gil", as: .agent)
        for number in 1...1_000 { _ = try await signUp("user\(number)") }
        jobs.model.level = .realMoney
        try await expectEqual(agents(), [oldest])
        try await jobs.accounts.askForReset(byAddress: FoldedAddress("gil@example.org"))
        try await expectEqual(resets(of: oldest), 0)
        try await backfill()
        try await expectEqual(resets(of: oldest), 1)
        try await expectEqual(agents(), [oldest])
    }

    @Test func aNodeThatLearnsOfTheLevelLateKeepsBothIndexes() async throws {
        let ada = try await jobs.user("ada")
        jobs.model.level = .realMoney
        try await backfill()
        jobs.model.level = .jobs
        let agent = try await signUp("gil", as: .agent)
        _ = try await jobs.accounts.update(ada.record.id, ifVersion: ada.version) { $0.email = "gil@example.org" }
        try await expectEqual(agents(), [agent])
        let listed = try await AddressIndex.users(with: FoldedAddress("gil@example.org"), database.snapshot())
        expectEqual(listed, [ada.record.id, agent])
    }

    @Test func aUserWhoChangesAfterTheScanGetsNoStaleEntry() async throws {
        let id = try await signUp("gil", as: .agent)
        jobs.model.level = .realMoney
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
