import KVStore
import TestAssertions
import Testing

@testable import Domain
@testable import DomainAccounts
@testable import DomainCore

@Suite struct EarlierRecoveryTests {
    @Test func aRecoveryThatAnEarlierReleaseHasStoredEndsOnlyAPIKeys() async throws {
        let domain = TestDomain()
        let user = try await domain.user("ada").record.id
        let now = domain.services.now
        for endsEveryGrant in [false, true] {
            _ = try await domain.services.database.transact { txn in
                var credentials = try await Accounts.credentials(user, txn)
                credentials.recovery = DomainAccounts.Recovery(time: now, endsEveryGrant: endsEveryGrant)
                txn.put(credentials, at: .credentials(user))
            }
            let snapshot = try await domain.services.database.snapshot()
            for kind in PersonalGrant.allCases {
                for (grantedAt, isOlder) in [(nil, true), (now, true), (now.advanced(by: .seconds(1)), false)]
                    as [(Instant?, Bool)]
                {
                    let hasEnded = try await snapshot.hasEnded(kind, of: user, grantedAt: grantedAt)
                    expectEqual(hasEnded, isOlder && (endsEveryGrant || kind == .apiKey), "\(kind)")
                }
            }
        }
    }
}
