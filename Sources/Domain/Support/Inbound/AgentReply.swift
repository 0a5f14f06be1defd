import DomainAccounts

/// An agent's email without the notification that it quotes.
package struct AgentReply: Sendable {
    /// The first line of an agent's notification. It is one word, so no mail program wraps it.
    package static let marker = "[reply-above-this-line]"
    /// Makes a reply an internal note.
    static let noteMark = "#note"

    let text: String
    /// What was removed from the marker on, without the marker.
    let quotation: String
    /// Whether the email contains ``marker``.
    let hasMarker: Bool
    /// Whether ``text`` may be incomplete, or have words that are not meant for the requester.
    let isDoubtful: Bool
    /// Whether ``text`` or a file has an access link, which was masked on arrival and no longer works.
    let hasMaskedLink: Bool

    package init(text: String, quotation: String = "", hasMarker: Bool, isDoubtful: Bool, hasMaskedLink: Bool = false) {
        self.text = text
        self.quotation = quotation
        self.hasMarker = hasMarker
        self.isDoubtful = isDoubtful
        self.hasMaskedLink = hasMaskedLink
    }

    /// Why an agent must review the text before the requester gets it.
    var reasonToHold: HeldMail.Reason? {
        if isDoubtful { return .unclearQuotation }
        return hasMaskedLink ? .maskedLink : nil
    }

    /// Returns whether ``noteMark`` is on a line without `>`. A notification has it only in quotation marks, because
    /// some mail programs quote without `>`.
    static func marksNote(_ text: String) -> Bool {
        text.split(separator: "\n").contains { line in
            // Notifications of earlier releases end in this phrase.
            guard line.first != ">", !line.hasSuffix("begins with \(noteMark).") else { return false }
            return line.split(whereSeparator: \.isWhitespace).contains(where: isNoteMark)
        }
    }

    /// Returns a text in which ``marksNote(_:)`` finds nothing.
    static func quotingNoteMarks(in text: String) -> String {
        var quoted = ""
        var rest = text[...]
        while !rest.isEmpty {
            let word = rest.prefix { !$0.isWhitespace }
            let space = rest[word.endIndex...].prefix(while: \.isWhitespace)
            quoted += isNoteMark(word) ? "“\(word)”\(space)" : "\(word)\(space)"
            rest = rest[space.endIndex...]
        }
        return quoted
    }

    /// Mail programs write bold and underlined text as `*#note*` and `_#note_`.
    private static func isNoteMark(_ word: Substring) -> Bool {
        word.drop { "*_([".contains($0) }.prefix(noteMark.count).lowercased() == noteMark
    }
}

extension InboundMessage {
    /// A quotation that the agent has changed is not removed.
    var agentReply: AgentReply {
        hasChangedQuotation ? AgentReply(text: text, hasMarker: true, isDoubtful: true) : readAgentReply(text)
    }

    /// Returns whether a tagged address of a mailbox is in `To`, and nobody else but the sender is in `To` or `Cc`.
    func isAddressedOnly(toTagOf mailbox: String) -> Bool {
        let others = Set(addressees.map { FoldedAddress($0).text }).filter { sender != .mail($0) }
        guard others.count == 1, let address = others.first else { return false }
        return address != mailbox && FoldedAddress(address).mailbox == mailbox
            && directAddressees.contains { FoldedAddress($0).text == address }
    }

    /// In the agent's own text the mark counts in any form, except as part of a link.
    var isMarkedAsNote: Bool {
        if AgentReply.marksNote(text) { return true }
        let reply = agentReply
        let words = reply.isDoubtful ? [] : reply.text.lowercased().split(whereSeparator: \.isWhitespace)
        return words.contains { $0.contains(AgentReply.noteMark) && !$0.contains("://") }
    }

    /// Returns the message with the text that an agent's answer or note gets. A note keeps the whole text if removing
    /// the quotation would remove its `#note` mark.
    func fromAgent(as kind: SupportMessage.Kind) -> InboundMessage {
        let reply = agentReply
        let cutsNote = AgentReply.marksNote(text) && !AgentReply.marksNote(reply.text)
        var message = self
        message.replyText = reply.text.isEmpty || kind == .note && cutsNote ? text : reply.text
        return message
    }
}
