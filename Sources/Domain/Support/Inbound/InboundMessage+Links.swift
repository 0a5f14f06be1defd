extension InboundMessage {
    /// Returns an automatic reply without the links that stand for a guest, which it may quote from a receipt or an
    /// invitation. Its sender never chose to show them to support.
    ///
    /// The original may have them in any encoding, so it is replaced with its header and the text.
    func withoutGuestLinks() -> InboundMessage {
        let whole = ([text] + otherTexts).joined(separator: "\n\n")
        let masked = whole.replacing(#/(?:/rsvps/|/guest/open\?token=)\S+/#, with: "/…")
        guard masked != whole else { return self }
        var message = self
        (message.text, message.replyText, message.otherTexts) = (masked, nil, [])
        message.original =
            headerWithoutContentFields + Array("Content-Type: text/plain; charset=utf-8\n\n\(masked)".utf8)
        return message
    }

    private var headerWithoutContentFields: [UInt8] {
        var (header, rest, isKept) = ([UInt8](), (original ?? [])[...], true)
        while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
            let start = String(decoding: rest[...end].prefix(8), as: UTF8.self).lowercased()
            guard let first = start.first, !first.isNewline else { break }
            if !first.isWhitespace { isKept = start != "content-" }
            if isKept { header += rest[...end] }
            rest = rest[(end + 1)...]
        }
        return header
    }
}
