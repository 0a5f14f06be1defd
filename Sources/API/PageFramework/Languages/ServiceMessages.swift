import APISiteServices

/// Translates the messages of validation rules and services, which the API defines in English.
///
/// They arrive with their values filled in, so they are matched against ``patterns``. A field's rule is listed as the
/// sentence that ``Form/sentence(_:)`` makes of it.
package enum ServiceMessages {
    /// Returns a message in the page's language, or nil if it has no translation.
    package static func translation(_ message: String) -> String? {
        for (pattern, text) in rewordings {
            guard let values = message == pattern ? [] : arguments(of: message, matching: pattern) else { continue }
            return TranslatableText.fill(tr(key: text), with: values)
        }
        let language = PageLanguage.current
        if language == .english { return message }
        if let known = TextCatalogue.of(language).entries[message]?.first { return known }
        for pattern in patterns {
            guard let arguments = arguments(of: message, matching: pattern) else { continue }
            return TranslatableText.fill(tr(key: pattern), with: arguments)
        }
        return nil
    }

    /// Returns the values of a pattern's placeholders in a message, or nil if the message has another form.
    static func arguments(of message: String, matching pattern: String) -> [String]? {
        let parts = pattern.split(separator: "{", omittingEmptySubsequences: false)
        let literals = parts.dropFirst().map { $0.drop { $0 != "}" }.dropFirst() }
        guard let last = literals.last, message.hasPrefix(parts[0]) else { return nil }
        var rest = message.dropFirst(parts[0].count)
        var arguments: [String] = []
        for literal in literals.dropLast() {
            guard let found = rest.firstRange(of: literal) else { return nil }
            arguments.append(String(rest[..<found.lowerBound]))
            rest = rest[found.upperBound...]
        }
        guard rest.count > last.count, rest.hasSuffix(last) else { return nil }
        return arguments + [String(rest.dropLast(last.count))]
    }
}
