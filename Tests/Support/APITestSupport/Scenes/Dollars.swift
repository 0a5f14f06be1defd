import TestAssertions
import Testing

/// Writes and finds amounts in cents, without the product's formatters.
enum Dollars {
    /// For example `12.50`.
    static func decimal(_ cents: Int64) -> String {
        "\(cents / 100)." + (cents % 100 < 10 ? "0" : "") + "\(cents % 100)"
    }

    /// For example `$12.00` or `−$12.00`.
    static func exact(_ cents: Int64) -> String { (cents < 0 ? "−$" : "$") + decimal(abs(cents)) }

    /// For example `$12` or `$12.50`.
    static func short(_ cents: Int64) -> String { cents % 100 == 0 ? "$\(cents / 100)" : exact(cents) }

    /// Returns the amounts of a page or a mail, without the marks of a chart's axis.
    static func amounts(in text: String) -> Set<Int64> {
        let text = text.replacing(#/ days (\$\d+ )+\$0 /#, with: " days ")
        let withSign = text.matches(of: #/\$(\d+)(?:\.(\d\d))?/#).compactMap { Int64(String($0.1) + ($0.2 ?? "00")) }
        let withCode = text.matches(of: #/(\d+)\.(\d\d) USD/#).compactMap { Int64(String($0.1) + $0.2) }
        return Set(withSign).union(withCode)
    }

    /// Returns the numbers with two decimals of a document, in their order and without their signs.
    static func figures(in document: String) -> [Int64] {
        document.matches(of: #/(\d+)\.(\d\d)\b/#).compactMap { Int64(String($0.1) + $0.2) }
    }

    /// Checks that a text states no other amounts, apart from zero.
    static func check(_ text: String, among booked: [Int64], sourceLocation: SourceLocation = #_sourceLocation) {
        let others = amounts(in: text).subtracting(booked).subtracting([0])
        expectEmpty(others, "\(text)", sourceLocation: sourceLocation)
    }

    /// Checks that a text states all of these amounts and no others, apart from zero.
    static func check(_ text: String, exactly booked: [Int64], sourceLocation: SourceLocation = #_sourceLocation) {
        let stated = amounts(in: text).subtracting([0])
        let expected = Set(booked).subtracting([0])
        expectEqual(stated, expected, "\(text)", sourceLocation: sourceLocation)
    }
}
