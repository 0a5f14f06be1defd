import APIRequestHandling
import APISiteServices
import DomainSupport
import MailParsing

/// Builds the support desk's ``InboundMessage`` from a parsed email or from the JSON body of a chat message.
extension InboundMessage {
    init(_ mail: ParsedMail, original: [UInt8]) {
        let files = mail.files.map { FileUpload(name: $0.name, mediaType: $0.mediaType, content: $0.content[...]) }
        let id = mail.messageID ?? Self.contentID(of: mail, files)
        self.init(.mail, id: id, from: mail.from?.address ?? Self.unknownSender, subject: mail.subject, text: mail.text)
        self.files = files
        self.original = original
        senderName = mail.from?.name
        if let replyTo = mail.replyTo { setReplyAddress(replyTo.address, name: replyTo.name ?? senderName) }
        otherTexts = mail.otherTexts
        addressees = mail.addressees
        isReport = mail.isReport
        directAddressees = mail.directAddressees
        replyText = mail.reply.text
        hasUnmarkedQuote = mail.reply.hasUnmarkedQuote
        references = mail.references
        recipients = mail.recipients
        isAutomatic = mail.isAutomatic
        isSuspect = mail.isSuspect  // Marked as spam, or as having a forged sender.
        isRedirected = mail.isRedirected
        isSpam = mail.isSpam
        language = mail.language.flatMap { Language(rawValue: $0) }
        readAgentReply = { text in
            let reply = MarkedReply(text, marker: AgentReply.marker)
            return AgentReply(
                text: reply.text,
                quotation: reply.quotation,
                hasMarker: reply.hasMarker,
                isDoubtful: reply.isDoubtful,
                hasMaskedLink: mail.hasMaskedFile || AccessLinks.hasMaskedLink(Array(reply.text.utf8))
            )
        }
        wantsAcknowledgement = !mail.refusesReplies
    }

    /// Returns an id for an email without a `Message-ID`. It omits the fields that a server adds to each delivery
    /// attempt.
    private static func contentID(of mail: ParsedMail, _ files: [FileUpload]) -> String {
        let replyAddress = mail.replyTo?.address ?? ""
        let content =
            Array("\(mail.date)\(replyAddress)\n\(mail.subject)\n\(mail.text)".utf8) + files.flatMap(\.fingerprint)
        return Base64.encodeForAddresses(content.withUnsafeBytes { SHA256Digest.of($0) }) + "@content.invalid"
    }

    static func readChat(_ body: inout Body, masking isSecretTag: @escaping AccessLinks.TagTest) -> InboundMessage {
        let subjectRule = ChatTextRule(mayBeBlank: true, isSecretTag: isSecretTag)
        let idRule = BytesRule.bytes(1...500, example: "chat-4711")
        var message = InboundMessage(
            .chat,
            id: body.required("id", idRule, "Unique among all chat messages. A known id has no effect."),
            from: body.required("from", .text(1...254), "A mail address, which gets the answers, or a handle."),
            subject: body.required("subject", subjectRule, "If empty, the beginning of the text."),
            text: body.required("text", ChatTextRule(mayBeBlank: false, isSecretTag: isSecretTag))
        )
        let about = "The `id` of an earlier message, the `Message-ID` of a mail, or a `caseId`."
        if let reference = body.optional("inReplyTo", idRule, about) {
            let isBracketed = reference.hasPrefix("<") && reference.hasSuffix(">")
            message.references = [reference] + (isBracketed ? [String(reference.dropFirst().dropLast())] : [])
        }
        return message
    }
}

extension ParsedMail {
    /// Masks an email's access links and agents' tokens, and parses the result. Every stored email passes through here.
    static func receiving(
        _ bytes: [UInt8],
        for support: SupportInbound
    ) async throws -> (mail: ParsedMail, original: [UInt8]) {
        try await MailParser.withShared { try await $0.parse(bytes, masking: support.isAgentToken) }
    }

    /// Whether this delivery report returns a message of a support case. Agents must not see other reports, which may
    /// quote a password reset.
    var returnsSupportMessage: Bool {
        let parts = [text] + files.prefix(5).map { String(decoding: $0.content.prefix(32 << 10), as: UTF8.self) }
        let lines = parts.flatMap { $0.split(whereSeparator: \.isNewline) }
        return lines.first { $0.hasPrefix("Gala-Notice:") } == "Gala-Notice: case-message"
            && !lines.contains("Action: delayed")
    }
}

/// Text as somebody typed it in a chat. The sender would never see an error, so the domain repairs and shortens the
/// text.
private struct ChatTextRule: Rule {
    let mayBeBlank: Bool
    let isSecretTag: AccessLinks.TagTest

    var schema: Schema { .string() }
    var example: JSONInput { .string("Where is my receipt?") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard case .string(let text) = input else { return input.plainText(&errors) }
        if mayBeBlank || !text.allSatisfy(\.isWhitespace) {
            return AccessLinks.masked(text: text, isSecretTag: isSecretTag)
        }
        errors.add("must not be empty", code: "too-short")
        return nil
    }
}
