import DomainAttachments
import DomainCore

extension SupportInbound {
    /// Stores a message's files and its original, and returns the draft that binds them.
    func stage(
        _ message: InboundMessage,
        by author: SupportParty,
        joining match: InboundMatcher.Match?
    ) async throws -> SupportMessageDraft {
        let hasEnvelope = message.channel == .mail
        let content = InboundContent(
            message,
            joining: match,
            hasEnvelope: hasEnvelope,
            fileBytesLimit: attachments.bytesLimit
        )
        var draft = SupportMessageDraft(try await services.ids.mint(), text: content.text, author: author)
        draft.isAutomatic = message.isAutomatic
        draft.isRedirected = message.isRedirected
        draft.language = message.language
        if author == message.requester {
            draft.authorName = message.senderName.map { InboundText.line($0, limit: SupportLimits.nameCharacters) }
        }
        if message.channel == .mail, message.id.utf8.count <= 250 { draft.mailID = "<\(message.id)>" }
        for file in content.files { draft.attachments.append(try await attachments.stage(file)) }
        guard hasEnvelope else { return draft }

        var envelope = SupportEnvelope(.mail)
        envelope.original = try await stageOriginal(of: message)
        if author.user == nil, author != message.sender { envelope.sentBy = message.sender.address }
        envelope.copies = message.copies(except: ownMailbox)
        envelope.omittedText = content.omittedText
        draft.envelope = envelope
        return draft
    }

    func stageOriginal(of message: InboundMessage) async throws -> AttachmentID {
        let bytes = message.original ?? Array(message.text.utf8)
        return try await attachments.stage(
            FileUpload(name: "original.eml", mediaType: "message/rfc822", content: bytes[...])
        )
    }
}
