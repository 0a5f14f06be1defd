import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

@Suite struct MailFateTests {
    @Test(arguments: QuotaFixture.Addressee.allCases)
    func aLateBounceIsReportedOnceAndBlocksTheAddressUntilItIsCleared(to: QuotaFixture.Addressee) async throws {
        let world = try await QuotaFixture(mailsPerDay: 10)
        let bounces = world.notifications.bounces
        try await world.send(1, to: to)
        let report = BounceTests.report(try require(await world.mails().first))
        for _ in 0..<2 { expect(try await bounces.take(Array(report.utf8))) }
        try await expectEqual(world.status(1)?.fate, .bounced)
        try await expectEqual(world.failures(), 1)
        try await expectEqual(world.send(2, to: to), .blocked)
        try await expectEqual(world.failures(), 2)
        expect(try await bounces.isBlocked(to.email.uppercased(), in: world.database.snapshot()))
        try await bounces.clear(to.email)
        try await expectEqual(world.send(3, to: to), .sent)
        try await world.verify()
    }

    @Test(arguments: QuotaFixture.Addressee.allCases)
    func aRefusalDecidesTheFate(to: QuotaFixture.Addressee) async throws {
        let world = try await QuotaFixture(mailsPerDay: 10)
        await world.jobs.outside.answer([
            .refusedForGood(reason: "552"), .refusedForNow(reason: "451"),
            .refusedForGood(reason: "550", isRecipient: true),
        ])
        try await expectEqual(world.send(1, to: to), .failed)
        try await expectEqual(world.send(2, to: to), .queued)
        try await world.runJobs(after: .seconds(60))
        try await expectEqual(world.status(2)?.fate, .bounced)
        try await expectEqual(world.failures(), 2)
    }

    @Test(arguments: QuotaFixture.Addressee.allCases, ["5.2.2", "4.4.7"])
    func anotherFailureIsShownAndBlocksNothing(to: QuotaFixture.Addressee, status: String) async throws {
        let world = try await QuotaFixture()
        try await world.send(1, to: to)
        let report = BounceTests.report(
            try require(await world.mails().first),
            status: status,
            diagnostic: "smtp; full"
        )
        expect(try await !world.notifications.bounces.take(Array(report.utf8)))
        try await expectEqual(world.status(1)?.fate, .bounced)
        try await expectEqual(world.send(2, to: to), .sent)
    }

    @Test func optingOutOfASenderKeepsOwnReceipts() async throws {
        let world = try await QuotaFixture()
        try await world.send(1, to: .user)
        let mail = try require(await world.mails().first)
        let link = try require(mail.firstMatch(of: #/List-Unsubscribe: <\S+/(\w+)>/#))
        try await world.notifications.inbox.unsubscribe(String(link.1))
        try await expectEqual(world.send(2, to: .user), .optedOut)
        try await expectEqual(world.send(3, to: .user, .cardPayment), .sent)
    }

    @Test func aUsersFileKeepsItsNameAndCannotInjectAHeader() {
        let file = MailAttachment(name: "Grüße\r\n\".pdf", mediaType: "a/b\r\nBcc: eve@example.org", bytes: [])
        expectEqual(file.nameParameter("filename"), "filename*=utf-8''Gr%C3%BC%C3%9Fe%22.pdf")
        expectEqual(file.mediaType, "application/octet-stream")
    }

    @Test func aFileThatDoesNotFitIsNamed() throws {
        var content = MailContent()
        content.attachments = [("film.mp4", MailAttachment.bytesLimit + 1), ("note.txt", 1)].map {
            MailAttachment(name: $0, mediaType: "a/b", bytes: Array(repeating: 0, count: $1))
        }
        content.omitLargeFiles(in: .english)
        expectEqual(content.attachments.map(\.name), ["note.txt"])
        try requireComparison(content.paragraphs.count, ==, 1)
        expectContains(content.paragraphs[0], "film.mp4")
    }
}
