/// A login name: 1 to 64 ASCII letters, digits, or any of `. _ - + @`.
///
/// Usernames are case-insensitive: `Amelie` cannot sign up if `amelie` exists.
public struct Username: Hashable, Sendable, CustomStringConvertible {
    /// The name as typed at sign-up.
    public let description: String
    /// The lowercased form that is used for comparison.
    public var folded: String { description.lowercased() }

    /// Returns nil if the text is not a valid username.
    public init?(_ text: String) {
        let isPlain = text.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"):
                true
            case UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "-"), UInt8(ascii: "+"), UInt8(ascii: "@"): true
            default: false
            }
        }
        guard isPlain, (1...64).contains(text.utf8.count) else { return nil }
        description = text
    }

    /// Reads `@name` from a field that also takes other ways to name a person. Returns nil without the `@`, because a
    /// bare word may be a first name, which a stranger can have as their username.
    package init?(marked text: String) {
        guard text.hasPrefix("@") else { return nil }
        self.init(String(text.dropFirst()))
    }

    /// Validates a name for a new user. Also rejects all-digit names, which could be mistaken for user ids.
    public init?(new text: String) {
        guard !text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else { return nil }
        self.init(text)
    }
}
