/// Masks the links and reply addresses in Gala's mail that act as their recipient, which replies and forwarded mails
/// quote.
///
/// It overwrites each token with `x` in the unparsed mail, and changes no other byte. The original and everything that
/// is parsed from it, including HTML and attached mails, are therefore masked alike.
///
/// A link that is written with HTML entities stays in the original and in attached files. Masking invalidates a
/// signature or checksum that covers the link.
package enum AccessLinks {
    /// Returns whether the `+tag` of an address is a secret. Its form does not tell, because message ids look alike.
    package typealias TagTest = @Sendable (String) -> Bool

    private struct Link {
        let path: [UInt8]
        /// A token that ends sooner at the end of a line was wrapped.
        let tokenLength: Int
        /// Characters that its tokens never have, and that therefore mark another site's link.
        let foreignCharacters: [UInt8]

        init(_ path: String, tokenLength: Int, foreignCharacters: String = "") {
            self.path = Array(path.utf8)
            self.tokenLength = tokenLength
            self.foreignCharacters = Array(foreignCharacters.utf8)
        }
    }

    private static let links = [
        Link("confirm-email?token", tokenLength: 43),
        Link("guest/open?token", tokenLength: 55),
        Link("guest/sign-in?token", tokenLength: 42),
        Link("invitation?code", tokenLength: 64),
        Link("password-reset#token", tokenLength: 43),
        Link("restore-email?token", tokenLength: 43),
        Link("rsvps/", tokenLength: 42, foreignCharacters: "-_"),
        Link("setup?token", tokenLength: 32),
        Link("v1/calendars/", tokenLength: 40),
        Link("v1/unsubscribe/", tokenLength: 34),
    ]
    /// Anything shorter belongs to another site's link.
    private static let minTokenLength = 20
    /// Two ids and their MAC in base 32.
    private static let tagLength = 42
    /// An attached mail in base 64 may have parts in base 64.
    private static let depthLimit = 4

    /// Takes linear time. For mail, servers call ``MailParser/parse(_:masking:)``.
    package static func masked(_ bytes: [UInt8], isSecretTag: TagTest = { _ in false }) -> [UInt8] {
        masked(bytes, depth: 0, isSecretTag: isSecretTag) { _ in }
    }

    package static func masked(text: String, isSecretTag: TagTest = { _ in false }) -> String {
        String(decoding: masked(Array(text.utf8), isSecretTag: isSecretTag), as: UTF8.self)
    }

    /// Returns whether a text or an attached mail has a link whose token was overwritten.
    package static func hasMaskedLink(_ bytes: [UInt8]) -> Bool {
        var isFound = false
        let noTag: TagTest = { _ in false }
        _ = masked(bytes, depth: 0, isSecretTag: noTag) { token in
            if token.count(where: { $0 == UInt8(ascii: "x") }) >= minTokenLength { isFound = true }
        }
        return isFound
    }

    private static func masked(
        _ bytes: [UInt8],
        depth: Int,
        isSecretTag: TagTest,
        onToken: ([UInt8]) -> Void
    ) -> [UInt8] {
        var result = bytes
        var index = 0
        var endOfRun = 0
        while index < bytes.count {
            switch bytes[index] {
            case UInt8(ascii: "/"), UInt8(ascii: "+"), UInt8(ascii: "%"), UInt8(ascii: "="):
                let positions = secretTag(at: index, in: bytes, isSecretTag) ?? token(ofLinkAt: index, in: bytes)
                if !positions.isEmpty { onToken(positions.map { bytes[$0] }) }
                for position in positions { result[position] = UInt8(ascii: "x") }
            case UInt8(ascii: "\n"), UInt8(ascii: "?"):
                guard index >= endOfRun, depth < depthLimit, let run = Base64Run(after: index, in: bytes) else { break }
                let content = masked(run.content, depth: depth + 1, isSecretTag: isSecretTag, onToken: onToken)
                if content != run.content { run.write(content, to: &result) }
                endOfRun = run.end
            default: break
            }
            index += 1
        }
        return result
    }

    /// Returns the positions of the tag's characters, or nil if no secret tag follows a plus sign at `index`.
    private static func secretTag(at index: Int, in bytes: [UInt8], _ isSecret: TagTest) -> [Int]? {
        guard var scanner = LinkScanner(after: "+", at: index, in: bytes) else { return nil }
        let positions = scanner.token(expectedLength: tagLength)
        guard positions.count == tagLength else { return nil }
        return isSecret(String(decoding: positions.map { bytes[$0] }, as: UTF8.self)) ? positions : nil
    }

    /// Returns the positions of the token's characters, or none if no link's path begins at `index`.
    private static func token(ofLinkAt index: Int, in bytes: [UInt8]) -> [Int] {
        guard let start = LinkScanner(after: "/", at: index, in: bytes) else { return [] }
        var probe = start
        probe.skipLineWrap()
        let first = probe.next()
        for link in links where link.path.first == first {
            var scanner = start
            guard scanner.skip(wrapped: link.path) else { continue }
            let positions = scanner.token(expectedLength: link.tokenLength)
            let isForeign = positions.prefix(minTokenLength).contains { link.foreignCharacters.contains(bytes[$0]) }
            return positions.count >= minTokenLength && !isForeign ? positions : []
        }
        return []
    }
}
