/// The pattern of `like`: `%` matches any text, and `_` one code point. Case is ignored.
struct LikePattern: Sendable {
    private let pattern: [Unicode.Scalar]

    init(_ text: String) { pattern = Array(text.lowercased().unicodeScalars) }

    /// Backtracks only to the latest `%`, so the work is at most the product of the two lengths.
    func matches(_ text: String) -> Bool {
        let text = Array(text.lowercased().unicodeScalars)
        var next = (pattern: 0, text: 0)
        var retry: (pattern: Int, text: Int)?
        while next.text < text.count {
            let wanted = next.pattern < pattern.count ? pattern[next.pattern] : nil
            if wanted == "%" {
                next.pattern += 1
                retry = next
            } else if wanted == "_" || wanted == text[next.text] {
                next = (next.pattern + 1, next.text + 1)
            } else if let last = retry {
                next = (last.pattern, last.text + 1)
                retry = next
            } else {
                return false
            }
        }
        return pattern[next.pattern...].allSatisfy { $0 == "%" }
    }
}
