import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

/// Lanes, pacing and the circuit breaker. All durations are virtual.
@Suite struct MailThrottlingTests {
    private let invitation = MailingFixture.Templates.invitation

    @Test(arguments: [1, 3]) func receiptsOvertakeAMailingThatLeavesAtNearlyTheServersRate(nodes: Int) throws {
        let world = MailingFixture(nodes: nodes)
        let (delays, accepted, attempts) = try world.run {
            try await world.queue(invitation, 0..<20, domain: "example.ogr")
            try await world.queue(invitation, 0..<1_000)
            var delays: [Duration] = []
            for number in 0..<10 {
                try await world.waitUntilAccepted(100 * number + 1)
                delays.append(try await world.sendReceipt(number))
            }
            try await world.waitUntilAccepted(1_010)
            return await (delays, world.server.accepted, world.server.attempts)
        }
        expectAll(delays, "\(delays)") { $0 < .seconds(5) }
        expectEqual(accepted.count, 1_010)
        expectEqual(Set(accepted.map(\.mail.recipient)).count, 1_010)
        let rate = 1_010 / (try require(accepted.last).at / .seconds(1))
        expectComparison(rate, >, 0.8 * Double(MailingFixture.Server.perSecond))
        expectComparison(attempts, <, 1_500, "the rate comes from pacing, and not from constant retries")
    }

    @Test func aRunIsReproducible() throws {
        func trace() throws -> [String] {
            let world = MailingFixture(nodes: 3)
            return try world.run {
                try await world.queue(invitation, 0..<60)
                try await world.waitUntilAccepted(60)
                return await world.server.accepted.map { "\($0.mail.recipient) \($0.at)" }
            }
        }
        try expectEqual(trace(), trace())
    }

    @Test func theRateSettingAvoidsThrottlingAndDelaysNoReceipt() throws {
        let world = MailingFixture(perMinute: 30)
        try world.run {
            try await world.queue(invitation, 0..<100)
            try await world.waitUntilAccepted(5)
            try await expectComparison(world.sendReceipt(0), <, .milliseconds(500))
            try await world.waitUntilAccepted(31)
            expect((Duration.seconds(59)...Duration.seconds(62)).contains(world.time.elapsed), "\(world.time.elapsed)")
            await expectEqual(world.server.attempts, 31)
        }
    }

    @Test func mistypedAddressesHoldUpNobody() throws {
        let world = MailingFixture()
        try world.run {
            try await world.queue(invitation, 0..<20, domain: "example.ogr")
            try await world.time.sleep(.seconds(2))
            try await world.queue(invitation, 0..<6)
            try await world.time.sleep(.seconds(1))
            await expectEqual(world.server.accepted.count, 6)
        }
    }

    @Test(arguments: [
        ("no connection to the mail server: timeout", 5), ("550 5.4.5 Daily user sending limit exceeded", 5),
        (MailDeferral.recipientPrefix + "450 4.2.2 over quota", 10),
    ])
    func onlyAnOutageOrARefusedAccountOpensTheBreaker(reason: String, attempts: Int) throws {
        let world = MailingFixture()
        try world.run {
            await world.server.refuseAll(reason)
            for numbers in [0..<5, 5..<10] {
                try await world.queue(invitation, numbers)
                try await world.time.sleep(.seconds(1))
            }
            await expectEqual(world.server.attempts, attempts)
            await world.server.refuseAll(nil)
            try await world.waitUntilAccepted(10)
        }
    }

    @Test func aRefusedAccountIsAnIncidentUntilAMailIsAccepted() throws {
        let world = MailingFixture()
        try world.run {
            await world.server.refuseAll("554 5.7.1 <ada@example.org>: Relay access denied")
            try await world.queue(invitation, 0..<5)
            try await world.time.sleep(.seconds(1))
            await expectEqual(Incidents(world.services).open().map(\.detail), ["The last response was 554 5.7.1."])
            await world.server.refuseAll(nil)
            try await world.waitUntilAccepted(5)
            expect(await Incidents(world.services).open().isEmpty)
        }
    }

    @Test func bulkMailToAnAddressTakesTheBulkLane() async throws {
        let world = MailingFixture()
        try await world.queue(invitation, 0..<1)
        let jobs = try await world.services.database.snapshot().entries(under: JobKeys.jobs(at: Home(0)), PageRequest())
        try expectEqual(jobs.items.map { try JobPosition($0.key).place.kind }, [BulkMailLane.kind.rawValue])
    }

    @Test func aSignInLinkGoesBeforeABacklogOfReceipts() {
        var rate = SendingRate()
        let now = Instant(milliseconds: 1_000_000)
        let order: [MailPriority] = [.transactional, .transactional, .bulk, .account]
        let admitted = order.map { rate.admit(100, $0, maxPerMinute: 240, at: now) }
        expectEqual(admitted, [5, 0, 0, 3])
    }

    @Test func aWarningAboutNewAccessDoesNotWaitBehindAMailing() {
        for notice in [Notices.managerAdded, Notices.ownerAdded, Notices.webhookAdded] {
            expectEqual(notice.mailPriority, .transactional, "\(notice.name)")
        }
    }

    @Test func throttlingIsForgotten() {
        var rate = SendingRate()
        let now = Instant(milliseconds: 1_000_000)
        rate.recordThrottled(at: now)
        let admitted = [0, 60, 121].map { rate.admit(100, .bulk, maxPerMinute: 0, at: now.advanced(by: .seconds($0))) }
        expectEqual(admitted, [0, 1, 100])
    }
}
