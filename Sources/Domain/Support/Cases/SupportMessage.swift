package import DomainAttachments
package import DomainCore
package import DomainNotifications

package struct SupportMessageID: Identifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A message before it is added to a case.
package struct SupportMessageDraft: Sendable {
    package let id: SupportMessageID
    package let text: String
    package let author: SupportParty
    /// The display name of an author without an account.
    package var authorName: String?
    package var attachments: [AttachmentID] = []
    /// Whether a machine wrote it. Such a message reopens nothing and is not acknowledged.
    package var isAutomatic = false
    /// See ``InboundMessage/isRedirected``.
    var isRedirected = false
    var language: Language?
    /// Whether a case that this message opens is acknowledged by email.
    package var sendsMail = true
    /// The `Message-ID` of the email that it came in, so that answers join the sender's thread.
    package var mailID: String?
    var envelope: SupportEnvelope?

    /// Converts line breaks and tabs, and removes whitespace from both ends of the text.
    package init(_ id: SupportMessageID, text: String, author: SupportParty) {
        self.id = id
        self.author = author
        var plain = ""
        for character in text.withoutOuterWhitespace {
            plain += character.isNewline ? "\n" : character == "\t" ? " " : String(character)
        }
        self.text = plain
    }

    func check(_ errors: inout ValidationErrorCollector) {
        errors.check("/text", text, characters: 1...SupportLimits.textCharacters, lines: true)
        if let authorName { errors.check("/from", authorName, characters: 0...SupportLimits.nameCharacters) }
    }
}

package struct SupportMessage: Record, Hashable {
    package let id: SupportMessageID
    /// The case that it was written in, which may have been merged since.
    package let caseID: SupportCaseID
    /// The start timestamp of its transaction. It orders the messages of a case as they were committed, and unlike a
    /// sequence number it has no gaps where internal messages are.
    package let position: UInt64
    package let kind: Kind
    package private(set) var author: SupportParty
    package private(set) var authorName: String?
    package private(set) var text: String
    package private(set) var attachments: [AttachmentID]
    package let createdAt: Instant
    package internal(set) var envelope: SupportEnvelope?
    /// The delivery state of the email that sent this message to the requester. It is not stored here, and only agents
    /// see it.
    package internal(set) var mailFate: MailFate?
    package var unknownFields = UnknownFields()

    package enum Kind: UInt64, Hashable, Sendable {
        /// From a requester or a correspondent.
        case request = 1
        /// From an agent, visible to requesters.
        case answer = 2
        /// From an agent, for agents only.
        case note = 3
    }

    /// Replaces the words of an erased user.
    package static let erasedText = "(deleted)"

    init(_ draft: SupportMessageDraft, _ kind: Kind, in caseID: SupportCaseID, position: UInt64, at now: Instant) {
        id = draft.id
        self.caseID = caseID
        self.position = position
        self.kind = kind
        author = draft.author
        authorName = draft.authorName
        text = draft.text
        attachments = draft.attachments
        createdAt = now
        envelope = draft.envelope
    }

    package var isInternal: Bool { kind == .note }

    var locator: SupportMessageLocator { SupportMessageLocator(caseID, position, id, isInternal: isInternal) }

    var tracking: MailTracking { locator.tracking }

    func visible(to role: SupportRole) -> SupportMessage {
        var visible = self
        if role == .requester { visible.envelope = envelope.map { SupportEnvelope($0.channel) } }
        return visible
    }

    mutating func erase() {
        text = Self.erasedText
        attachments = []
        authorName = nil
        envelope = nil
        if author.user == nil { author = .erased }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        caseID = try reader.id(2)
        position = try reader.number(3)
        kind = try reader.choice(4)
        author = try reader.party(5)
        authorName = try reader.text(ifPresent: 8)
        text = try reader.text(9)
        attachments = try reader.numbers(10).map { AttachmentID($0) }
        createdAt = try reader.instant(11)
        envelope = try reader.record(ifPresent: 12)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, caseID)
        writer.number(3, position)
        writer.choice(4, kind)
        writer.party(5, author)
        writer.text(8, authorName)
        writer.text(9, text)
        writer.numbers(10, attachments.map(\.rawValue))
        writer.instant(11, createdAt)
        writer.record(12, envelope)
    }
}

/// Everything that a message's key is made of.
struct SupportMessageLocator: Record, Hashable {
    let caseID: SupportCaseID
    let position: UInt64
    let id: SupportMessageID
    let isInternal: Bool
    var unknownFields = UnknownFields()

    init(_ caseID: SupportCaseID, _ position: UInt64, _ id: SupportMessageID, isInternal: Bool) {
        self.caseID = caseID
        self.position = position
        self.id = id
        self.isInternal = isInternal
    }

    /// No two visible messages of a case have the same position.
    var tracking: MailTracking { MailTracking(caseID, part: position) }

    var key: DomainKey { SupportKeys.messages(of: caseID, internal: isInternal).appending(position).appending(id) }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(try reader.id(1), try reader.number(2), try reader.id(3), isInternal: try reader.flag(4))
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, caseID)
        writer.number(2, position)
        writer.id(3, id)
        writer.flag(4, isInternal)
    }
}

extension String {
    var withoutOuterWhitespace: String {
        var rest = drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return String(rest)
    }
}
