import Domain
import TestAssertions
import Testing

@testable import Outbound

/// Classification of the rejections that common mail servers send.
@Suite(.timeLimit(.minutes(2))) struct MailRejectionTests {
    /// The command that a server rejects, as the number of steps before its reply.
    enum Stage: Int, Sendable {
        case sender = 6
        case recipient = 8
        case message = 12
    }

    private static let conversation: [ScriptedServer.Step] = [
        .say("220 here\r\n"), .expect("EHLO"), .expect("\r\n"), .say("250 here\r\n"),
        .expect("MAIL FROM"), .expect("\r\n"), .say("250 ok\r\n"), .expect("RCPT TO:<b@example.org>\r\n"),
        .say("250 ok\r\n"), .expect("DATA\r\n"), .say("354 go on\r\n"), .expect("\r\n.\r\n"), .say("250 taken\r\n"),
    ]

    /// Sends mails to a server that follows the script, and returns the last result.
    private func send(
        _ script: [ScriptedServer.Step],
        to recipient: String = "b@example.org",
        count: Int = 1
    ) async throws -> (result: CallResult, seen: ScriptedServer.Log) {
        let server = try await ScriptedServer.start(script)
        var mailServer = MailServer(host: "127.0.0.1", port: server.port, security: .plainToLoopback)
        mailServer.clientNames = ["gala.example.org"]
        let outbound = CurlTransport(OutboundOptions(mail: mailServer, allowsPrivateAddresses: true))
        let mail = OutgoingMail(sender: "a@example.org", recipient: recipient, message: Array("x: y\r\n\r\nz".utf8))
        var result = CallResult.done
        for _ in 0..<count { result = await outbound.send(mail) }
        await outbound.shutDown()
        await server.stop()
        return (result, server.seen)
    }

    private func script(_ stage: Stage, _ reply: String) -> [ScriptedServer.Step] {
        Array(Self.conversation[..<stage.rawValue]) + [.say(reply.replacing("\n", with: "\r\n") + "\r\n"), .stall]
    }

    private static let unknownMailboxes: [String] = [
        // Postfix
        "550 5.1.1 <b@example.org>: Recipient address rejected: User unknown in virtual mailbox table",
        "550 5.1.1 <b@example.org>: Recipient address rejected: User unknown in relay recipient table",
        "550 5.1.1 <spam@example.org>: Recipient address rejected: User unknown in local recipient table",
        // Exim
        "550 Unknown user", "550 No Such User Here",
        // Gmail
        """
        550-5.1.1 The email account that you tried to reach does not exist. Please try
        550-5.1.1 double-checking the recipient's email address for typos or
        550-5.1.1 unnecessary spaces. For more information, go to
        550 5.1.1  https://support.google.com/mail/?p=NoSuchUser - gsmtp
        """,
        "550 5.2.1 The email account that you tried to reach is disabled. - gsmtp",
        "550 5.2.1 The email account that you tried to reach is inactive. - gsmtp",
        // Microsoft 365
        "550 5.1.10 RESOLVER.ADR.RecipientNotFound; Recipient not found by SMTP address lookup",
    ]

    @Test(arguments: unknownMailboxes) func anUnknownMailboxMarksTheAddress(reply: String) async throws {
        let result = try await send(script(.recipient, reply)).result
        expectEqual(result, .refusedForGood(reason: result.reason ?? "", isRecipient: true))
    }

    private static let operatorErrors: [(Stage, String)] = [
        // Postfix reports the client, the greeting and the sender only after RCPT.
        (.recipient, "554 5.7.1 <b@example.org>: Relay access denied"),
        (.recipient, "504 5.5.2 <node1>: Helo command rejected: need fully-qualified hostname"),
        (.recipient, "550 5.1.0 <a@example.org>: Sender address rejected: User unknown in virtual mailbox table"),
        (.recipient, "553 5.7.1 <a@example.org>: Sender address rejected: not owned by user gala"),
        (.recipient, "554 5.7.1 <unknown[192.0.2.1]>: Client host rejected: Access denied"),
        (.recipient, "554 5.7.1 <b@example.org>: Recipient address rejected: Access denied"),
        (.recipient, "554 5.7.1 <no.such.user@example.org>: Recipient address rejected: Access denied"),
        // Exim
        (.recipient, "550 relay not permitted"), (.recipient, "550 Administrative prohibition"),
        (.recipient, "550-Verification failed for <a@example.org>\n550-No Such User Here\n550 Sender verify failed"),
        (.sender, "550 Access denied - Invalid HELO name (See RFC2821 4.1.3)"),
        // Gmail
        (.sender, "550 5.7.0 Mail relay denied [192.0.2.1]. - gsmtp"),
        (.message, "550 5.4.5 Daily user sending limit exceeded. - gsmtp"),
        (.message, "550 5.7.26 This mail has been blocked because the sender is unauthenticated. - gsmtp"),
        // Microsoft 365
        (.recipient, "550 5.7.64 TenantAttribution; Relay Access Denied"),
        (.sender, "530 5.7.57 Client not authenticated to send mail."),
        (.message, "550 5.7.60 SMTP; Client does not have permissions to send as this sender"),
        (.message, "554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException"),
        // The only mailbox that the server knows of at this point is the sender's.
        (.sender, "550 5.1.1 User unknown"),
    ]

    @Test(arguments: operatorErrors) func anOperatorErrorLetsTheMailWait(stage: Stage, reply: String) async throws {
        let result = try await send(script(stage, reply)).result
        expect(isRefusedForNow(result), "\(result)")
        expectEqual(result.reason?.prefix(3), reply.prefix(3))
    }

    @Test(arguments: [
        "5.2.251 Sender throttled due to continuous mailbox full errors.",
        "5.2.252 Sender throttled due to continuous send as denied errors.",
        "5.2.253 Sender throttled due to continuous invalid license errors.",
        "5.2.254 Sender throttled due to continuous too many recipients errors.",
        "5.2.255 Sender throttled due to continuous invalid recipients errors.",
    ])
    func aSuspendedSenderIsAFailureOfTheAccount(reply: String) async throws {
        for stage in [Stage.sender, .recipient, .message] {
            let result = try await send(script(stage, "550 \(reply)")).result
            expect(isRefusedForNow(result), "\(result)")
            expectEqual(MailDeferral(result.reason ?? "").party, .account, "\(result)")
        }
    }

    private static let failuresOfOneMail: [(Stage, String)] = [
        // Postfix
        (.sender, "552 5.3.4 Message size exceeds fixed limit"),
        (.recipient, "550 5.1.2 <b@example.org>: Recipient address rejected: Domain not found"),
        (.recipient, "501 5.1.3 Bad recipient address syntax"),
        // Exim
        (.recipient, "550 Unrouteable address"), (.recipient, "550 Mailbox is full / Blocks limit exceeded"),
        (.message, "552 Message size exceeds maximum permitted"),
        // Gmail
        (.recipient, "552 5.2.2 The email account that you tried to reach is over quota. - gsmtp"),
        (
            .recipient,
            """
            550-5.2.1 The user you are trying to contact is receiving mail at a rate that
            550 5.2.1 prevents additional messages from being delivered. - gsmtp
            """
        ),
        (.recipient, "550 5.2.1 The user you are trying to contact is receiving email at a rate that prevents more"),
        // Microsoft 365
        (.recipient, "550 5.4.1 Recipient address rejected: Access denied. AS(201806281)"),
    ]

    @Test(arguments: failuresOfOneMail) func oneMailFailsAndTheAddressStays(stage: Stage, reply: String) async throws {
        let result = try await send(script(stage, reply)).result
        expectEqual(result, .refusedForGood(reason: result.reason ?? "", isRecipient: false))
    }

    @Test func aServerWithoutSMTPUTF8DoesNotMarkTheAddress() async throws {
        let result = try await send(Self.conversation, to: "adä@example.org").result
        expectEqual(result, .refusedForGood(reason: result.reason ?? "", isRecipient: false))
    }

    @Test func aRefusedMailIsRetriedOverANewConnection() async throws {
        let refusal = script(.recipient, "550 relay not permitted").dropLast()
        let stale: [ScriptedServer.Step] = [.expect("RSET\r\n"), .close]
        let seen = try await send(Array(refusal) + stale, count: 2).seen
        expectEqual(seen.connections, 2)
        expectNotContains(seen.received, "RSET")
    }

    @Test func aRefusedGreetingLetsTheMailWaitAndGivesTheReason() async throws {
        let refusal = ScriptedServer.Step.say("550 5.7.1 Invalid HELO name\r\n")
        let script: [ScriptedServer.Step] = [
            .say("220 here\r\n"), .expect("EHLO"), .expect("\r\n"), refusal, .expect("HELO"), .expect("\r\n"), refusal,
            .stall,
        ]
        let result = try await send(script).result
        expectEqual(
            result,
            .refusedForNow(reason: "the mail server refuses the connection: 550 5.7.1 Invalid HELO name")
        )
    }

    @Test func theGreetingHasAFullHostName() async throws {
        let (result, seen) = try await send(Self.conversation)
        let name = MailClientName.first(of: [MailClientName.machine, "gala.example.org"])
        expectEqual(result, .done)
        expectContains(name, ".")
        expectContains(seen.received, "EHLO \(name)\r\n")
    }

    @Test func onlyFullyQualifiedNamesAreSent() {
        let unusable = ["", "node1", "localhost.localdomain", "192.0.2.1", "[::1]", "a..b", "a_b.example", "a/b.org"]
        expectEqual(MailClientName.first(of: unusable), "[127.0.0.1]")
        expectEqual(MailClientName.first(of: unusable + ["Node1.example.org", "example.org"]), "node1.example.org")
        expectEqual(MailClientName.first(of: ["bücher.example"]), "xn--bcher-kva.example")
    }
}
