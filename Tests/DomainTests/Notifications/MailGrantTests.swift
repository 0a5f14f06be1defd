import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainNotifications

@Suite struct MailGrantTests {
    private let model = ModelBackend()
    private var database: Database { Database(model) }

    @Test func oneNodeAtATimeUsesTheRefreshToken() async throws {
        let first = try require(try await MailGrant.lease(7, for: 1, in: database))
        try await expectNil(MailGrant.lease(7, for: 2, in: database))
        try await first.release(7, storing: [1], in: database)
        try await expectEqual(MailGrant.lease(7, for: 2, in: database)?.sealedToken, [1])
    }

    @Test func aLateReleaseChangesNeitherTheLeaseNorANewerToken() async throws {
        let late = try require(try await MailGrant.lease(7, for: 1, in: database))
        model.advance(by: MailGrant.leaseTime + .seconds(1))
        let second = try require(try await MailGrant.lease(7, for: 2, in: database))
        try await second.release(7, storing: [2], in: database)
        _ = try await MailGrant.lease(7, for: 3, in: database)
        try await late.release(7, storing: [1], in: database)
        try await expectNil(MailGrant.lease(7, for: 4, in: database))
        try await expectEqual(MailGrant.lease(7, for: 3, in: database)?.sealedToken, [2])
    }

    @Test func goingLiveCarriesTheTokenButNoOtherSetting() async throws {
        try await MailGrant.lease(7, for: 1, in: database)?.release(7, storing: [1], in: database)
        let other = DomainKey(.settings, in: Bucket(0)).appending("mail")
        _ = try await database.transact { $0.put([1], at: other.bytes) }
        var carryOver = CarryOver(Capabilities.all)
        for row in try await database.snapshot().scan(DomainKey.everything, limit: 10).entries {
            try carryOver.read(row)
        }
        let keys = try carryOver.finish { ([], []) }.map(\.key)
        expectEqual(keys, [CarryOver.marker.bytes, MailGrant.keys.appending(UInt64(7)).bytes])
    }
}
