import APISiteServices

/// The translations of the pages' texts into one language, keyed by the English text.
///
/// They are read from the gettext files `Translations/<name>.<language>.po` of all capabilities.
/// `Tests/Lint/translations.py` checks them against the sources.
///
/// Gala does not use libintl, which depends on process-wide locales and on files beside the program.
struct TextCatalogue: Sendable {
    /// One text, or the singular and the plural.
    private(set) var entries: [String: [String]] = [:]

    private static let builtIn = Dictionary(
        uniqueKeysWithValues: Language.allCases.map { ($0, TextCatalogue($0, files: BuiltInFiles.all)) }
    )

    /// A debug build with `GALA_PAGE_FILES` reads the files again for each call.
    static func of(_ language: Language) -> TextCatalogue {
        BuiltInFiles.mayChange ? TextCatalogue(language, files: BuiltInFiles.current) : builtIn[language] ?? .init()
    }

    init() {}

    init(_ language: Language, files: [String: String]) {
        for name in files.keys.sorted() where name.hasSuffix(".\(language.rawValue).po") { add(files[name] ?? "") }
    }

    /// Adds the entries of a PO file. Like gettext, it ignores entries that are empty or marked as fuzzy.
    mutating func add(_ file: String) {
        // The strings of the current entry: `msgid`, then each `msgstr`.
        var strings: [String] = []
        var isFuzzy = false
        var isNextFuzzy = false
        var isSkipping = false
        func finish() {
            if strings.count > 1, !isFuzzy, strings.allSatisfy({ !$0.isEmpty }), entries[strings[0]] == nil {
                entries[strings[0]] = Array(strings.dropFirst())
            }
        }
        for line in file.split(whereSeparator: \.isNewline) {
            if line.hasPrefix("#") {
                if line.hasPrefix("#,"), line.contains("fuzzy") { isNextFuzzy = true }
                if line.hasPrefix("#~") { isNextFuzzy = false }
                continue
            }
            if line.hasPrefix("msgid ") {
                finish()
                strings = []
                isFuzzy = isNextFuzzy
                isNextFuzzy = false
            }
            if line.hasPrefix("msg") {
                isSkipping = !line.hasPrefix("msgid ") && !line.hasPrefix("msgstr")
                if !isSkipping { strings.append("") }
            }
            if !isSkipping, !strings.isEmpty { strings[strings.count - 1] += Self.quotedString(in: line) }
        }
        finish()
    }

    private static func quotedString(in line: Substring) -> String {
        var bytes: [UInt8] = []
        var isEscaped = false
        for byte in line.utf8.drop(while: { $0 != UInt8(ascii: "\"") }).dropFirst() {
            if isEscaped {
                bytes.append(byte == UInt8(ascii: "n") ? 10 : byte == UInt8(ascii: "t") ? 9 : byte)
                isEscaped = false
            } else if byte == UInt8(ascii: "\\") {
                isEscaped = true
            } else if byte == UInt8(ascii: "\"") {
                break
            } else {
                bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Replaces each `[[text]]` in a template's source with its translation.
    func translate(template: String) -> String {
        var result = ""
        var rest = template[...]
        while let open = rest.firstRange(of: "[["), let close = rest[open.upperBound...].firstRange(of: "]]") {
            let key = String(rest[open.upperBound..<close.lowerBound])
            result += rest[..<open.lowerBound] + (entries[key]?.first ?? key)
            rest = rest[close.upperBound...]
        }
        return result + rest
    }
}
