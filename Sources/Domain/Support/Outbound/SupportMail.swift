import DomainAccounts
import DomainAttachments
import DomainCore
import DomainNotifications
import KVStore

/// The purposes of the tokens in reply addresses and message ids.
enum SupportToken {
    /// The token names the case and, in a message id, also the email.
    static let thread = "case"
    /// The token names the case and the agent, whose reply goes to the requester if it passes the guards.
    static let answer = "case-answer"
    /// Like ``answer``, in an email about an internal message or an unsent reply. A reply to it is internal too.
    static let note = "case-note"
}

/// Composes an email about a case at the time that it is sent.
///
/// ``QuotedNotification`` must know each part of an agent's email. Otherwise all replies that quote it are held.
struct SupportMail {
    private let mail: MailContext
    private let found: SupportCase
    private let message: SupportMessage?
    private let role: SupportRole

    /// Returns nil if the recipient may no longer read what the email would say.
    init?(_ mail: MailContext) async throws {
        guard let found = try await mail.snapshot.supportCase(SupportCaseID(mail.subject.id))?.record,
            let role = try await Self.role(ofRecipient: mail, in: found)
        else { return nil }
        let message = try await Self.message(of: mail, in: found.id)
        if role == .requester, message?.isInternal == true { return nil }
        self.mail = mail
        self.found = found
        self.message = message
        self.role = role
    }

    func content() async throws -> MailContent {
        var content = MailContent()
        let details = try await details(&content)
        content.arguments["details"] = agentsReplyAddress == nil ? details : AgentReply.quotingNoteMarks(in: details)
        if agentsReplyAddress != nil { content.replyMarker = AgentReply.marker }
        content.arguments["footer"] = footer
        // Each recipient gets another id, because a mailbox keeps only one email with each id.
        let recipient = (mail.user?.rawValue ?? 0).byteSwapped
        let number = (mail.text("mailNumber").flatMap { UInt64($0) } ?? 0) ^ recipient
        content.messageID = mail.tokens.address(SupportToken.thread, [found.id.rawValue, number])
        content.references = [mail.tokens.address(SupportToken.thread, [found.id.rawValue, 0])].compactMap(\.self)
        content.replyTo = agentsReplyAddress
        guard role == .requester, mail.user == found.requester.user else { return content }
        let thread = try await mail.snapshot.record(SupportThread.self, at: SupportKeys.thread(of: found.id))?.record
        content.replyTo = mail.tokens.address(SupportToken.thread, [found.id.rawValue])
        content.inReplyTo = thread?.mailID
        content.references += [thread?.mailID].compactMap(\.self)
        return content
    }

    /// Returns the text above the footer, and adds its files and its author.
    private func details(_ content: inout MailContent) async throws -> String {
        // Anybody can forge the sender of an email, so its acknowledgement repeats none of its words.
        if mail.text("news") == SupportNotices.received { return phrases.acknowledgement }
        if mail.text("news") == SupportNotices.held { return "\(phrases.held)\n\(mail.settings.siteURL)/support/held" }
        if let objection = mail.text("objection").flatMap(SupportAnswerObjection.init) {
            return "\(phrases.reason(objection))\n\(phrases.keptAsNote)"
        }
        content.greeting = .omitted
        let paragraphs = [message?.text].compactMap(\.self) + (try await attachFiles(to: &content))
        guard role == .requester, message?.kind == .answer, let agent = message?.author.user else {
            return ([found.subject] + paragraphs).joined(separator: "\n\n")
        }
        content.subject = "Re: [#\(found.number)] \(found.subject.trimmingPrefix("Re: "))"
        content.author = try await mail.snapshot.disclose(.acting(agent)).name ?? ""
        return paragraphs.joined(separator: "\n\n")
    }

    private var phrases: SupportPhrases { SupportPhrases(language: mail.language) }

    private var takesReplies: Bool { mail.text("replies") == nil }

    /// Whether an agent's reply to this email becomes a note.
    private var isInternal: Bool {
        message?.isInternal == true || [SupportNotices.held, SupportNotices.notSent].contains(mail.text("news"))
    }

    private var agentsReplyAddress: String? {
        guard role == .agent, takesReplies, let agent = mail.user else { return nil }
        let purpose = isInternal ? SupportToken.note : SupportToken.answer
        return mail.tokens.address(purpose, [found.id.rawValue, agent.rawValue])
    }

    private var footer: String {
        let site = mail.settings.siteURL
        guard mail.user != nil else {
            return takesReplies ? phrases.replyHint : "\(phrases.formHint(found.number))\n\(site)/support/ask"
        }
        let page = "\(phrases.caseLink)\n\(site)/support/cases/\(found.id)"
        if agentsReplyAddress == nil { return page }
        return page + "\n\n" + (isInternal ? phrases.noteHint : phrases.answerHint)
    }

    /// Attaches the files of an answer that fit into a requester's email, and returns a paragraph for each other file.
    private func attachFiles(to content: inout MailContent) async throws -> [String] {
        guard let message else { return [] }
        var bytesLeft = MailAttachment.bytesLimit
        var paragraphs: [String] = []
        for file in try await mail.snapshot.attachments(message.attachments) {
            if role == .requester, message.kind == .answer, file.bytes <= bytesLeft {
                bytesLeft -= file.bytes
                let bytes = try await mail.snapshot.content(of: file)
                content.attachments.append(MailAttachment(name: file.name, mediaType: file.mediaType, bytes: bytes))
                continue
            }
            let path =
                mail.user == nil
                ? SupportFileLinks.path(to: file.id, of: message, in: found, mail.tokens) : "/files/\(file.id)"
            paragraphs.append("\(file.name):\n" + (path.map { mail.settings.siteURL + $0 } ?? phrases.tooLarge))
        }
        return paragraphs
    }

    private static func role(ofRecipient mail: MailContext, in found: SupportCase) async throws -> SupportRole? {
        guard let user = mail.user else { return found.requester == .mail(mail.address) ? .requester : nil }
        if try await mail.snapshot.isRequester(user, of: found) { return .requester }
        if try await mail.snapshot.isParty(user, to: found) { return nil }
        return try await mail.snapshot.isAgent(user, for: mail.siteAccess) ? .agent : nil
    }

    private static func message(of mail: MailContext, in id: SupportCaseID) async throws -> SupportMessage? {
        guard let parts = mail.text("messageKey")?.split(separator: " "), parts.count == 3,
            let position = UInt64(parts[0]), let message = SupportMessageID(String(parts[1]))
        else { return nil }
        let locator = SupportMessageLocator(id, position, message, isInternal: parts[2] == "true")
        return try await mail.snapshot.record(SupportMessage.self, at: locator.key)?.record
    }
}
