import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainNotifications

@Suite struct MailAfterRestoreTests {
    private func mails(_ platform: PaymentFixture, containing text: String) -> [String] {
        platform.outside.mails.filter { String(decoding: $0.message, as: UTF8.self).contains(text) }.map(\.recipient)
    }

    @Test func adminsAreMailedEachErasureSoThatTheyCanRepeatIt() async throws {
        let platform = try await PaymentFixture.make()
        let name = try require(Username("root"))
        let profile = Profile(name: "Root", email: "root@example.org")
        let admin = User(
            id: UserID(1),
            username: name,
            profile: profile,
            roles: .admin,
            createdAt: platform.services.now
        )
        _ = try await platform.services.database.transact { txn in
            try await txn.insert(admin)
            txn.updateAgentIndex(admin)
            try txn.insert(Credentials(passwordHash: "hash"), at: .credentials(TestDomain.donor))
        }
        _ = try await platform.node.registry[PersonalData.self].beginErasure(of: TestDomain.donor, by: admin.id)
        for _ in 0..<2 { try await platform.runJobs(after: .seconds(10)) }
        expectEqual(mails(platform, containing: "The data of user 7 were erased"), ["root@example.org"])
    }

    @Test func aNodeWithoutAMailServerKeepsReceiptsForOneThatHasIt() async throws {
        let platform = try await PaymentFixture.make()
        try await platform.node.registry[MailSetup.self].synchronize()
        let gateway = try require(platform.payments.gateway)
        let joined = PaymentNode(platform.model, platform.services.ids, gateway: gateway) { _ in }
        let setup = joined.registry[MailSetup.self]
        try await setup.synchronize()
        try await platform.give(platform.gift(700, to: platform.event()))
        try await joined.workers.drain()
        expectEmpty(platform.outside.mails)
        try await platform.runJobs(after: .seconds(600))
        expectEqual(platform.outside.mails.map(\.recipient), ["7@example.org"])
        platform.model.advance(by: .seconds(3 * 3_600))
        try await setup.synchronize()
        expect(!setup.othersHaveMail)
    }

    @Test(arguments: [false, true]) func aMissingLinkKeyIsAnIncident(keepsOldKey: Bool) async throws {
        let old = try await PaymentFixture.make()
        try await old.node.registry[MailSetup.self].synchronize()
        let new = try await old.restore(old.backUp())
        let keys: [[UInt8]] = [Array(repeating: 8, count: 32)] + (keepsOldKey ? [Array(repeating: 7, count: 32)] : [])
        let settings = NotificationSettings(hasMail: true, linkKeys: keys)
        try await MailSetup(new.services, settings, secrets: new.outside).synchronize()
        await expectEqual(new.payments.incidents.open().map(\.name), keepsOldKey ? [] : ["link-keys"])
    }
}
