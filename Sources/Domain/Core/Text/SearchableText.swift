extension String {
    /// The form in which typed text is compared: without the differences that keyboards cause or people ignore.
    ///
    /// It folds case, accents, vowel points, letter width, ligatures, the digits of other scripts, and typographic
    /// apostrophes, quotes, dashes and spaces, and drops invisible characters. `CHILDREN’S CAFÉ` is `children's cafe`.
    ///
    /// Stored keys contain this form, so a change needs a new index. Identifiers have narrower rules of their own: user
    /// names and email addresses.
    package var searchable: String {
        if utf8.allSatisfy({ $0 < 0x80 }) {
            guard utf8.contains(where: { TextFolding.lowercased($0) != $0 }) else { return self }
            return String(unsafeUninitializedCapacity: utf8.count) { buffer in
                for (index, byte) in utf8.enumerated() { buffer[index] = TextFolding.lowercased(byte) }
                return utf8.count
            }
        }
        var text = UnicodeScalarView()
        for scalar in lowercased().decomposed.unicodeScalars { TextFolding.append(scalar, to: &text) }
        return String(text)
    }

    /// The ``searchable`` words, in order. Punctuation separates words, except that apostrophes are dropped:
    /// `Children’s well, 2027` has `childrens`, `well` and `2027`. Each emoji is a word.
    package var searchWords: [String] {
        if utf8.allSatisfy({ $0 < 0x80 }) { return TextFolding.words(ofASCII: self) }
        var words: [String] = []
        var word = UnicodeScalarView()
        func endWord() {
            if !word.isEmpty { words.append(String(word)) }
            word = UnicodeScalarView()
        }
        for scalar in searchable.unicodeScalars where scalar != "'" {
            if TextFolding.isPartOfWord(scalar) {
                word.append(scalar)
                continue
            }
            endWord()
            if !scalar.isASCII, scalar.properties.isEmoji { words.append(String(scalar)) }
        }
        endWord()
        return words
    }
}

/// What somebody typed into a search field. A text matches if it contains each word, in any order.
package struct TextSearch: Hashable, Sendable {
    /// Further words are ignored.
    package static let maxWords = 16

    /// The distinct ``Swift/String/searchWords``.
    package let words: [String]
    /// Whether only punctuation was typed. Then no text matches.
    package let matchesNothing: Bool
    private let patterns: [[UInt8]]

    package init(_ typed: String) {
        words = Self.distinctWords(of: typed)
        patterns = words.map { Array($0.utf8) }
        matchesNothing = words.isEmpty && !typed.searchable.allSatisfy(\.isWhitespace)
    }

    /// Returns the ``words`` of a text.
    package static func distinctWords(of text: String) -> [String] {
        var words: [String] = []
        for word in text.searchWords where words.count < maxWords && !words.contains(word) { words.append(word) }
        return words
    }

    /// Whether nothing was typed. Then every text matches.
    package var isEmpty: Bool { words.isEmpty && !matchesNothing }

    /// Returns whether each word occurs in one of the texts, also as a part of a longer word.
    package func matches(_ texts: [String?]) -> Bool {
        if words.isEmpty { return !matchesNothing }
        var text: [UInt8] = []
        for word in texts.flatMap({ $0?.searchWords ?? [] }) {
            text += word.utf8
            text.append(UInt8(ascii: " "))
        }
        return patterns.allSatisfy { pattern in
            text.indices.contains { text[$0] == pattern[0] && text[$0...].starts(with: pattern) }
        }
    }

    package func matches(_ texts: String?...) -> Bool { matches(texts) }
}

/// The rules of ``Swift/String/searchable`` for one lowercase, decomposed scalar.
private enum TextFolding {
    /// Characters that have no canonical decomposition.
    private static let replacements: [Unicode.Scalar: String] = [
        "ß": "ss", "ø": "o", "đ": "d", "ð": "d", "ł": "l", "ħ": "h", "æ": "ae", "œ": "oe", "þ": "th", "ı": "i",
        "ς": "σ", "µ": "μ", "ſ": "s", "ĳ": "ij", "ŀ": "l", "ª": "a", "º": "o", "¹": "1", "²": "2", "³": "3",
        "ﬀ": "ff", "ﬁ": "fi", "ﬂ": "fl", "ﬃ": "ffi", "ﬄ": "ffl", "ﬅ": "st", "ﬆ": "st", "…": "...",
    ]

    static func append(_ scalar: Unicode.Scalar, to text: inout String.UnicodeScalarView) {
        switch scalar.value {
        case ..<0x80: text.append(scalar)
        // Accents, Hebrew points, Arabic vowel signs and the tatweel, and skin tones.
        case 0x300...0x36F, 0x591...0x5BD, 0x5BF, 0x5C1, 0x5C2, 0x5C7, 0x640, 0x64B...0x65F, 0x670, 0x1F3FB...0x1F3FF:
            break
        case 0xB4, 0x2B9, 0x2BB, 0x2BC, 0x5F3, 0x2018...0x201B, 0x2032: text.append("'")
        case 0xAB, 0xBB, 0x5F4, 0x201C...0x201F, 0x2033: text.append("\"")
        case 0x5BE, 0x2010...0x2015, 0x2212: text.append("-")
        // The full-width forms of ASCII.
        case 0xFF01...0xFF5E: text.append(Unicode.Scalar(UInt8(scalar.value - 0xFEE0)))
        // Bold, italic and script letters: thirteen alphabets of capitals and small letters.
        case 0x1D400...0x1D6A3: text.append(Unicode.Scalar(UInt8(ascii: "a") + UInt8((scalar.value - 0x1D400) % 26)))
        default: appendByProperties(scalar, to: &text)
        }
    }

    private static func appendByProperties(_ scalar: Unicode.Scalar, to text: inout String.UnicodeScalarView) {
        let properties = scalar.properties
        if let plain = replacements[scalar] {
            text.append(contentsOf: plain.unicodeScalars)
        } else if properties.isWhitespace {
            text.append(" ")
        } else if properties.numericType == .decimal, let digit = properties.numericValue {
            text.append(Unicode.Scalar(UInt8(ascii: "0") + UInt8(digit)))
        } else if !properties.isDefaultIgnorableCodePoint {
            text.append(scalar)
        }
    }

    static func lowercased(_ ascii: UInt8) -> UInt8 { ascii &- UInt8(ascii: "A") < 26 ? ascii | 0x20 : ascii }

    /// Most names and addresses are ASCII, and an import splits each of them several times.
    static func words(ofASCII text: String) -> [String] {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: text.utf8.count) { word in
            var words = [String]()
            var length = 0
            func endWord() {
                if length > 0 {
                    words.append(String(decoding: UnsafeBufferPointer(rebasing: word[..<length]), as: UTF8.self))
                }
                length = 0
            }
            for byte in text.utf8 where byte != UInt8(ascii: "'") {
                let lower = lowercased(byte)
                if lower &- UInt8(ascii: "a") < 26 || lower &- UInt8(ascii: "0") < 10 {
                    word[length] = lower
                    length += 1
                } else {
                    endWord()
                }
            }
            endWord()
            return words
        }
    }

    static func isPartOfWord(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.isASCII { return ("a"..."z").contains(scalar) || ("0"..."9").contains(scalar) }
        switch scalar.properties.generalCategory {
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .nonspacingMark,
            .spacingMark, .decimalNumber, .letterNumber, .otherNumber:
            return true
        default: return false
        }
    }
}
