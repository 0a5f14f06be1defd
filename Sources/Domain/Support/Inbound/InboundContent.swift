import DomainAttachments

/// The text and the files of an inbound message, within the limits of a support message.
///
/// Whatever does not fit is attached as a file, kept in the envelope, or named in the text.
///
/// A text from which Outlook's unmarked history was cut is also attached whole, as `full-text.txt`. Encrypted content
/// and Outlook's `winmail.dat` are shown as files. An email that is too complex to parse is attached as `mail.eml`.
struct InboundContent {
    /// Leaves room for the notes about omitted files.
    private static let textLimit = SupportLimits.textCharacters - 1_000
    private static let namedOmissionsLimit = 5
    private static let omittedTextLimit = 8_000

    let text: String
    let files: [FileUpload]
    /// See ``SupportEnvelope/omittedText``.
    let omittedText: String?
    /// Whether the text is not shortened and all files are attached.
    let isComplete: Bool

    /// - Parameters:
    ///   - match: The case that the message joins, which already has the history that it quotes.
    ///   - hasEnvelope: Whether ``omittedText`` will be stored.
    init(_ message: InboundMessage, joining match: InboundMatcher.Match?, hasEnvelope: Bool, fileBytesLimit: Int) {
        let wanted = InboundText.lines(match == nil ? message.text : message.replyText ?? message.text)
        let whole = ([message.text] + message.otherTexts).joined(separator: "\n\n")
        let omitted = Self.lines(of: InboundText.lines(whole), without: wanted)
        omittedText = omitted.isEmpty ? nil : InboundText.cut(omitted, limit: Self.omittedTextLimit)
        let shown = InboundText.cut(wanted, limit: Self.textLimit)
        // The files of an answer go to the requester, who must not get the agent's quoted history.
        let isAnswer = match?.kind == .answer
        let mayLoseWords = !omitted.isEmpty && (!hasEnvelope || message.hasUnmarkedQuote)
        var candidates = message.files
        if shown != wanted || mayLoseWords && !isAnswer {
            let content = Array((isAnswer ? wanted : whole).utf8)
            candidates.insert(FileUpload(name: "full-text.txt", mediaType: nil, content: content[...]), at: 0)
        }
        var files: [FileUpload] = []
        var notes: [String] = []
        for file in candidates {
            let isSmall = file.content.count <= fileBytesLimit
            if isSmall, files.count < AttachmentLimits.perOwner {
                files.append(file)
            } else {
                let reason = isSmall ? "too many files" : "too large"
                notes.append("[Not attached, \(reason): \(InboundText.line(file.name, limit: 100))]")
            }
        }
        let unnamed = notes.count - Self.namedOmissionsLimit
        if unnamed > 0 { notes[Self.namedOmissionsLimit...] = ["[Not attached: \(unnamed) more]"] }
        self.files = files
        isComplete = shown == wanted && notes.isEmpty
        text = ([shown.isEmpty ? "(no text)" : shown] + notes).joined(separator: "\n\n")
    }

    /// Returns the lines that remain after those of `part` are taken out, in their order.
    private static func lines(of whole: String, without part: String) -> String {
        var taken = part.split(separator: "\n")[...]
        var rest: [Substring] = []
        for line in whole.split(separator: "\n") {
            if line == taken.first { taken.removeFirst() } else { rest.append(line) }
        }
        return rest.joined(separator: "\n").withoutOuterWhitespace
    }
}
