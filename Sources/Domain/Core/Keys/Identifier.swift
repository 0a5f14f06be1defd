/// A typed entity id: a number minted by the platform, from 1 to 2^63 − 1. Its string form is decimal.
public protocol Identifier: Hashable, Comparable, Sendable, LosslessStringConvertible {
    var rawValue: UInt64 { get }
    /// Wraps a number without validation. It must be newly minted or come from a trusted source.
    init(_ rawValue: UInt64)
}

extension UInt64 {
    var isValidID: Bool { (1...UInt64(Int64.max)).contains(self) }
}

extension Identifier {
    /// Validates an untrusted number. Returns nil if it is out of range.
    public init?(checking number: UInt64) {
        guard number.isValidID else { return nil }
        self.init(number)
    }

    /// Parses an id. Returns nil unless the text is the canonical form of an id.
    public init?(_ text: String) {
        guard let number = number(inDigits: text.utf8) else { return nil }
        self.init(checking: number)
    }

    public var description: String { String(rawValue) }

    /// Orders numerically, which approximates creation order.
    public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

/// Parses up to 19 decimal digits without a leading zero. Returns nil for any other input.
private func number(inDigits digits: String.UTF8View) -> UInt64? {
    // Nineteen digits cannot overflow a UInt64.
    guard 1...19 ~= digits.count, digits.first != UInt8(ascii: "0") else { return nil }
    var number: UInt64 = 0
    for digit in digits {
        guard UInt8(ascii: "0")...UInt8(ascii: "9") ~= digit else { return nil }
        number = number * 10 + UInt64(digit - UInt8(ascii: "0"))
    }
    return number
}

/// The id of a user.
public struct UserID: Identifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The id of a non-profit organization.
public struct OrganizationID: Identifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The id of an event: a cause or a happening.
public struct EventID: Identifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The id of a ``Transfer``.
public struct TransferID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Identifies a payment. The id encodes the payer's home, in which the payment is stored.
public struct PaymentID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Identifies a refund. The id encodes the home of its payer index entry: that of a refunding event, if there is one.
public struct RefundID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}
