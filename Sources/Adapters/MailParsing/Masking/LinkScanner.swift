/// Reads a link in an unparsed mail, through the encodings of mail clients and link checkers: quoted-printable, percent
/// encoding, encoded words, UTF-16, wrapped lines and Gmail's `<wbr>`.
struct LinkScanner {
    /// Bounds the gap between two characters, which keeps the scan of a mail linear.
    private static let gapLimit = 20
    private static let wordBreak = Array("<wbr>".utf8)

    private let bytes: [UInt8]
    private var index: Int
    /// Whether the last character was written as `=XX` or `%XX`.
    private var wasEscaped = false

    /// Returns nil unless the character is at `index`, in any encoding.
    init?(after character: Unicode.Scalar, at index: Int, in bytes: [UInt8]) {
        self.bytes = bytes
        self.index = index
        guard nextUnescaped() == UInt8(ascii: character) else { return nil }
    }

    mutating func next() -> UInt8? {
        var ahead = self
        if Self.wordBreak.allSatisfy({ ahead.nextByte() == $0 }) { self = ahead }
        return nextUnescaped()
    }

    mutating func skip(wrapped text: [UInt8]) -> Bool {
        for expected in text {
            skipLineWrap()
            guard next() == expected else { return false }
        }
        return true
    }

    /// Skips at most one line break, with the spaces and quotation marks around it.
    mutating func skipLineWrap() {
        var ahead = self
        var lineBreaks = 0
        for _ in 0..<Self.gapLimit {
            guard let byte = ahead.next(), " >\r\n".utf8.contains(byte) else { return }
            if byte == UInt8(ascii: "\n") { lineBreaks += 1 }
            if lineBreaks == 1 { self = ahead }
        }
    }

    /// Returns the positions of a token's unescaped characters. An equals sign may precede it.
    mutating func token(expectedLength: Int) -> [Int] {
        skipLineWrap()
        skipEqualsSign()
        var positions: [Int] = []
        var length = 0
        while true {
            if length < expectedLength { skipLineWrap() }
            guard let byte = next(), Self.isInToken(byte) else { return positions }
            if !wasEscaped { positions.append(index - 1) }
            length += 1
        }
    }

    /// A literal one looks like an escape before two hexadecimal digits, and like a soft break at the end of a line.
    private mutating func skipEqualsSign() {
        var ahead = self
        if ahead.next() == UInt8(ascii: "=") {
            self = ahead
            return
        }
        if let position = bytes[index...].prefix(3).firstIndex(where: { $0 != 0 }), bytes[position] == UInt8(ascii: "=")
        {
            index = position + 1
        }
    }

    private mutating func nextUnescaped() -> UInt8? {
        wasEscaped = false
        let byte = nextByte()
        guard byte == UInt8(ascii: "=") || byte == UInt8(ascii: "%") else { return byte }
        var ahead = self
        guard let high = ahead.nextHexDigit(), let low = ahead.nextHexDigit() else { return byte }
        index = ahead.index
        wasEscaped = true
        return high << 4 | low
    }

    private mutating func nextHexDigit() -> UInt8? {
        nextByte().flatMap { Character(Unicode.Scalar($0)).hexDigitValue }.map { UInt8($0) }
    }

    /// Skips soft line breaks, the gaps between encoded words, and the zero bytes of UTF-16.
    private mutating func nextByte() -> UInt8? {
        for _ in 0..<Self.gapLimit {
            guard index < bytes.count else { return nil }
            let byte = bytes[index]
            if byte == UInt8(ascii: "="), let end = bytes.endOfLineBreak(at: index + 1) {
                index = end
            } else if let end = bytes.endOfGapBetweenEncodedWords(at: index) {
                index = end
            } else {
                index += 1
                if byte != 0 { return byte }
            }
        }
        return nil
    }

    private static func isInToken(_ byte: UInt8) -> Bool {
        let character = Character(Unicode.Scalar(byte))
        return character.isASCII && (character.isLetter || character.isNumber || character == "-" || character == "_")
    }
}

extension [UInt8] {
    func endOfLineBreak(at index: Int) -> Int? {
        let last = index < count && self[index] == UInt8(ascii: "\r") ? index + 1 : index
        return last < count && self[last] == UInt8(ascii: "\n") ? last + 1 : nil
    }

    /// Returns the end of `?= =?utf-8?Q?` (RFC 2047), if such a gap begins at `index`.
    func endOfGapBetweenEncodedWords(at index: Int) -> Int? {
        let mark = UInt8(ascii: "?")
        guard self[index] == mark, self[index...].starts(with: "?=".utf8) else { return nil }
        let word = self[(index + 2)...].prefix(40).drop { $0 <= UInt8(ascii: " ") }
        guard word.starts(with: "=?".utf8) else { return nil }
        let encoding = word.dropFirst(2).drop { $0 != mark }.prefix(3)
        return encoding.count == 3 && encoding.last == mark ? encoding.endIndex : nil
    }
}
