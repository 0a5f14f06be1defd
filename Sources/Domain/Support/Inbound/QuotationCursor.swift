/// Tests whether a quotation consists of known parts in a known order.
///
/// Mail programs wrap lines, add `>` marks, replace punctuation, and write the targets of links and images in brackets.
/// The comparison ignores all of these. Any added letter, digit or emoji makes it fail.
struct QuotationCursor {
    private static let targetSchemes = ["http://", "https://", "mailto:", "tel:", "cid:"]

    private let text: [Unicode.Scalar]
    /// Each offset in ``text`` at which the parts so far can end.
    private var offsets: Set<Int> = [0]

    init(_ quotation: String) { text = Self.significantScalars(of: quotation) }

    /// Whether the quotation begins with the parts so far.
    var isMatching: Bool { !offsets.isEmpty }

    /// Whether the parts so far are the whole quotation.
    var isAtEnd: Bool { offsets.contains(text.count) }

    /// Returns the cursor after a part that must follow.
    func reading(_ part: String) -> Self {
        let scalars = Self.significantScalars(of: part)
        var next = self
        next.offsets = Set(offsets.filter { text[$0...].starts(with: scalars) }.map { $0 + scalars.count })
        return next
    }

    /// Returns the cursor after parts that may each be missing. A part is given as a list of its possible texts.
    func skipping(_ parts: [[String]]) -> Self {
        var next = self
        for variants in parts {
            let ends = variants.flatMap { next.reading($0).offsets }
            next.offsets.formUnion(ends)
        }
        return next
    }

    private static func significantScalars(of text: String) -> [Unicode.Scalar] {
        let lines = text.split(separator: "\n").map { $0.drop { $0 == ">" || $0 == " " } }
        var rest = lines.joined()[...]
        var kept: [Unicode.Scalar] = []
        while let character = rest.popFirst() {
            if character == "<" || character == "[", let end = endOfTarget(in: rest) {
                rest = rest[end...]
            } else {
                kept += character.unicodeScalars.filter(isSignificant)
            }
        }
        return kept
    }

    /// Returns the index of the closing bracket if a text begins with a URL in brackets.
    private static func endOfTarget(in text: Substring) -> Substring.Index? {
        guard targetSchemes.contains(where: { text.hasPrefix($0) }),
            let end = text.firstIndex(where: { "<>[] ".contains($0) }), ">]".contains(text[end])
        else { return nil }
        return end
    }

    private static func isSignificant(_ scalar: Unicode.Scalar) -> Bool {
        // Apple Mail writes this symbol in place of the site's logo.
        if scalar == "\u{FFFC}" { return false }
        let properties = scalar.properties
        return properties.isAlphabetic || properties.numericType != nil || properties.generalCategory == .otherSymbol
    }
}
