/// The content of a received mail, decoded to UTF-8. Everything in it is the sender's claim.
package struct ParsedMail: Sendable {
    package struct Mailbox: Hashable, Sendable {
        package let name: String?
        package let address: String
    }

    package struct File: Hashable, Sendable {
        package let name: String
        package let mediaType: String
        package let content: [UInt8]
    }

    package var from: Mailbox?
    /// Nil if a mailing list has named itself there.
    package var replyTo: Mailbox?
    /// The addresses in `To`.
    package var directAddressees: [String] = []
    /// The addresses in `To` and `Cc`.
    package var addressees: [String] = []
    /// The addresses in `To`, `Cc` and the fields in which mail servers note the envelope's recipient.
    package var recipients: [String] = []
    package var subject = ""
    /// The value of `Date`, unparsed.
    package var date = ""
    /// Without angle brackets, like ``references``.
    package var messageID: String?
    /// The ids of the mails that this one answers, the most recent first.
    package var references: [String] = []
    /// The plain text, or the text of the HTML. Lines end with LF.
    package var text = ""
    /// The text of alternative parts that differ from ``text``.
    package var otherTexts: [String] = []
    /// The text without the quoted history at its end.
    package var reply = MailReply(text: "", hasUnmarkedQuote: false)
    /// Attachments and inline images.
    package var files: [File] = []
    /// Whether one of the ``files`` has a masked access link. Only ``MailParser`` sets it.
    package var hasMaskedFile = false
    /// The iCalendar parts.
    package var calendars: [String] = []
    /// A delivery status notification or a read receipt.
    package var isReport = false
    /// Sent by a program, as an out-of-office reply or a newsletter is.
    package var isAutomatic = false
    /// A mailbox rule has passed it on and marked it as automatic, so the header no longer tells who wrote it.
    package var isRedirected = false
    /// One of Gala's own notifications, which was forwarded back to it.
    package var isNotification = false
    /// The sender asks for no automatic replies, or its address takes none.
    package var refusesReplies = false
    /// A receiving server has marked it as spam, or its sender as forged.
    package var isSuspect = false
    package var isSpam = false
    /// The first language in `Content-Language`, in lowercase and without its region.
    package var language: String?
}

extension ParsedMail {
    /// Parses a mail. Never fails: whatever cannot be read is left out.
    ///
    /// It blocks, so servers call ``MailParser/parse(_:masking:)``.
    package init(_ mail: [UInt8]) {
        let source = MailSource(mail)
        MIMEEntity.withParsed(source.isTooComplex ? source.header : source.bytes) { root in
            readHeader(root)
            guard !source.isTooComplex else { return }
            var body = MailBody()
            text = body.text(of: root)?.text.trimmedLines ?? ""
            files = body.files
            calendars = body.calendars
            otherTexts = body.otherTexts
            // A person may attach a report to their question.
            isReport = isReport || body.hasReport && (isAutomatic || from == nil)
        }
        if source.isTooComplex {
            text = "[This mail is too complex to display. It is attached.]"
            files = [File(name: "mail.eml", mediaType: "message/rfc822", content: Array(source.bytes))]
        }
        reply = MailReply(text, subject: subject)
    }

    /// Replaces the recipients with those of the mail before it was masked.
    mutating func readRecipients(of unmasked: [UInt8]) {
        MIMEEntity.withParsed(MailSource(unmasked).header) { root in readRecipients(root) }
    }

    private mutating func readRecipients(_ root: MIMEEntity) {
        directAddressees = root.mailboxes("To").map(\.address)
        addressees = directAddressees + root.mailboxes("Cc").map(\.address)
        recipients =
            addressees + ["Delivered-To", "X-Original-To", "Envelope-To"].flatMap(root.mailboxes).map(\.address)
    }

    private mutating func readHeader(_ root: MIMEEntity) {
        from = root.mailbox("From") ?? root.mailbox("Sender")
        readRecipients(root)
        replyTo = root.mailbox("Reply-To")
        if let address = replyTo?.address, root.header("List-Post")?.contains(address) == true { replyTo = nil }
        isNotification = root.header("Gala-Notice") != nil
        subject = root.header("Subject") ?? ""
        date = root.header("Date") ?? ""
        messageID = root.messageIDs("Message-ID").first
        references = root.messageIDs("In-Reply-To") + root.messageIDs("References").reversed()
        let origin = MailOrigin(root, from: from?.address ?? "")
        isReport = origin.isReport
        isAutomatic = origin.isAutomatic
        refusesReplies = origin.refusesReplies
        isSuspect = origin.isSuspect
        isRedirected = origin.isRedirected
        isSpam = origin.isSpam
        language = root.header("Content-Language")?.prefix(while: \.isLetter).lowercased()
    }
}

extension StringProtocol {
    var withoutOuterSpace: SubSequence {
        guard let last = lastIndex(where: { !$0.isWhitespace }) else { return prefix(0) }
        return self[...last].drop(while: \.isWhitespace)
    }

    /// The text without spaces at the ends of lines, and with at most one empty line in a row.
    var trimmedLines: String {
        var lines: [SubSequence] = []
        for line in split(separator: "\n", omittingEmptySubsequences: false) {
            let kept = line.lastIndex { !$0.isWhitespace }.map { line[...$0] } ?? line.prefix(0)
            if !kept.isEmpty || lines.last?.isEmpty == false { lines.append(kept) }
        }
        if lines.last?.isEmpty == true { lines.removeLast() }
        return lines.map { String($0) }.joined(separator: "\n")
    }
}
