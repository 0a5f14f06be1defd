import GalaText

/// URL encoding, decoding and validation for links and forms.
package enum URLText {
    /// Percent-encodes a query value. Everything except ASCII letters, digits, `-`, `.`, `_` and `~` is escaped.
    package static func encoded(_ text: String) -> String {
        PercentEncoding.encode(text.utf8, allowing: .unreserved)
    }

    /// Parses a form body or query (`a=1&b=2`). The last value of a repeated name wins; invalid UTF-8 is repaired.
    package static func fields(_ text: some StringProtocol) -> [String: String] {
        var fields: [String: String] = [:]
        for part in text.split(separator: "&") {
            let pair = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let name = decoded(pair[0])
            let value = pair.count == 2 ? decoded(pair[1]) : ""
            fields[name] = value
        }
        return fields
    }

    private static func decoded(_ text: some StringProtocol) -> String {
        guard let bytes = PercentEncoding.decode(Array(text.utf8), plusIsSpace: true) else { return String(text) }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Returns `text` if it is a path on this site, otherwise `/`. This prevents open redirects.
    package static func local(_ text: String?) -> String {
        guard let text, text.hasPrefix("/"), !text.hasPrefix("//"), !text.contains("\\"), text.utf8.count <= 4_000,
            text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
        else { return "/" }
        return text
    }
}
