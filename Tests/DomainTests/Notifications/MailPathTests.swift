import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainNotifications

/// An account, a guest and a bare address get their email on the same terms.
@Suite struct MailPathTests {
    private static func deliveries(_ world: QuotaFixture) async throws -> [Delivery] {
        try await world.notifications.deliveries.list(.init(), PageRequest()).items.filter { $0.kind == "raffle" }
    }

    private static func unsubscribeToken(_ world: QuotaFixture) async throws -> String {
        let mail = try require(await world.mails().last)
        return String(try require(mail.firstMatch(of: #/List-Unsubscribe: <\S+/(\w+)>/#)).1)
    }

    @Test(arguments: QuotaFixture.Addressee.allCases)
    func aMailIsLoggedAndCountedWhileItWaits(to: QuotaFixture.Addressee) async throws {
        let world = try await QuotaFixture()
        await world.jobs.outside.answer([.refusedForNow(reason: "451 <\(to.email)> is busy")])
        try await world.send(1, to: to)
        try await expectEqual(Self.deliveries(world).map(\.status), [.waiting])
        let waiting = try await world.notifications.mailDiagnostics.waitingMail()
        expectEqual(waiting.items.map(\.reason), ["451 [hidden] is busy"])
        try await world.runJobs(after: .seconds(60))
        try await expectEqual(Self.deliveries(world).map(\.status), [.delivered])
        try await expectEqual(world.notifications.mailDiagnostics.waitingMail().items.count, 0)
        try await world.verify()
    }

    @Test(arguments: QuotaFixture.Addressee.allCases, [false, true])
    func aBounceMarkExpires(to: QuotaFixture.Addressee, isReportedLater: Bool) async throws {
        let world = try await QuotaFixture(mailsPerDay: 10)
        if !isReportedLater { await world.jobs.outside.answer([.refusedForGood(reason: "550", isRecipient: true)]) }
        try await world.send(1, to: to)
        if isReportedLater {
            let report = BounceTests.report(try require(await world.mails().last))
            expect(try await world.notifications.bounces.take(Array(report.utf8)))
        }
        try await world.runJobs(after: .days(29))
        try await expectEqual(world.send(2, to: to), .blocked)
        try await expectEqual(Self.deliveries(world).map(\.status), [.failed, .failed])
        try await world.runJobs(after: .days(2))
        try await expectEqual(world.send(3, to: to), .sent)
        try await world.verify()
    }

    @Test(arguments: QuotaFixture.Addressee.allCases, [0, 1])
    func anOptOutStopsOneSenderUntilItIsUndone(to: QuotaFixture.Addressee, template: Int) async throws {
        let world = try await QuotaFixture(mailsPerDay: 10)
        let other = try await world.jobs.user("olga").record.id
        func send(_ number: UInt64, from sender: UserID) async throws -> MailFate? {
            try await world.queue(number, to: to, .account(sender), notice: QuotaFixture.Raffles.templates[template])
            try await world.runJobs(after: .days(1))
            try await world.runJobs()
            return try await world.status(number)?.fate
        }
        try await expectEqual(send(1, from: world.sam), .sent)
        let token = try await Self.unsubscribeToken(world)
        try await world.notifications.inbox.unsubscribe(token)
        try await expectEqual(send(2, from: world.sam), .optedOut)
        try await expectEqual(send(3, from: other), .sent)
        try await world.notifications.inbox.resubscribe(token)
        try await expectEqual(send(4, from: world.sam), .sent)
    }

    @Test(arguments: ["", "+raffles"]) func subscribingAgainLiftsAComplaintOnlyForThatSender(tag: String) async throws {
        let world = try await QuotaFixture(mailsPerDay: 10)
        func send(_ number: UInt64, from sender: UserID) async throws -> MailFate? {
            try await world.queue(
                number,
                to: .address,
                .account(sender),
                notice: QuotaFixture.Raffles.templates[1],
                tag: tag
            )
            try await world.runJobs(after: .days(1))
            return try await world.status(number)?.fate
        }
        try await expectEqual(send(1, from: world.sam), .sent)
        let complaint = Array(BounceTests.complaint(try require(await world.mails().last)).utf8)
        expect(try await world.notifications.bounces.take(complaint))
        try await expectEqual(send(2, from: world.sam), .optedOut)
        try await world.notifications.inbox.resubscribe(Self.unsubscribeToken(world))
        try await expectEqual(send(3, from: world.sam), .sent)
        try await expectEqual(send(4, from: world.rita), .optedOut)
        expect(try await world.notifications.bounces.take(complaint))
        try await expectEqual(send(5, from: world.sam), .optedOut)
    }

    @Test func aSentMailIsFoundByItsAddressButDoesNotKeepIt() async throws {
        let world = try await QuotaFixture()
        try await world.send(1, to: .address)
        let log = world.notifications.deliveries
        let found = try await log.list(toAddress: "GUS@example.org", PageRequest()).items
        try requireComparison(found.count, ==, 1)
        expect(!String(decoding: found[0].encoded, as: UTF8.self).contains("gus@"))
        expect(!found[0].canBeRedelivered)
        try await expectEqual(log.list(toAddress: "gia@example.org", PageRequest()).items.count, 0)
        try await world.runJobs(after: Deliveries.kept + .days(1))
        var step = try await DeliveryGarbageCollector(world.database).step()
        while let next = step.next { step = try await DeliveryGarbageCollector(world.database).step(from: next) }
        try await expectEqual(log.list(toAddress: "gus@example.org", PageRequest()).items.count, 0)
        try await world.verify()
    }

    // MARK: The upgrade from feature level 8

    /// A node of level 8 cannot read a delivery to an address.
    @Test(arguments: [false, true]) func mailThatIsQueuedAtLevel8HasNoDeliveryAndIsSent(isFinalized: Bool) async throws
    {
        let world = try await QuotaFixture()
        world.model.level = 8
        try await world.queue(1, to: .address)
        try await world.queue(2, to: .address, .recipient)
        if isFinalized { world.model.level = 9 }
        try await world.runJobs()
        await expectEqual(world.mails().count, 2)
        try await expectEqual(Self.deliveries(world).count, 0)
        try await world.verify()
    }

    @Test(arguments: [QuotaFixture.Addressee.user, .guest])
    func aUsersMarkOfLevel8HoldsAndThenExpires(to: QuotaFixture.Addressee) async throws {
        let world = try await QuotaFixture(mailsPerDay: 10)
        let user = to == .user ? world.rita : world.gia
        _ = try await world.database.transact { txn in
            var preferences = NoticePreferences()
            preferences.bouncedAddress = to.email
            txn.put(preferences, at: NotificationKeys.preferences(of: user))
        }
        world.model.level = 8
        try await expectEqual(world.send(1, to: to), .blocked)
        try await expectEqual(world.database.snapshot().noticePreferences(of: user)?.bouncedAddress, to.email)
        world.model.level = 9
        try await world.runJobs(after: .days(20))
        try await expectEqual(world.send(2, to: to), .blocked)
        _ = try await world.database.transact { try await $0.setLanguage(.german, of: user) }
        expect(try await world.notifications.inbox.preferences(of: user).isBounced)
        try await world.runJobs(after: .days(11))
        try await expectEqual(world.send(3, to: to), .sent)
    }
}
