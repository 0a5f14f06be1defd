import API
import Domain
import FoundationEssentials
import Outbound
import ServiceLifecycle

/// Bounces mail sent to addresses that start with `bounce`. Simulates both the server that accepts a mail and later
/// finds no mailbox, and the one that forwards the report to the cluster.
struct Bouncer: Service {
    /// The `/v1/inbound` URL of each node, tried in order.
    let nodes: [String]
    /// Signs reports.
    let secret: String
    private let outside = CurlTransport(OutboundOptions(mail: nil, allowsPrivateAddresses: true))
    private let mails: AsyncStream<SMTPSession.Mail>
    private let mailTaken: AsyncStream<SMTPSession.Mail>.Continuation

    /// The queue limit. Beyond it, the oldest mails get no report.
    private static let maxQueued = 1_000
    /// The number of delivery attempts, which span about twenty minutes.
    private static let maxAttempts = 25

    init(nodes: [String], secret: String) {
        self.nodes = nodes
        self.secret = secret
        (mails, mailTaken) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(Self.maxQueued))
    }

    /// Queues a bounce, if needed, for a mail stored in the outbox.
    func take(_ mail: SMTPSession.Mail) {
        // A bounce is never bounced.
        if !mail.sender.isEmpty, mail.recipients.contains(where: Self.isDead) { mailTaken.yield(mail) }
    }

    /// Sends reports until graceful shutdown, which drops pending ones.
    func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                for await mail in mails {
                    for recipient in mail.recipients.filter(Self.isDead) {
                        group.addTask { await send(Self.report(mail, recipient)) }
                    }
                }
            }
        }
        await outside.shutDown()
    }

    private func send(_ report: [UInt8]) async {
        var pause = Duration.seconds(1)
        for _ in 0..<Self.maxAttempts {
            var reason = ""
            for node in nodes {
                let seconds = Int64(Date().timeIntervalSince1970)
                let headers: [OutgoingPost.Header] = [
                    .init("Content-Type", "message/rfc822"),
                    .init("Gala-Signature", BodySignature.value(for: report, secret: secret, at: seconds)),
                ]
                let result = await outside.post(
                    OutgoingPost(url: node, headers: headers, body: report, author: .operator)
                )
                guard let refusal = result.reason else { return }
                reason = "\(node): \(refusal)"
            }
            if pause >= .seconds(8) { printError("gala sandbox: could not deliver a bounce: \(reason)") }
            guard (try? await Task.sleep(for: pause)) != nil else { return }
            pause = min(pause * 2, .seconds(60))
        }
    }

    static func isDead(_ address: String) -> Bool { address.lowercased().hasPrefix("bounce") }

    /// Builds an RFC 3464 report that includes the original header.
    static func report(_ mail: SMTPSession.Mail, _ recipient: String) -> [UInt8] {
        let boundary = "gala-sandbox-\(UInt64.random(in: 0 ... .max))"
        let lines = [
            "From: Mail Delivery System <mailer-daemon@localhost>", "To: \(mail.sender)",
            "Subject: Undelivered Mail Returned to Sender", "Auto-Submitted: auto-replied", "MIME-Version: 1.0",
            "Content-Type: multipart/report; report-type=delivery-status; boundary=\"\(boundary)\"", "",
            "--\(boundary)", "Content-Type: text/plain; charset=utf-8", "",
            "There is no mailbox \(recipient).", "",
            "--\(boundary)", "Content-Type: message/delivery-status", "",
            "Reporting-MTA: dns; localhost", "",
            "Final-Recipient: rfc822; \(recipient)", "Action: failed", "Status: 5.1.1",
            "Diagnostic-Code: smtp; 550 5.1.1 no such mailbox", "",
            "--\(boundary)", "Content-Type: text/rfc822-headers", "",
        ]
        let end = mail.source.firstRange(of: [13, 10, 13, 10])?.lowerBound ?? mail.source.endIndex
        return Array((lines.joined(separator: "\r\n") + "\r\n").utf8) + mail.source[..<end]
            + Array("\r\n\r\n--\(boundary)--\r\n".utf8)
    }
}
