import Domain
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainNotifications

@Suite struct BounceTests {
    /// Ada's welcome mail, which the mail server has accepted.
    private struct WelcomeFixture {
        let jobs = TestDomain()
        let user: Stored<User>
        let mail: String

        init() async throws {
            user = try await jobs.user("ada")
            try await jobs.runJobs()
            mail = try require(await jobs.outside.messages.first)
        }

        var isBounced: Bool {
            get async throws { try await jobs.notifications.inbox.preferences(of: user.record.id).isBounced }
        }

        func take(_ report: String) async throws -> Bool {
            try await jobs.notifications.bounces.take(Array(report.utf8))
        }

        var delivery: Delivery {
            get async throws {
                try require(try await jobs.notifications.deliveries.list(.init(), PageRequest()).items.last)
            }
        }
    }

    /// Builds a delivery status notification.
    static func report(
        _ returned: String,
        action: String = "failed",
        status: String = "5.1.1",
        diagnostic: String = "smtp; 550 no such\n mailbox",
        type: String = "message/rfc822"
    ) -> String {
        """
        From: MAILER-DAEMON@mx.example.org
        To: gala@localhost
        Subject: Undelivered Mail Returned to Sender
        Content-Type: multipart/report; report-type=delivery-status;
         boundary="b/1"

        This is a MIME-encapsulated message.

        --b/1
        Content-Type: text/plain

        I'm sorry.

        --b/1
        Content-Description: Delivery report
        Content-Type: message/delivery-status

        Reporting-MTA: dns; mx.example.org
        Arrival-Date: Sun, 01 Mar 2026 12:00:00 +0000

        Final-Recipient: rfc822; ada@example.org
        Action: \(action)
        Status: \(status)
        Diagnostic-Code: \(diagnostic)

        --b/1
        Content-Type: \(type)


        """.replacing("\n", with: "\r\n") + returned + "\r\n--b/1--\r\n"
    }

    @Test func aBounceSuppressesMailUntilTheAddressChanges() async throws {
        let welcomed = try await WelcomeFixture()
        let report = Self.report(welcomed.mail)
        expect(try await welcomed.take(report))
        expect(try await welcomed.isBounced)
        let delivery = try await welcomed.delivery
        expectEqual(delivery.status, .failed)
        expectEqual(delivery.tries.map(\.error), [nil, "5.1.1 smtp; 550 no such mailbox"])
        expect(try await welcomed.take(report))
        try await expectEqual(welcomed.delivery, delivery)
        _ = try await welcomed.jobs.notifications.deliveries.redeliver(delivery.id)
        try await welcomed.jobs.runJobs()
        await expectEqual(welcomed.jobs.outside.mails.count, 1)

        let user = welcomed.user
        _ = try await welcomed.jobs.accounts.update(user.record.id, ifVersion: user.version) {
            $0.email = "ada@example.com"
        }
        expect(try await !welcomed.isBounced)
        // The report is about the previous address.
        expect(try await welcomed.take(report))
        expect(try await !welcomed.isBounced)
    }

    static func complaint(_ returned: String, type: String = "abuse") -> String {
        report(returned).replacing("delivery-status", with: "feedback-report")
            .replacing("Reporting-MTA: dns; mx.example.org", with: "Feedback-Type: \(type)")
    }

    @Test func aComplaintStopsOptionalMailToAUser() async throws {
        let welcomed = try await WelcomeFixture()
        func mailedTopics() async throws -> [Topic] {
            let chosen = try await welcomed.jobs.notifications.inbox.preferences(of: welcomed.user.record.id).chosen
            return Topic.allCases.filter { chosen.channels(of: $0).contains(.email) }
        }
        expect(try await !welcomed.take(Self.complaint(welcomed.mail, type: "auth-failure")))
        expect(try await !welcomed.take(Self.complaint("Gala-Proof: forged\r\n")))
        try await expectEqual(mailedTopics(), Topic.allCases)
        expect(try await welcomed.take(Self.complaint(welcomed.mail)))
        try await expectEqual(mailedTopics(), [.account, .receipts])
        expect(try await !welcomed.isBounced)
    }

    @Test func aComplaintMarksTheMailbox() async throws {
        let welcomed = try await WelcomeFixture()
        expect(try await welcomed.take(Self.complaint(welcomed.mail)))
        let tokens = MailTokens(welcomed.jobs.settings, secrets: SeededSecrets())
        let mailbox = tokens.fingerprint(of: welcomed.user.record.address.mailbox)
        let status = try await welcomed.jobs.services.database.snapshot().get(MailboxStatus.key(mailbox).bytes)
        expect(status != nil)
    }

    @Test func aComplaintStopsOptionalMailToAGuest() throws {
        let world = MailingFixture()
        let recipients = try world.run {
            try await world.queue(MailingFixture.Templates.invitation, 0..<1)
            try await world.waitUntilAccepted(1)
            let mail = String(decoding: await world.server.accepted[0].mail.message, as: UTF8.self)
            expect(try await world.nodes[0].notifications.bounces.take(Array(Self.complaint(mail).utf8)))
            try await world.queue(MailingFixture.Templates.invitation, 0..<2)
            try await world.time.sleep(.seconds(10))
            return await world.server.accepted.map(\.mail.recipient)
        }
        expectEqual(recipients, ["invitation-0@example.org", "invitation-1@example.org"])
    }

    @Test(arguments: ["5.5.0", "5.0.0"]) func anUnavailableMailboxIsUnknownOnlyWithOutlooksStatus(
        status: String
    ) async throws {
        let welcomed = try await WelcomeFixture()
        let diagnostic = "smtp; 550 Requested action not taken: mailbox unavailable"
        _ = try await welcomed.take(Self.report(welcomed.mail, status: status, diagnostic: diagnostic))
        try await expectEqual(welcomed.isBounced, status == "5.5.0")
    }

    @Test func aReportWithOnlyHeadersIsAccepted() async throws {
        let welcomed = try await WelcomeFixture()
        let end = try require(welcomed.mail.firstRange(of: "\r\n\r\n"))
        let head = String(welcomed.mail[..<end.lowerBound])
        expect(try await welcomed.take(Self.report(head, type: "text/rfc822-headers")))
        expect(try await welcomed.isBounced)
    }

    @Test func theReturnedMailMayBeginWithAMalformedLine() async throws {
        let welcomed = try await WelcomeFixture()
        let returned = ">From gala@localhost Sun Mar  1 12:00:00 2026\r\n" + welcomed.mail
        expect(try await welcomed.take(Self.report(returned)))
        expect(try await welcomed.isBounced)
    }

    /// Mail that is piped to a program has bare line feeds. The proof directly precedes a boundary.
    @Test func linesMayEndWithoutCarriageReturns() async throws {
        let welcomed = try await WelcomeFixture()
        let proof = try require(MailPart(Array(welcomed.mail.utf8)).value(Bounces.proofField))
        let report = Self.report("Gala-Proof: \(proof)", type: "text/rfc822-headers")
        expect(try await welcomed.take(report.replacing("\r\n", with: "\n")))
    }

    /// Returns the proof that feature level 8 put into an email to Ada.
    private static func earlierProof(of delivery: DeliveryID, key: [UInt8]) -> String {
        let payload = LinkTokens.bytes(delivery.rawValue)
        let mac = SeededSecrets().digest(Array("proof".utf8) + payload + Array("ada@example.org".utf8), key: key)
        return Base64.encodeForAddresses(payload + mac.prefix(16))
    }

    @Test func aLateBounceOfAnEarlierReleasesMailIsAccepted() async throws {
        let welcomed = try await WelcomeFixture()
        let proof = Self.earlierProof(of: try await welcomed.delivery.id, key: TestDomain.linkKey)
        expect(try await welcomed.take(Self.report("Gala-Proof: \(proof)", type: "text/rfc822-headers")))
        expect(try await welcomed.isBounced)
    }

    /// The bounce address accepts mail from any sender.
    @Test func aBounceRequiresTheProofFromTheOriginalMail() async throws {
        let welcomed = try await WelcomeFixture()
        let other = try await welcomed.jobs.user("eve")
        try await welcomed.jobs.runJobs()
        let foreign = try require(await welcomed.jobs.outside.messages.last)
        let delivery = try await welcomed.delivery.id
        let forged = "Message-ID: <\(delivery)@localhost>\r\nGala-Proof: "
        for returned in [
            forged, forged + "x", forged + Self.earlierProof(of: delivery, key: [9]), "", "Gala-Proof",
        ] {
            expect(try await !welcomed.take(Self.report(returned)), "\(returned)")
        }
        expect(try await welcomed.take(Self.report(foreign)))
        expect(try await !welcomed.isBounced)
        expect(try await welcomed.jobs.notifications.inbox.preferences(of: other.record.id).isBounced)
    }

    @Test(arguments: [
        ("delayed", "4.4.1"), ("delivered", "2.0.0"), ("failed", "4.2.2"), ("failed", "5.7.1"), ("failed", "5.3.4"),
        ("failed", "5.2.3"), ("failed", "5.1.8"), ("failed", "5.1"), ("failed", "no"), ("", ""),
    ])
    func temporaryAndUnrelatedFailuresAreIgnored(action: String, status: String) async throws {
        let welcomed = try await WelcomeFixture()
        let report = Self.report(welcomed.mail, action: action, status: status, diagnostic: "smtp; 550 rejected")
        expect(try await !welcomed.take(report))
        expect(try await !welcomed.isBounced)
        try await expectEqual(welcomed.delivery.status, .delivered)
    }

    private static let otherFailures: [(String, String)] = [
        ("5.0.0", "smtp; 550 This message was classified as SPAM and may not be delivered"),
        ("5.0.0", "smtp; 550 relay not permitted"),
        ("5.0.0", "smtp; 550-Verification failed for <gala@localhost>\n 550-Unknown user\n 550 Sender verify failed"),
        ("5.0.0", "smtp; 550 Mailbox is full / Blocks limit exceeded / Inode limit exceeded"),
        ("5.2.2", "smtp; 552-5.2.2 The email account that you tried to reach is over quota."),
        ("5.2.2", "smtp;554 5.2.2 mailbox full; STOREDRV.Deliver.Exception:QuotaExceededException"),
        ("5.2.1", "smtp; 550-5.2.1 The user you are trying to contact is receiving mail at a\n 550-5.2.1 rate that"),
        ("5.4.4", "X-Postfix; Host or domain name not found. Name service error for name=example.org type=A"),
        ("5.4.14", "smtp;554 5.4.14 Hop count exceeded - possible mail loop"),
        ("4.1.1", "smtp; 450 4.1.1 <ada@example.org>: Recipient address rejected: User unknown"),
    ]

    @Test(arguments: otherFailures)
    func spamFullMailboxesAndRoutingDoNotMarkTheAddress(status: String, diagnostic: String) async throws {
        let welcomed = try await WelcomeFixture()
        expect(try await !welcomed.take(Self.report(welcomed.mail, status: status, diagnostic: diagnostic)))
        expect(try await !welcomed.isBounced)
    }

    private static let unknownMailboxes: [(String, String)] = [
        ("5.1.1", "X-Postfix; unknown user: \"ada\""), ("5.1.10 (unknown)", "smtp; 550 rejected"),
        ("5.1.10", "smtp;550 5.1.10 RESOLVER.ADR.RecipientNotFound; Recipient not found by SMTP address lookup"),
        ("5.2.1", "smtp; 550-5.2.1 The email account that you tried to reach is disabled."),
        ("5.0.0", "smtp; 550-5.1.1 The email account that you tried to reach does\n 550-5.1.1 not exist."),
        ("5.0.0", "smtp; 550 No Such User Here"),
    ]

    @Test(arguments: unknownMailboxes)
    func anUnknownMailboxIsNamedByStatusOrText(status: String, diagnostic: String) async throws {
        let welcomed = try await WelcomeFixture()
        let report = Self.report(welcomed.mail, action: " Failed", status: status, diagnostic: diagnostic)
        expect(try await welcomed.take(report))
        expect(try await welcomed.isBounced)
    }

    @Test func ordinaryAndMalformedMailsAreNotReports() async throws {
        let welcomed = try await WelcomeFixture()
        expectNil(DeliveryReport(Array(welcomed.mail.utf8)))
        expectNil(DeliveryReport([]))
        let report = Array(Self.report(welcomed.mail).utf8)
        expect(DeliveryReport(report) != nil)
        // Truncated reports, which lose each boundary in turn.
        for length in stride(from: 0, to: report.count, by: 7) { _ = DeliveryReport(Array(report[..<length])) }
        let nested = (0..<300).reduce("x") { inner, _ in
            "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\(inner)\r\n--b--\r\n"
        }
        expectNil(DeliveryReport(Array(nested.utf8)))
    }
}
