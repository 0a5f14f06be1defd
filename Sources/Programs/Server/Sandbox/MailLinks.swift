/// Extracts URLs from a mail.
enum MailLinks {
    private static let maxLinks = 200

    /// Returns unique URLs, those in the plain text first.
    static func find(text: String, html: String) -> [String] {
        var links: [String] = []
        for link in addresses(text) + references(html) where !links.contains(link) && links.count < maxLinks {
            links.append(link)
        }
        return links
    }

    /// Finds `http://` and `https://` URLs, up to whitespace or a bracket and without trailing punctuation.
    private static func addresses(_ text: String) -> [String] {
        var links: [String] = []
        var rest = text[...]
        while let start = rest.firstRange(of: "http"), links.count < maxLinks {
            var link = rest[start.lowerBound...].prefix { !$0.isWhitespace && !"<>\"".contains($0) }
            rest = rest[start.upperBound...]
            guard isAddress(link) else { continue }
            rest = rest[max(link.endIndex, rest.startIndex)...]
            while let last = link.last, ".,;:!?)'".contains(last) { link.removeLast() }
            if isAddress(link) { links.append(String(link)) }
        }
        return links
    }

    /// The values of `href`.
    private static func references(_ html: String) -> [String] {
        var links: [String] = []
        var rest = html[...]
        while let start = rest.firstRange(of: "href="), links.count < maxLinks {
            rest = rest[start.upperBound...]
            guard let quote = rest.popFirst(), quote == "\"" || quote == "'" else { continue }
            let link = characters(rest.prefix { $0 != quote })
            if isAddress(link[...]) { links.append(link) }
        }
        return links
    }

    static func isAddress(_ text: Substring) -> Bool {
        let start = text.prefix(8).lowercased()
        return (start.hasPrefix("http://") || start == "https://") && text.count > 8
    }

    /// Converts HTML to approximate plain text.
    static func withoutTags(_ html: String) -> String {
        var text = ""
        var rest = html[...]
        while let start = rest.firstIndex(of: "<") {
            text += rest[..<start]
            guard let end = rest[start...].firstIndex(of: ">") else { return characters(text[...]) }
            rest = rest[rest.index(after: end)...]
        }
        return characters((text + rest)[...])
    }

    private static func characters(_ text: Substring) -> String {
        let names = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&nbsp;", " "), ("&amp;", "&")]
        return names.reduce(String(text)) { $0.replacing($1.0, with: $1.1) }
    }
}
