package import DomainCore
import DomainDonors

/// Money that undoing its import has left in the books: a gift, a payment for tickets, or a line's deposit, bounce,
/// refund or Gift Aid payment.
package struct KeptMoney: Record, Hashable {
    /// What relies on the money. The raw values are persisted.
    package enum Reason: UInt64, Hashable, Sendable, CaseIterable {
        case otherImport = 1
        /// The money is part of a recorded bank deposit.
        case deposit
        /// A receipt or statement that the donor has, a Gift Aid claim, or the email that a buyer's order is paid.
        case document
        /// Staff have since refunded, bounced, voided or corrected the money, excluded the gift from Gift Aid, or
        /// written off the rest of the promise that it pays.
        case staff
        /// The gift pays a promise.
        case promise

        package var name: String { self == .otherImport ? "import" : "\(self)" }
    }

    package static let maxListed = 100

    package let id: MoneyReference
    /// In minor units of the import's currency. Negative for a bounce or a refund.
    package let amount: Int64
    /// The day of the gift, or else of the imported line.
    package let date: CalendarDate
    package let reason: Reason
    /// Whether the reason applies to another gift or sale of the same line, and not to this money itself.
    package internal(set) var isKeptWithLine = false
    package var unknownFields = UnknownFields()

    init(_ id: MoneyReference, amount: Int64, on date: CalendarDate, because reason: Reason) {
        self.id = id
        self.amount = amount
        self.date = date
        self.reason = reason
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.record(1)
        amount = try reader.signed(2)
        date = try reader.day(3)
        reason = try reader.choice(4)
        isKeptWithLine = try reader.flag(ifPresent: 5) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.record(1, id)
        writer.signed(2, amount)
        writer.text(3, date.description)
        writer.choice(4, reason)
        writer.flag(5, isKeptWithLine ? true : nil)
    }
}

extension GiftImport {
    mutating func keep(_ money: KeptMoney) {
        keptCount += 1
        if kept.count < KeptMoney.maxListed { kept.append(money) }
    }
}
