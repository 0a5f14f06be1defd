package import DomainCore

/// One share of a statement's line, as staff have decided it. A line's parts add up to its amount.
package struct LinePart: Record, Hashable {
    /// The raw values are persisted.
    package enum Action: UInt64, Hashable, Sendable {
        /// The books had the movement already.
        case match = 1
        /// The part pays an order, a promise or a Gift Aid claim.
        case pay
        case deposit, bounce, refund, gift, ignore
    }

    package let action: Action
    /// The record that has the movement. Nil if the part is ignored.
    package let target: MoneyReference?
    /// Negative if the money went out.
    package internal(set) var amount: Int64
    package var unknownFields = UnknownFields()

    /// Whether the ``BankAccountKeeper`` books and reverses the part.
    var isKeepers: Bool { [.deposit, .bounce, .refund].contains(action) || action == .pay && target?.kind == .claim }

    init(_ action: Action, _ target: MoneyReference?, amount: Int64) {
        self.action = action
        self.target = target
        self.amount = amount
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        action = try reader.choice(1)
        target = try reader.record(ifPresent: 2)
        amount = try reader.signed(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, action)
        writer.record(2, target)
        writer.signed(3, amount)
    }
}

extension [LinePart] {
    var amount: Int64 { reduce(0) { $0 + $1.amount } }
}
