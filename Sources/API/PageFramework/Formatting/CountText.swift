import APISiteServices

/// Formats counts for display: `two places`, `13 tickets`.
package enum CountText {
    private static let words = [
        "no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve",
    ]

    /// Returns a count with its noun. Use it only on pages that are always in English.
    ///
    /// - Parameters:
    ///   - one: The singular noun.
    ///   - many: The plural noun; nil appends `s` to the singular.
    package static func of(_ count: Int64, _ one: String, _ many: String? = nil) -> String {
        "\(number(count)) \(count == 1 ? one : many ?? one + "s")"
    }

    /// Spells out small numbers in English. In the other languages they would have to agree with their noun.
    package static func number(_ count: Int64) -> String {
        PageLanguage.current == .english && words.indices.contains(Int(count))
            ? words[Int(count)] : MoneyText.grouped(count.magnitude)
    }

    /// Capitalizes the first letter.
    package static func capital(_ text: String) -> String { text.prefix(1).uppercased() + text.dropFirst() }
}
