import Domain
import KVStore
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport
@testable import DomainDonations

@Suite struct LongGiftHistoryTests {
    @Test func theListOfStatementsCoversMoreThanTenThousandGifts() async throws {
        try await CharityScene.run { scene in
            let donor = try await scene.client.user("berta")
            try await scene.give(100, as: donor)
            let id = try require(UserID(donor.id))
            let database = scene.server.platform.services.database
            let gift = try require(try await database.snapshot().donations(of: id, PageRequest()).items.first).record
                .encoded
            // Copies stand in for real gifts, and are removed before the store is verified.
            let batches = (0..<10).map { batch in
                (0..<1_000).map { DonationKeys.history(of: id).appending(UInt64(1_000 * batch + $0)) }
            }
            for keys in batches { _ = try await database.transact { for key in keys { $0.put(gift, at: key.bytes) } } }
            try await expectEqual(database.snapshot().statements(of: id).map(\.lines.count), [10_001])
            for keys in batches { _ = try await database.transact { for key in keys { $0.delete(key) } } }
        }
    }
}
