import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

@Suite struct MailAdmissionTests {
    private static let day = Duration.seconds(86_401)

    @Test(arguments: QuotaFixture.Addressee.allCases)
    func mailBeyondTheQuotaIsVisiblyDelayedAndSentOnce(to: QuotaFixture.Addressee) async throws {
        let world = try await QuotaFixture()
        for number in 1...2 as ClosedRange<UInt64> { try await expectEqual(world.send(number, to: to), .sent) }
        try await expectEqual(world.send(3, to: to), .delayed)
        let usage = try await world.usage()
        expectEqual(usage.usedMails, 2)
        expectEqual(usage.delayedMails, 1)
        expect(usage.renewsAt != nil)
        try await expectEqual(world.status(3)?.delayedUntil, usage.renewsAt)
        try await world.runJobs(after: .seconds(3_600))
        await expectEqual(world.mails().count, 2)
        try await world.verify()
        for _ in 0..<2 { try await world.runJobs(after: Self.day) }
        try await expectEqual(world.status(3)?.fate, .sent)
        await expectEqual(world.mails().count, 3)
        try await expectEqual(world.usage().delayedMails, 0)
    }

    @Test func confirmingTheAddressReleasesDelayedMail() async throws {
        let world = try await QuotaFixture(mailsPerDay: 0)
        try await expectEqual(world.send(1, to: .address), .delayed)
        try await world.jobs.accounts.confirm(FoldedAddress("sam@example.org"), of: world.sam)
        try await world.runJobs(after: .seconds(301))
        try await expectEqual(world.status(1)?.fate, .sent)
    }

    @Test(arguments: QuotaFixture.Addressee.allCases)
    func mailThatWaitedAWeekFailsAndIsReported(to: QuotaFixture.Addressee) async throws {
        let world = try await QuotaFixture(mailsPerDay: 0)
        try await world.send(1, to: to)
        try await world.runJobs(after: Self.day * 7)
        try await expectEqual(world.status(1)?.fate, .failed)
        try await expectEqual(world.failures(), 1)
        try await expectEqual(world.usage().delayedMails, 0)
        try await world.verify()
    }

    @Test func onlyCancellationsOfSentMailPassAFullMailbox() async throws {
        let world = try await QuotaFixture(mailsPerDay: 100)
        for number in 1...12 as ClosedRange<UInt64> {
            try await expectEqual(world.send(number, to: .address), number <= 10 ? .sent : .delayed)
        }
        let cancellation = MailCause.cancellation(by: world.sam)
        try await expectEqual(world.send(12, to: .address, cancellation), .delayed)
        for fate in [MailFate.sent, .sent, .sent, .delayed] {
            try await expectEqual(world.send(1, to: .address, cancellation), fate)
        }
    }

    @Test func theCommitThatProducesAMailLeavesTheQuotaAlone() async throws {
        let world = try await QuotaFixture()
        try await world.queue(1, to: .user)
        try await expectEqual(world.usage().usedMails, 0)
        try await expectEqual(world.status(1)?.fate, .queued)
        try await world.runJobs()
        try await expectEqual(world.usage().usedMails, 1)
    }

    @Test(arguments: [MailCause.cardPayment, .walletPayment, .recipient])
    func aReceiptNeedsNoAdmission(cause: MailCause) async throws {
        let world = try await QuotaFixture(mailsPerDay: 0)
        try await world.queue(1, to: .user, cause)
        let others = JobHandlers(world.notifications.handlers.filter { $0.kind != MailAdmission.kind })
        try await JobWorkers(world.jobs.services, others, .init(sleep: { _ in })).drain()
        await expectEqual(world.mails().count, 1)
    }
}
