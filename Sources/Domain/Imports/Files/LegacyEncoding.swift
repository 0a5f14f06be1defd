/// How bytes that are not UTF-8 are read. The raw values are Windows code pages, and are persisted.
package enum LegacyEncoding: UInt64, Hashable, Sendable, CaseIterable {
    case western = 1252
    case centralEuropean = 1250
    case latin9 = 28605

    package var name: String { self == .latin9 ? "iso-8859-15" : "windows-\(rawValue)" }

    /// The characters from 0x80 on. A space stands for a byte that has no character.
    private static let windows1252 =
        Array("€ ‚ƒ„…†‡ˆ‰Š‹Œ Ž  ‘’“”•–—˜™š›œ žŸ".unicodeScalars)
        + (0xA0...0xFF as ClosedRange<UInt8>).map(Unicode.Scalar.init)
    private static let windows1250 = Array(
        ("€ ‚ „…†‡ ‰Š‹ŚŤŽŹ ‘’“”•–— ™š›śťžź\u{A0}ˇ˘Ł¤Ą¦§¨©Ş«¬\u{AD}®Ż°±˛ł´µ¶·¸ąş»Ľ˝ľż"
            + "ŔÁÂĂÄĹĆÇČÉĘËĚÍÎĎĐŃŇÓÔŐÖ×ŘŮÚŰÜÝŢßŕáâăäĺćçčéęëěíîďđńňóôőö÷řůúűüýţ˙").unicodeScalars
    )
    private static let iso885915: [Unicode.Scalar] = {
        let changed = Dictionary(uniqueKeysWithValues: zip("¤¦¨´¸¼½¾".unicodeScalars, "€ŠšŽžŒœŸ".unicodeScalars))
        // ISO 8859-15 has only control characters from 0x80 to 0x9F.
        return Array(repeating: " ", count: 32) + windows1252.dropFirst(32).map { changed[$0] ?? $0 }
    }()

    private var characters: [Unicode.Scalar] {
        switch self {
        case .western: Self.windows1252
        case .centralEuropean: Self.windows1250
        case .latin9: Self.iso885915
        }
    }

    func character(_ byte: UInt8) -> Unicode.Scalar {
        byte < 0x80 ? Unicode.Scalar(byte) : characters[Int(byte) - 0x80]
    }

    /// Returns a text as it would have been read in another encoding.
    func reread(_ text: String, as other: LegacyEncoding) -> String {
        let scalars = text.unicodeScalars.map { scalar in
            scalar.isASCII ? scalar : characters.firstIndex(of: scalar).map { other.characters[$0] } ?? scalar
        }
        return String(String.UnicodeScalarView(scalars))
    }

    /// Guesses the encoding from the letters around the bytes that the encodings read differently. Fails for UTF-8.
    package init?(detectingIn text: [UInt8]) {
        guard text.contains(where: { $0 >= 0x80 }) else { return nil }
        // The first part of a file may end within a character.
        let isCut = text.count == GiftImport.partBytes
        var isLegacy = false
        var score = 0
        var suggestsLatin9 = false
        var excludesLatin9 = false
        for word in text.split(whereSeparator: { $0 < 0x80 && !(97...122).contains($0 | 0x20) })
        where word.contains(where: { $0 >= 0x80 }) && !(isCut && word.endIndex == text.count) {
            guard String(validating: word, as: UTF8.self) == nil else { continue }
            isLegacy = true
            // Latin-9 is suggested by the sign € or a word with œ, Š or š, which Windows-1252 reads as ¤, ½, ¦ and ¨.
            let hasLetter = word.count > 3 && word.contains { [0xBD, 0xA6, 0xA8].contains($0) }
            suggestsLatin9 = suggestsLatin9 || hasLetter || word.contains(0xA4)
            excludesLatin9 = excludesLatin9 || word.contains { (0x80..<0xA0).contains($0) }
            let padded = [32] + word.map { $0 < 0x80 || $0 >= 0xC0 && $0 < 0xDF ? $0 | 0x20 : $0 } + [32]
            for index in padded.indices where padded[index] >= 0x80 {
                score += Self.evidence(padded[index], after: padded[index - 1], before: padded[index + 1])
            }
        }
        guard isLegacy else { return nil }
        self = suggestsLatin9 && !excludesLatin9 ? .latin9 : score > 0 ? .centralEuropean : .western
    }

    /// Returns a positive score for a spelling of Polish, Czech, Slovak, Hungarian, Croatian or Romanian, and a
    /// negative score for a spelling of a western language. The letters are in lower case.
    private static func evidence(_ byte: UInt8, after previous: UInt8, before next: UInt8) -> Int {
        let isVowel = "aeiou\u{E1}\u{ED}".unicodeScalars.contains(Unicode.Scalar(next))
        switch byte {
        // Ť Ź ť ź Ą Ż ł ą ľ ż ţ, which are symbols or rare in the west.
        case 0x8D, 0x8F, 0x9D, 0x9F, 0xA5, 0xAF, 0xB3, 0xB9, 0xBE, 0xFE: return previous != 32 || next != 32 ? 2 : 0
        case 0xBF: return previous != 32 ? 2 : 0
        // Ł or £, ş or º.
        case 0xA3, 0xAA, 0xBA: return next != 32 ? 2 : 0
        // ś or the œ of `cœur`.
        case 0x8C, 0x9C: return next == UInt8(ascii: "u") ? -1 : 2
        // š ž ý in both, and the ending `-ová`.
        case 0x8A, 0x8E, 0x9A, 0x9E, 0xFD: return 1
        case 0xE1: return previous == UInt8(ascii: "v") && next == 32 ? 1 : 0
        // à and å, as ŕ and ĺ are very rare.
        case 0xE0, 0xE5: return -2
        // č or è, ř or ø, ń or ñ.
        case 0xE8: return isVowel || previous == 32 || next == UInt8(ascii: "k") ? 1 : next == 32 ? 0 : -1
        case 0xF8: return isVowel ? 1 : -1
        case 0xF1: return isVowel ? -1 : 1
        // ě or ì, ů or ù, which end a word in Italian.
        case 0xEC, 0xF9: return next == 32 ? -1 : 1
        // ć or æ, ő or õ, ă or ã.
        case 0xE6: return next == 32 ? 1 : -1
        case 0xF5: return next == UInt8(ascii: "e") ? -1 : 1
        case 0xE3: return "eos".utf8.contains(next) ? -1 : next == 32 ? 0 : 1
        default: return 0
        }
    }
}
