import APIRequestHandling
import APISiteServices
import DomainMeetings
import DomainSupport
import HTTPTypes
import Hummingbird
import MailParsing
import NIOCore

/// `POST /v1/inbound`, which receives chat messages and the emails that the mail server forwards. An email may be a
/// bounce, a reply to a meeting's invitation, or a message to support.
struct InboundRoutes: PlatformRouteGroup {
    static let title = "Inbound mail"
    static let about = """
        The mail server that receives mail for the address in `mail.from` forwards it to any node, signed with one of \
        the secrets in `inbound.secrets`. Integrations with chat and social media send their messages in the same way.
        """
    static let problems: [ProblemKind] = []

    private static let signature = ParameterDescription(
        name: "Gala-Signature",
        schema: .string(),
        about: """
            `t=SECONDS,v1=DIGEST`: the Unix time of the request, and the hexadecimal HMAC-SHA256 of `SECONDS.BODY`. \
            Valid for five minutes.
            """
    )
    private static let mailType = "message/rfc822"
    private static let chatType = "application/json"
    /// Enough for chat messages, and for the part of a bounce that is read.
    private static let smallBytesLimit = 2 << 20
    /// Large providers allow 25 MB of attachments, which are a third larger once encoded in an email.
    private static let mailBytesLimit = 40 << 20

    private let bounces: Bounces
    private let replies: MeetingReplies
    private let support: SupportInbound
    private let secrets: [String]

    /// Whether an email was a bounce or a spam complaint that stops email to an address.
    private enum Result: String, CaseIterable {
        case bounced
        case ignored
    }

    private struct Outcome {
        var result = Result.ignored
        var support = SupportInbound.Outcome.ignored
    }

    init(_ services: APIServices, _ platform: Platform) {
        bounces = platform.notifications.bounces
        replies = platform.registry[MeetingReplies.self]
        support = platform.registry[SupportInbound.self]
        secrets = platform.inboundSecrets
    }

    var routes: [Route] {
        [
            Route(
                .post("/v1/inbound"),
                "Accepts a mail that was sent to the cluster, or a chat message. Idempotent.",
                details: """
                    A bounce (RFC 3464) that names the mailbox as unknown and includes the header of a mail from this \
                    cluster stops mail to that address, except password resets, until the mark ends. A spam complaint \
                    stops optional mail. The result is `bounced` for these two, and otherwise `ignored`. A calendar's \
                    reply to an invitation is that attendee's answer, and a typed reply is a message to the \
                    organizers. Any other message but a delivery report joins the support case that it answers, if \
                    the sender may write in it, or else opens one. Doubtful mail is held for the agents. The \
                    cluster's own notifications, and automatic replies to its mail about an account, are dropped.
                    """,
                for: .nobody,
                headers: [Self.signature],
                largeBody: Self.body,
                bytesLimit: bytesLimit,
                reply: .value(Self.outcome),
                problems: [.badSignature, .rateLimited],
                take
            )
        ]
    }

    @Sendable private func bytesLimit(_ call: Call<Void>) throws -> Int {
        guard call.request.mediaType == Self.mailType else { return Self.smallBytesLimit }
        guard !secrets.isEmpty, BodySignature.isCurrent(call.request.headers[.galaSignature] ?? "") else {
            throw Problem.badSignature
        }
        return Self.mailBytesLimit
    }

    @Sendable private func take(_ call: Call<RequestBodies.Large>) async throws -> Outcome {
        let type = call.request.mediaType
        let bytes = call.body.bytes
        guard type == Self.mailType || type == Self.chatType else {
            throw Problem.mediaType(mustBe: "\(Self.mailType) or \(Self.chatType)")
        }
        guard BodySignature.holds(call.request.headers[.galaSignature] ?? "", over: bytes, secrets: secrets) else {
            throw Problem.badSignature
        }
        if type == Self.mailType { return try await take(mail: bytes) }
        var errors = ValidationErrors()
        let input = try JSONParser.parse(ByteBuffer(bytes: bytes))
        let message = Body.read(input, &errors) { InboundMessage.readChat(&$0, masking: support.isAgentToken) }
        guard let message else { throw Problem.invalid(errors.all) }
        return Outcome(support: try await support.take(message))
    }

    private func take(mail bytes: [UInt8]) async throws -> Outcome {
        // A delivery report has the header of the bounced email near its beginning.
        let isBounce = try await bounces.take(mail: Array(bytes.prefix(Self.smallBytesLimit)))
        var outcome = Outcome(result: isBounce ? .bounced : .ignored)
        // Parse the email even if it had a bounce, because a person may have attached that bounce to a question.
        let (mail, original) = try await ParsedMail.receiving(bytes, for: support)
        if mail.isReport {
            guard !isBounce, mail.returnsSupportMessage else { return outcome }
        } else if try await replies.take(mail) || mail.isNotification {
            return outcome
        }
        outcome.support = try await support.take(InboundMessage(mail, original: original))
        return outcome
    }

    private static var body: Operation.BodyDescription {
        var body = Operation.BodyDescription(bytesLimit: mailBytesLimit, mediaType: mailType) {
            (.string(), .string("Subject: Undelivered Mail Returned to Sender\n\nThere is no such mailbox."))
        }
        body.alternatives = [
            .init(bytesLimit: smallBytesLimit) {
                Body.describe { body in InboundMessage.readChat(&body, masking: { _ in false }) }
            }
        ]
        return body
    }

    private static let outcome = ResponseSchema<Outcome>(
        "InboundResult",
        [
            .choice("result", Result.allCases.map(\.rawValue)) { $0.result.rawValue },
            .id("caseId", .orAbsent, "The support case that has the message.") { $0.support.caseID },
            .id("heldId", .orAbsent, "The mail waits for an agent under this id.") { $0.support.heldID },
        ]
    )
}

extension HTTPField.Name {
    static let galaSignature = HTTPField.Name("Gala-Signature") ?? .server
}
