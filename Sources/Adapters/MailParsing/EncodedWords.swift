import CGMime

/// Works around GMime 3.2.13, which joins adjacent base64 words (RFC 2047) and then stops at the first padding.
enum EncodedWords {
    private static let mark = UInt8(ascii: "?")
    private static let equals = UInt8(ascii: "=")
    private static let digits = Array("0123456789ABCDEF".utf8)

    /// Returns a field with its base64 words in the Q encoding, which has no padding, or nil if it needs no repair.
    /// GMime still joins the words, so a character may span two of them.
    static func repaired(_ field: [UInt8]) -> [UInt8]? {
        // A word is five pieces: `…=`, character set, encoding, content, `=…`.
        var pieces = field.split(separator: mark, omittingEmptySubsequences: false)
        let contents = pieces.indices.dropFirst(3).dropLast().filter { index in
            pieces[index - 3].last == equals && pieces[index + 1].first == equals
                && pieces[index - 1].map { $0 | 0x20 } == [UInt8(ascii: "b")]
        }
        guard contents.dropLast().contains(where: { pieces[$0].last == equals }) else { return nil }
        for index in contents {
            pieces[index - 1] = [UInt8(ascii: "Q")]
            pieces[index] =
                decoded(pieces[index]).flatMap { [equals, digits[Int($0 >> 4)], digits[Int($0 & 15)]] }[...]
        }
        return Array(pieces.joined(separator: [mark]))
    }

    private static func decoded(_ base64: ArraySlice<UInt8>) -> [UInt8] {
        let padded = Array(base64) + repeatElement(equals, count: (4 - base64.count % 4) % 4)
        var count: gsize = 0
        let bytes = g_base64_decode(padded.cString, &count)
        defer { g_free(bytes) }
        return Array(UnsafeBufferPointer(start: bytes, count: Int(count)))
    }
}

extension Collection<UInt8> {
    var cString: [CChar] { map(CChar.init(bitPattern:)) + [0] }
}
