import Domain
import KVStore
import TestAssertions
import Testing

@testable import DomainAccounts

@Suite struct AllowanceTests {
    @Test func countsAmountsForADayFromTheFirstUse() async throws {
        let key = Allowance.keys(of: UserID(1))
        let allowance = Allowance(key: key, limit: 10)
        let start = Instant(milliseconds: 5)
        let end = Instant(milliseconds: 86_400_005)
        _ = try await TestDomain().services.database.transact { txn async throws in
            expect(try await allowance.take(7, at: start, txn))
            expect(try await !allowance.take(4, at: start, txn))
            let remaining = try await allowance.remaining(at: start, txn)
            expectComparison(remaining, ==, (3, end))
            expect(try await allowance.take(3, at: Instant(milliseconds: 86_400_004), txn))
            try await expectEqual(txn.bytes(key.bytes), [1, 2, 5, 4, 10])
            expect(try await Allowance(key: key, limit: 5).isUsedUp(at: start, txn))
            expect(try await allowance.take(10, at: end, txn))
        }
    }
}
