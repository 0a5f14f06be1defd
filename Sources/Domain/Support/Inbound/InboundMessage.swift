import DomainAccounts
package import DomainAttachments
package import DomainNotifications

/// A message from outside the platform, as its sender wrote it. ``SupportInbound`` makes it fit a case.
package struct InboundMessage: Sendable {
    package enum Channel: Sendable {
        /// The sender chooses the id, and can forge everything else.
        case mail
        /// An integration that has the inbound secret vouches for the id and the sender.
        case chat
        /// A visitor typed everything.
        case form
    }

    package let channel: Channel
    /// The `Message-ID` without angle brackets, or the integration's id.
    package let id: String
    package let sender: SupportParty
    package var senderName: String?
    /// See ``setReplyAddress(_:name:)``.
    private(set) var replyTo: SupportParty?
    package let subject: String
    package internal(set) var text: String
    /// The text without quoted history, which is used if the message joins a case.
    package var replyText: String?
    /// Whether the history that ``replyText`` omits may contain words of the sender.
    package var hasUnmarkedQuote = false
    /// The text of alternative parts that differ from ``text``.
    package var otherTexts: [String] = []
    /// The ids of the messages that it answers, the most recent first.
    package var references: [String] = []
    /// The addresses in `To`, `Cc` and the headers that name the envelope's recipient.
    package var recipients: [String] = []
    /// The ``recipients`` that are in `To` and `Cc`.
    package var addressees: [String] = []
    /// The ``addressees`` that are in `To`.
    package var directAddressees: [String] = []
    /// The email, byte for byte except for masked tokens.
    package var original: [UInt8]?
    /// Whether it is a mail server's report on an answer, in a form that Gala cannot read.
    package var isReport = false
    package var files: [FileUpload] = []
    /// Whether a program sent it, as with an out-of-office reply. Such a message gets no acknowledgement.
    package var isAutomatic = false
    /// Whether the email has an `Auto-Submitted` header only because a mailbox rule redirected it. It is treated as a
    /// person's email, but counts against the limits of automatic ones.
    package var isRedirected = false
    /// Whether the receiving server has marked it as spam. It is then held for an agent instead of opening a case.
    package var isSpam = false
    /// The sender's language, in which a new case's emails are written.
    package var language: Language?
    /// Separates ``text`` from a quoted notification. Only an agent's email needs it.
    package var readAgentReply: @Sendable (String) -> AgentReply = {
        AgentReply(text: $0, hasMarker: false, isDoubtful: false)
    }
    /// Whether an agent's quotation differs from the notification. See ``QuotedNotification``.
    var hasChangedQuotation = false
    package var wantsAcknowledgement = true
    /// Whether the receiving server has marked it as spam, or its sender as forged. It gets no acknowledgement, and is
    /// not accepted as an agent's reply.
    package var isSuspect = false

    /// Stands for a sender whom nobody can answer.
    package static let unknownSender = "(unknown sender)"

    /// - Parameter from: Anything but a deliverable email address is treated as a chat handle, which gets no email.
    package init(_ channel: Channel, id: String, from: String, subject: String, text: String) {
        self.channel = channel
        self.id = id
        let isAddress = Profile.violatedRule(ofNewAddress: from) == nil
        sender = isAddress ? .mail(FoldedAddress(from).text) : .chat(InboundText.line(from, limit: 254))
        self.subject = subject
        self.text = text
    }

    /// Makes another address the requester of a new case, as a contact form's `Reply-To` does. Ignores an invalid one.
    package mutating func setReplyAddress(_ address: String, name: String?) {
        let party = SupportParty.mail(FoldedAddress(address).text)
        guard Profile.violatedRule(ofNewAddress: address) == nil, party != sender else { return }
        replyTo = party
        senderName = name
    }

    /// Drops a `Reply-To` address in Gala's own mailbox, because answering it would cause a loop.
    mutating func avoid(mailbox: String) {
        if replyTo?.mailAddress.map({ FoldedAddress($0).mailbox }) == mailbox { replyTo = nil }
    }

    var requester: SupportParty { replyTo ?? sender }

    var mayBeAutomatic: Bool { isAutomatic || isRedirected }

    /// The valid addresses in `To` and `Cc`, without the sender's and those of a mailbox.
    func copies(except mailbox: String) -> [String] {
        let valid = addressees.lazy.filter { Profile.violatedRule(ofNewAddress: $0) == nil }.map { FoldedAddress($0) }
        let others = valid.filter { $0.mailbox != mailbox && ![sender, requester].contains(.mail($0.text)) }
        return others.prefix(SupportLimits.correspondents).map(\.text)
    }

    /// The number in a subject such as `Re: [#1042] Receipt`.
    var caseNumber: UInt64? {
        subject.prefix(1_000).split(separator: "[#", omittingEmptySubsequences: false).dropFirst()
            .lazy.compactMap { UInt64($0.prefix { $0 != "]" }) }.first
    }
}

/// Repairs text that cannot be refused, because its sender would never see the error.
enum InboundText {
    /// Returns one line of at most `limit` characters.
    static func line(_ text: String, limit: Int) -> String {
        let words = lines(String(text.unicodeScalars.prefix(4 * limit))).split(whereSeparator: \.isWhitespace)
        return cut(words.joined(separator: " "), limit: limit).withoutOuterWhitespace
    }

    /// Returns the text with LF as its only control character.
    static func lines(_ text: String) -> String {
        var result = String.UnicodeScalarView()
        var previous: Unicode.Scalar?
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\n": if previous != "\r" { result.append("\n") }
            case "\r", "\u{B}", "\u{C}", "\u{85}", "\u{2028}", "\u{2029}": result.append("\n")
            case "\t": result.append(" ")
            case "\0"..."\u{1F}", "\u{7F}"..."\u{9F}": break
            default: result.append(scalar)
            }
            previous = scalar
        }
        return String(result).withoutOuterWhitespace
    }

    /// Shortens a text to the limits of a text field: `limit` characters, and four bytes for each.
    static func cut(_ text: String, limit: Int) -> String {
        guard text.utf8.count > 4 * limit || text.count > limit else { return text }
        return String(text.unicodeScalars.prefix(limit - 1)) + "…"
    }
}
