package import DomainCore
import DomainPayments

/// The amounts of an order, or the part of them that a refund or a chargeback reverses. In minor units.
package struct OrderBill: Record, Hashable {
    package let currency: Currency
    package internal(set) var baseFee: Int64 = 0
    /// The charge for the billed minutes.
    package internal(set) var time: Int64 = 0
    package internal(set) var surcharge: Int64 = 0
    /// The platform pays the discount, so it does not lower the associate's earnings.
    package internal(set) var discount: Int64 = 0
    package internal(set) var tax: Int64 = 0
    package internal(set) var tip: Int64 = 0
    package internal(set) var commission: Int64 = 0
    package var unknownFields = UnknownFields()

    /// Creates a bill in which every amount is 0.
    package init(_ currency: Currency) { self.currency = currency }

    /// The price before discount, tax and tip.
    package var gross: Int64 { baseFee + time + surcharge }
    /// The amount that the requester pays.
    package var total: Int64 { gross - discount + tax + tip }
    /// The amount that the associate keeps.
    package var earnings: Int64 { gross - commission + tip }
    package var money: Money { Money(total, currency) }

    /// Whether no amount is negative. It is false after subtracting a bill that is not a part of this one.
    var isConsistent: Bool {
        [baseFee, time, surcharge, discount, tax, tip, commission, gross - discount, gross - commission].allSatisfy {
            $0 >= 0
        }
    }

    /// Returns the part of this bill that has the given total. The part for the whole total is the whole bill.
    ///
    /// No amount of the part exceeds this bill's, so the remainder is a bill again, and repeated parts add up exactly.
    func portion(_ amount: Int64) -> OrderBill {
        precondition((0...total).contains(amount), "a portion must be within the total")
        guard amount < total else { return self }
        var part = OrderBill(currency)
        let paid = LargestRemainder.divide(amount, by: [gross - discount, tax, tip])
        part.tax = paid[1]
        part.tip = paid[2]
        part.discount = discount.scaled(by: amount, over: total)
        guard gross > 0 else { return part }
        let items = LargestRemainder.divide(paid[0] + part.discount, by: [baseFee, time, surcharge])
        part.baseFee = items[0]
        part.time = items[1]
        part.surcharge = items[2]
        part.commission = commission.scaled(by: part.gross, over: gross)
        return part
    }

    static func + (a: OrderBill, b: OrderBill) -> OrderBill { a.combined(with: b, +) }

    static func - (a: OrderBill, b: OrderBill) -> OrderBill { a.combined(with: b, -) }

    private func combined(with other: OrderBill, _ operation: (Int64, Int64) -> Int64) -> OrderBill {
        precondition(currency == other.currency, "bills must have the same currency")
        var result = self
        result.baseFee = operation(baseFee, other.baseFee)
        result.time = operation(time, other.time)
        result.surcharge = operation(surcharge, other.surcharge)
        result.discount = operation(discount, other.discount)
        result.tax = operation(tax, other.tax)
        result.tip = operation(tip, other.tip)
        result.commission = operation(commission, other.commission)
        return result
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        currency = try reader.billingCurrency(1)
        baseFee = try reader.billingAmount(2)
        time = try reader.billingAmount(3)
        surcharge = try reader.billingAmount(4)
        discount = try reader.billingAmount(5)
        tax = try reader.billingAmount(6)
        tip = try reader.billingAmount(7)
        commission = try reader.billingAmount(8)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, currency.code)
        for (index, amount) in [baseFee, time, surcharge, discount, tax, tip, commission].enumerated() {
            writer.signed(2 + index, amount == 0 ? nil : amount)
        }
    }
}

extension RecordReader {
    mutating func billingCurrency(_ field: Int) throws(RecordError) -> Currency {
        guard let currency = Currency(try text(field)) else { throw RecordError("field \(field) is not a currency") }
        return currency
    }

    /// Reads an amount that is omitted if it is 0. The bound keeps sums of amounts from overflowing.
    mutating func billingAmount(_ field: Int) throws(RecordError) -> Int64 {
        let amount = try signed(ifPresent: field) ?? 0
        guard (0...Money.greatestAmount).contains(amount) else { throw RecordError("field \(field) is out of range") }
        return amount
    }
}
