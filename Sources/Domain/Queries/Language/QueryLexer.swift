/// A position in the text of a query.
struct QueryPosition: Hashable, Comparable, Sendable {
    /// The number of code points before it.
    var offset = 0
    var line = 1
    var column = 1

    static func < (a: QueryPosition, b: QueryPosition) -> Bool { a.offset < b.offset }
}

/// A word, literal or symbol of a query.
struct QueryToken: Sendable {
    enum Kind: Hashable, Sendable {
        /// A keyword or a name, in lowercase.
        case word(String)
        case number(Int64)
        /// A number with decimals.
        case amount(MajorAmount)
        case text(String)
        /// A word that follows a colon, in lowercase.
        case parameter(String)
        case symbol(String)
        /// Malformed input. It is a token, so that the parser can report an earlier error first.
        case invalid(reason: String)
        case end
    }

    let kind: Kind
    let position: QueryPosition
    /// The token as written.
    let spelling: String

    /// The offset of the code point after it.
    var end: Int { position.offset + spelling.unicodeScalars.count }
}

/// Splits a query into tokens.
struct QueryLexer {
    private let scalars: [Unicode.Scalar]
    private var position = QueryPosition()

    init(_ text: String) { scalars = Array(text.unicodeScalars.prefix(QueryPlan.maxCharacters + 1)) }

    /// Returns the tokens. The last one, and no other, is `end` or `invalid`.
    ///
    /// - Throws: If the text is too long.
    consuming func tokens() throws(QueryError) -> [QueryToken] {
        guard scalars.count <= QueryPlan.maxCharacters else {
            for _ in 0..<QueryPlan.maxCharacters { advance() }
            throw QueryError(.syntax, "A query has at most 4,000 characters.", at: position)
        }
        var tokens: [QueryToken] = []
        while true {
            skipBlanksAndComments()
            var start = position
            let kind = startsNegativeNumber(after: tokens.last) ? scanNumber() : scan(&start)
            tokens.append(QueryToken(kind: kind, position: start, spelling: text(since: start)))
            switch kind {
            case .end, .invalid: return tokens
            default: continue
            }
        }
    }

    private mutating func skipBlanksAndComments() {
        while true {
            while peek()?.properties.isWhitespace == true { advance() }
            guard peek() == "-", peek(1) == "-" else { return }
            while let next = peek(), next != "\n", next != "\r" { advance() }
        }
    }

    /// After a value, a minus subtracts.
    private func startsNegativeNumber(after previous: QueryToken?) -> Bool {
        guard case .symbol(let symbol) = previous?.kind, symbol != ")" else { return false }
        return peek() == "-" && peek(1)?.isDigit == true
    }

    /// - Parameter start: Moved to the end of the text if that ends within the token.
    private mutating func scan(_ start: inout QueryPosition) -> QueryToken.Kind {
        guard let first = peek() else { return .end }
        if first.isDigit { return scanNumber() }
        if first.isWordPart { return .word(scanWord()) }
        if first.isQuote {
            if let text = scanText() { return .text(text) }
            defer { start = position }
            return .invalid(
                reason: "The text that begins in line \(start.line), column \(start.column) has no closing '."
            )
        }
        advance()
        switch (first, peek()) {
        case (":", let next?) where next.isWordPart: return .parameter(scanWord())
        case ("<", "="), (">", "="), ("!", "="), ("<", ">"), ("=", "="):
            advance()
            return .symbol(text(since: start))
        case _ where "<>=(),;+-*/%".unicodeScalars.contains(first): return .symbol(String(first))
        case ("\"", _), ("“", _), ("”", _), ("„", _):
            return .invalid(reason: "Text goes in single quotes, such as 'EUR'. Names have no quotes.")
        case _ where first.properties.generalCategory == .currencySymbol:
            return .invalid(reason: "Write an amount without “\(first)”, such as 12.50.")
        case _ where first.properties.isGraphemeBase:
            return .invalid(reason: "“\(first)” is not part of the query language.")
        default:
            let digits = String(first.value, radix: 16, uppercase: true)
            let padding = String(repeating: "0", count: max(0, 4 - digits.count))
            return .invalid(reason: "The character U+\(padding)\(digits) is not part of the query language.")
        }
    }

    private mutating func scanWord() -> String {
        let start = position
        while peek()?.isWordPart == true { advance() }
        return text(since: start).lowercased()
    }

    /// Consumes what looks like one number to its author, so that `1.2.3` or a bare date gets a specific message.
    private mutating func scanNumber() -> QueryToken.Kind {
        let start = position
        let shape = String(scalars[start.offset...].prefix(10).map { $0.isDigit ? "0" : Character($0) })
        if shape == "0000-00-00" { return .invalid(reason: "Dates go in single quotes, such as '2027-03-28'.") }
        advance()
        while let next = peek(), next.isWordPart || next == "." { advance() }
        let spelling = text(since: start)
        if let number = Int64(spelling) { return .number(number) }
        if let amount = MajorAmount(spelling) { return .amount(amount) }
        let rest = spelling.unicodeScalars.dropFirst()
        if rest.contains(".") {
            return .invalid(
                reason: "An amount has at most 15 digits, a point and one to three decimals, such as 12.50."
            )
        }
        return .invalid(reason: rest.allSatisfy(\.isDigit) ? "The number is too large." : "This is not a number.")
    }

    /// Returns nil if the closing quote is missing.
    ///
    /// Phones replace `'` with typographic quotes. They close only a text that one of them has opened, so that
    /// `'Ada’s gala'` keeps its apostrophe.
    private mutating func scanText() -> String? {
        let isTypographic = peek() != "'"
        func closes(_ scalar: Unicode.Scalar?) -> Bool { isTypographic ? scalar?.isQuote == true : scalar == "'" }
        advance()
        var text = ""
        while let next = peek() {
            advance()
            if closes(next) {
                guard closes(peek()) else { return text }
                advance()
            }
            text.unicodeScalars.append(next)
        }
        return nil
    }

    private func peek(_ ahead: Int = 0) -> Unicode.Scalar? {
        position.offset + ahead < scalars.count ? scalars[position.offset + ahead] : nil
    }

    private mutating func advance() {
        let endsLine = peek() == "\n" || peek() == "\r" && peek(1) != "\n"
        position.offset += 1
        (position.line, position.column) = endsLine ? (position.line + 1, 1) : (position.line, position.column + 1)
    }

    private func text(since start: QueryPosition) -> String {
        String(String.UnicodeScalarView(scalars[start.offset..<position.offset]))
    }
}

extension Unicode.Scalar {
    fileprivate var isDigit: Bool { ("0"..."9").contains(self) }

    fileprivate var isWordPart: Bool { properties.isXIDContinue }

    fileprivate var isQuote: Bool { self == "'" || self == "‘" || self == "’" || self == "‚" }
}
