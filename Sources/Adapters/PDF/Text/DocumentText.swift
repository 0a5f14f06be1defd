/// Document text that combines built-in strings with user input.
///
///     let line: Words = "A gift to \(event.name)"
///
/// Interpolated input is sanitized and bidi-isolated, so it cannot reorder the surrounding text.
public struct DocumentText: Hashable, Sendable, ExpressibleByStringInterpolation {
    let text: String
    /// True if the whole text is user input, in which case its first letter determines the direction.
    let isWritten: Bool

    private init(_ text: String, isWritten: Bool) {
        self.text = text
        self.isWritten = isWritten
    }

    public init(stringLiteral text: String) { self.init(text, isWritten: false) }

    /// Creates trusted text at run time.
    public init(own text: String) { self.init(text, isWritten: false) }

    /// Creates text from user input.
    ///
    /// - Parameter lines: Whether to keep line breaks instead of replacing them with spaces.
    public init(written text: String, lines: Bool = false) {
        self.init(UserText.cleaned(text, lines: lines), isWritten: true)
    }

    public init(stringInterpolation parts: StringInterpolation) {
        if parts.count == 1, let written = parts.written {
            self.init(written, isWritten: true)
        } else {
            self.init(parts.text, isWritten: false)
        }
    }

    var isEmpty: Bool { text.isEmpty }

    public struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var text = ""
        fileprivate var count = 0
        /// The last interpolated user input.
        fileprivate var written: String?

        public init(literalCapacity: Int, interpolationCount: Int) { text.reserveCapacity(2 * literalCapacity) }

        public mutating func appendLiteral(_ literal: String) {
            guard !literal.isEmpty else { return }
            text += literal
            count += 1
        }

        /// Appends a string as user input.
        public mutating func appendInterpolation(_ written: String) {
            appendInterpolation(DocumentText(written: written))
        }

        public mutating func appendInterpolation(_ other: DocumentText) {
            text += other.isWritten ? UserText.isolated(other.text) : other.text
            if other.isWritten { written = other.text }
            count += 1
        }

        public mutating func appendInterpolation(_ number: Int) {
            text += String(number)
            count += 1
        }
    }
}
