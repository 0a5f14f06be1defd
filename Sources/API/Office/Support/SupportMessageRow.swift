import APIPageFramework
import APISiteServices
import DomainSupport
import KVStore

/// One message in the conversation on a support case's page.
struct SupportMessageRow: Sendable {
    let author: String
    let channel: String?
    let text: String
    let isInternal: Bool
    let at: Moment
    let files: [FileLink]
    /// The text that was cut from an inbound email, such as quoted history.
    let omitted: String?
    let original: String?
    let addresses: String?
    /// What became of the email to the requester about this message. Only agents get it.
    let fate: String?
    let isUndelivered: Bool

    static func rows(_ messages: [SupportMessage], _ reader: SupportCaseReader) async throws -> [SupportMessageRow] {
        let names = try await SupportNames(
            messages.flatMap { [$0.author.user, $0.envelope?.loggedBy] },
            reader.snapshot
        )
        var rows: [SupportMessageRow] = []
        for message in try await reader.addingFates(to: messages) {
            rows.append(try await Self(message, names, reader))
        }
        return rows
    }

    private init(_ message: SupportMessage, _ names: SupportNames, _ reader: SupportCaseReader) async throws {
        let requester = names.requester(message.author, calledBy: message.authorName)
        author = message.kind == .request ? requester : names.agent(message.author.user)
        channel = Self.channel(of: message, names)
        text = message.text
        isInternal = message.isInternal
        at = Moment(message.createdAt, now: reader.snapshot.timestamp.instant)
        files = try await reader.snapshot.attachments(message.attachments).map { FileLink($0) }
        omitted = message.envelope?.omittedText
        original = message.envelope?.original.map { "/files/\($0)" }
        addresses = Self.addresses(of: message, in: reader.record)
        fate = message.mailFate.map { (message.kind == .answer ? "Email " : "Notification ") + Self.words(for: $0) }
        isUndelivered = message.mailFate?.isFailure ?? false
    }

    private static func channel(of message: SupportMessage, _ names: SupportNames) -> String? {
        if message.kind == .answer { return tr("support") }
        return switch (message.envelope?.channel, message.author) {
        case (.call, _): tr("by telephone, logged by \(names.agent(message.envelope?.loggedBy))")
        case (.form, _): tr("on the site, not signed in")
        case (.mail, _), (nil, .mail): tr("by email")
        case (nil, .user), (nil, .chat(SupportMessage.erasedText)): nil
        case (nil, .chat): tr("by chat")
        }
    }

    /// A sender chooses their name, so the address shows who is not the requester.
    private static func addresses(of message: SupportMessage, in found: SupportCase) -> String? {
        var parts: [String] = []
        if case .mail(let address) = message.author, message.author != found.requester {
            parts.append(tr("From \(address)."))
        }
        if let sender = message.envelope?.sentBy { parts.append(tr("Sent by \(sender).")) }
        if let copies = message.envelope?.copies, !copies.isEmpty {
            parts.append(tr("Also to \(copies.joined(separator: ", "))."))
        }
        return parts.isEmpty ? nil : parts.joined(separator: " ")
    }

    private static func words(for fate: MailFate) -> String {
        switch fate {
        case .queued, .delayed, .sent, .bounced, .failed: fate.name
        case .blocked: "not sent: address blocked"
        case .optedOut: "not sent: turned off"
        case .withdrawn: "not sent: obsolete"
        }
    }
}
