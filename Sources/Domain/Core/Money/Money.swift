/// An amount of a currency, in whole minor units: 1250 USD is 12.50 dollars, 1250 JPY is 1,250 yen.
public struct Money: Hashable, Sendable, CustomStringConvertible {
    /// The amount in minor units; negative for a debt.
    public let amount: Int64
    public let currency: Currency

    /// The maximum amount of one transfer, in minor units.
    public static let greatestAmount: Int64 = 1_000_000_000_000_000

    public init(_ amount: Int64, _ currency: Currency) {
        self.amount = amount
        self.currency = currency
    }

    public static func zero(_ currency: Currency) -> Money { Money(0, currency) }

    /// Returns the sum, or nil if the currencies differ or the sum overflows.
    public func adding(_ other: Money) -> Money? {
        guard currency == other.currency else { return nil }
        let (sum, overflows) = amount.addingReportingOverflow(other.amount)
        return overflows ? nil : Money(sum, currency)
    }

    /// Minor units and currency: `1250 USD`.
    public var description: String { "\(amount) \(currency)" }
}

extension RecordWriter {
    /// Writes money as one field: the amount as eight big-endian bytes, then the currency code.
    public mutating func money(_ field: Int, _ value: Money?) {
        guard let value else { return }
        bytes(field) { bytes in
            bytes.append(bigEndian: UInt64(bitPattern: value.amount))
            value.currency.append(to: &bytes)
        }
    }
}

extension RecordReader {
    /// Reads a required money field.
    public mutating func money(_ field: Int) throws(RecordError) -> Money {
        guard let money = try money(ifPresent: field) else { throw RecordError("field \(field) is missing") }
        return money
    }

    /// Reads an optional money field.
    public mutating func money(ifPresent field: Int) throws(RecordError) -> Money? {
        guard let bytes = try part(ifPresent: field) else { return nil }
        guard bytes.count == 11, let currency = Currency(bytes.suffix(3)) else {
            throw RecordError("field \(field) is not a valid amount of money")
        }
        return Money(Int64(bitPattern: bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }), currency)
    }
}
