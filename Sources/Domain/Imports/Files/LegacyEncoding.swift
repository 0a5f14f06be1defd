package import DomainCore
import Glibc  // impure: only for `iconv`, whose result depends on nothing but its arguments.

/// An encoding with one byte for each character. Nothing in a file names its encoding, so a person chooses it: see
/// ``EncodingSurvey``.
///
/// The raw values are Windows code pages, and are persisted. The cases are in the order in which they are offered.
package enum LegacyEncoding: UInt64, Hashable, Sendable, CaseIterable {
    case western = 1252
    case centralEuropean = 1250
    case latin9 = 28605
    case macRoman = 10000
    case dos = 850
    case baltic = 1257
    case turkish = 1254
    case cyrillic = 1251
    case greek = 1253
    case hebrew = 1255
    case arabic = 1256

    /// The name in the API, which `iconv` also knows.
    package var name: String {
        switch self {
        case .latin9: "iso-8859-15"
        case .macRoman: "macintosh"
        case .dos: "ibm850"
        default: "windows-\(rawValue)"
        }
    }

    package var title: String {
        switch self {
        case .western: "Western European"
        case .centralEuropean: "Central European"
        case .latin9: "Latin-9"
        case .macRoman: "Mac Roman"
        case .dos: "DOS"
        case .baltic: "Baltic"
        case .turkish: "Turkish"
        case .cyrillic: "Cyrillic"
        case .greek: "Greek"
        case .hebrew: "Hebrew"
        case .arabic: "Arabic"
        }
    }

    /// Returns the text of a choice among encodings.
    package func label(beside sample: String) -> String { "\(sample) · \(title)" }

    /// Whether imports below feature level 9 could have this encoding. They read an undefined byte as a space.
    var predatesLevel9: Bool { [.western, .centralEuropean, .latin9].contains(self) }

    /// Returns nil if the encoding has no character for the byte.
    func character(_ byte: UInt8) -> Unicode.Scalar? {
        byte < 0x80 ? Unicode.Scalar(byte) : Self.upperHalves[self]?[Int(byte) - 0x80]
    }

    /// Returns nil if the encoding lacks one of the text's characters.
    func bytes(of text: String) -> [UInt8]? {
        guard let upperHalf = Self.upperHalves[self] else { return nil }
        var bytes: [UInt8] = []
        for scalar in text.unicodeScalars {
            guard let byte = scalar.isASCII ? Int(scalar.value) : upperHalf.firstIndex(of: scalar).map({ $0 + 0x80 })
            else { return nil }
            bytes.append(UInt8(byte))
        }
        return bytes
    }

    func decodes(_ bytes: some Sequence<UInt8>) -> Bool { bytes.allSatisfy { character($0) != nil } }

    /// - Throws: `invalid` if this machine lacks the module with which `iconv` reads the encoding.
    package func requireModule() throws(DomainError) {
        guard Self.upperHalves[self] == nil else { return }
        let rule = "must be in UTF-8, because this server lacks the module of iconv for \(name)"
        throw .invalid("/file", "not-decodable", rule)
    }

    /// The characters from 0x80 on, so that the cells of a large file need no call to `iconv`.
    private static let upperHalves = Dictionary(
        uniqueKeysWithValues: allCases.compactMap { encoding in encoding.loadUpperHalf().map { (encoding, $0) } }
    )

    private func loadUpperHalf() -> [Unicode.Scalar?]? {
        guard let converter = iconv_open("UTF-8", name), Int(bitPattern: converter) != -1 else { return nil }
        defer { iconv_close(converter) }
        return (0x80...UInt8.max).map { byte in
            // A file never means a control character here. Such a byte shows that the file has another encoding.
            Self.convert(byte, with: converter).flatMap { $0.properties.generalCategory == .control ? nil : $0 }
        }
    }

    private static func convert(_ byte: UInt8, with converter: iconv_t) -> Unicode.Scalar? {
        var input = CChar(bitPattern: byte)
        let text = withUnsafeMutablePointer(to: &input) { input in
            withUnsafeTemporaryAllocation(of: CChar.self, capacity: 16) { output in
                var source = Optional(input)
                var sourceBytes = 1
                var target = output.baseAddress
                var freeBytes = output.count
                _ = iconv(converter, &source, &sourceBytes, &target, &freeBytes)
                // The converter holds back a letter that an accent could follow, until it is flushed.
                _ = iconv(converter, nil, nil, &target, &freeBytes)
                return String(decoding: output.dropLast(freeBytes).map { UInt8(bitPattern: $0) }, as: UTF8.self)
            }
        }
        return text.unicodeScalars.first
    }
}
