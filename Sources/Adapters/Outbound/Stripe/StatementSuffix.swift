import DomainCore

/// The part of a card statement's text that follows the account's prefix.
///
/// <https://docs.stripe.com/get-started/account/statement-descriptors>
enum StatementSuffix {
    /// The text has 22 characters, of which the prefix and its separator take up to 12.
    private static let maxLength = 10

    /// Returns nil if the name has no Latin letter near its start.
    static func text(for name: String?) -> String? {
        let words = (name?.searchWords ?? []).map { $0.filter { $0.isASCII && ($0.isLetter || $0.isNumber) } }
        var text = words.filter { !$0.isEmpty }.joined(separator: " ").prefix(maxLength)
        if text.last == " " { text.removeLast() }
        return text.contains(where: \.isLetter) ? text.uppercased() : nil
    }
}
