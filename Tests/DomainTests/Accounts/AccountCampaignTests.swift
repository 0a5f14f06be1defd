import Domain
import KVStore
import ModelStore
import Raft
import TestAssertions
import Testing

/// One user's client. It retries after every unknown outcome and every rejection.
private struct Client {
    let fixture: TestDomain
    let name: String
    var generator: SeededGenerator

    private var accounts: Accounts { fixture.accounts }

    /// Signs up, then refreshes its session between random account changes.
    ///
    /// - Returns: The number of refreshes.
    mutating func run(steps: Int) async throws -> Int {
        let user = try await again { try await signUp() }.record.id
        var grant = try await again { try await fixture.session(name) }
        var prolonged = 0
        for step in 0..<steps {
            switch generator.next() % 7 {
            case 0:
                // The version shows whether an earlier attempt took effect.
                let seen = try await again { try await accounts.user(user) }
                let changed = try? await accounts.update(user, ifVersion: seen.version) { $0.location = "step \(step)" }
                if let changed { expectComparison(changed.version, >, seen.version) }
            case 1:
                let other = try await again { try await fixture.session(name) }
                _ = try await again { try await accounts.endSession(other.session, of: user) }
            case 2:
                let token = grant.refreshToken
                let epoch = grant.epoch
                let admin = Actor(user: UserID(1), roles: .admin)
                _ = try await again { try await accounts.endSessions(of: user, admin) }
                await expectThrows(DomainError.self) { try await again { try await accounts.refresh(token) } }
                grant = try await again { try await fixture.session(name) }
                expectComparison(grant.epoch, >, epoch)
            default:
                let token = grant.refreshToken
                let epoch = grant.epoch
                grant = try await again { try await accounts.refresh(token) }
                expectComparison(grant.refreshToken, !=, token)
                expectComparison(grant.epoch, >=, epoch)
                prolonged += 1
            }
        }
        return prolonged
    }

    /// After repeated unknown outcomes, the name may already belong to this client.
    private func signUp() async throws -> Stored<User> {
        do { return try await fixture.user(name) } catch is DomainError {
            return try require(try await fixture.find(name))
        }
    }

    private func again<Value>(_ body: () async throws -> Value) async throws -> Value {
        for _ in 0..<100 {
            do { return try await body() } catch is TransactionError { continue }
        }
        return try await body()
    }
}

/// A client that retries keeps its session despite lost responses, and the store stays consistent.
@Test(arguments: 1...4 as ClosedRange<UInt64>)
func retryingClientsKeepTheirSessions(_ seed: UInt64) async throws {
    let fixture = TestDomain(ModelBackend(seed: seed, failures: .each(perMille: 40)))
    let prolonged = try await withThrowingTaskGroup(of: Int.self) { group in
        for number in 0..<6 as Range<UInt64> {
            group.addTask {
                let generator = SeededGenerator(seed: seed &* 1_000 + number)
                var client = Client(fixture: fixture, name: "user\(number)", generator: generator)
                return try await client.run(steps: 30)
            }
        }
        return try await group.reduce(0, +)
    }
    expectComparison(prolonged, >, 80)
    fixture.model.failures = .none
    fixture.model.settle()
    let admin = Actor(user: UserID(1), roles: .admin)
    let users = try await fixture.accounts.users(PageRequest(), admin).items
    expectEqual(Set(users.map(\.record.username.description)), Set((0..<6).map { "user\($0)" }))
    expectEqual(users.count, 6)
    for user in users {
        let named = try await fixture.find(user.record.username.description)
        expectEqual(named?.record, user.record)
        try await expectEqual(fixture.accounts.loginCandidate(user.record.id).user, user.record.id)
    }
}
