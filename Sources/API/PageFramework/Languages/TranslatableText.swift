import APISiteServices

/// An English text whose interpolations become numbered placeholders: `"Give \(amount)"` has the key `Give {1}`.
package struct TranslatableText: ExpressibleByStringInterpolation, Sendable {
    package struct StringInterpolation: StringInterpolationProtocol {
        var key = ""
        var arguments: [String] = []

        package init(literalCapacity: Int, interpolationCount: Int) {}

        package mutating func appendLiteral(_ literal: String) { key += literal }

        package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
            arguments.append(value.description)
            key += "{\(arguments.count)}"
        }
    }

    let key: String
    let arguments: [String]

    package init(stringLiteral key: String) {
        self.key = key
        arguments = []
    }

    package init(stringInterpolation text: StringInterpolation) {
        key = text.key
        arguments = text.arguments
    }

    /// Fills in the placeholders in one pass, so braces in an argument stay text.
    static func fill(_ pattern: String, with arguments: [String], count: String? = nil) -> String {
        if arguments.isEmpty, count == nil { return pattern }
        let parts = pattern.utf8.split(separator: UInt8(ascii: "{"), omittingEmptySubsequences: false)
        var text = String(decoding: parts[0], as: UTF8.self)
        for part in parts.dropFirst() {
            let name = String(decoding: part.prefix { $0 != UInt8(ascii: "}") }, as: UTF8.self)
            let argument = Int(name).flatMap { (1..<arguments.count + 1).contains($0) ? arguments[$0 - 1] : nil }
            if let value = name == "n" ? count : argument {
                text += value + String(decoding: part.dropFirst(name.utf8.count + 1), as: UTF8.self)
            } else {
                text += "{" + String(decoding: part, as: UTF8.self)
            }
        }
        return text
    }
}

/// Returns a text in the page's language, or in English if the catalogue lacks it. The result is plain text.
///
///     tr("You gave \(amount) to \(cause).")
package func tr(_ text: TranslatableText) -> String { TranslatableText.fill(tr(key: text.key), with: text.arguments) }

/// Returns the singular or the plural, as the page's language requires. `{n}` stands for the count.
///
///     tr(count, "{n} ticket for \(event)", "{n} tickets for \(event)")
package func tr(_ count: some BinaryInteger, _ one: TranslatableText, _ other: TranslatableText) -> String {
    let language = PageLanguage.current
    var pattern = count == 1 ? one.key : other.key
    if language != .english, let forms = TextCatalogue.of(language).entries[one.key], forms.count == 2 {
        pattern = forms[count == 1 || count == 0 && language == .french ? 0 : 1]
    }
    let number = (count < 0 ? "−" : "") + MoneyText.grouped(UInt64(clamping: count.magnitude))
    return TranslatableText.fill(pattern, with: other.arguments, count: number)
}

/// Translates a text that is not a literal here, and that ``trKey(_:)`` marks elsewhere.
package func tr(key: String) -> String {
    let language = PageLanguage.current
    return language == .english ? key : TextCatalogue.of(language).entries[key]?.first ?? key
}

/// Marks a text for the catalogues without translating it, for a constant that outlives a request.
package func trKey(_ key: String) -> String { key }
