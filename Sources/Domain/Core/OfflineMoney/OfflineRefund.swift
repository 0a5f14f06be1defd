/// A part of an offline payment that the organization has paid back.
package struct OfflineRefund: Record, Hashable {
    package let date: CalendarDate
    /// In minor units of the payment's currency.
    package let amount: Int64
    package let recordedAt: Instant
    /// Whether staff have recorded the refund. False if it comes from an imported file. It is unrelated to
    /// ``isFromHand``.
    package var isByHand = false
    /// Whether the cheque or cash itself went back, and never reached the bank.
    package var isFromHand = false
    /// Whether an order owes the amount again. Otherwise the refund lowers its price. An order's refund that was stored
    /// below feature level 6 has a zero ``recordedAt``, and does neither until staff classify it.
    package var isDueAgain = false
    /// Oldest first.
    package var formerDates: [FormerDate] = []
    package var unknownFields = UnknownFields()

    package init(date: CalendarDate, amount: Int64, recordedAt: Instant) {
        self.date = date
        self.amount = amount
        self.recordedAt = recordedAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        guard let date = CalendarDate(try reader.text(1)) else { throw RecordError("field 1 is not a date") }
        self.init(date: date, amount: try reader.signed(2), recordedAt: try reader.instant(3))
        isByHand = try reader.flag(ifPresent: 4) ?? false
        isFromHand = try reader.flag(ifPresent: 5) ?? false
        isDueAgain = try reader.flag(ifPresent: 6) ?? false
        formerDates = try reader.records(7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, date.description)
        writer.signed(2, amount)
        writer.instant(3, recordedAt)
        writer.flag(4, isByHand ? true : nil)
        writer.flag(5, isFromHand ? true : nil)
        writer.flag(6, isDueAgain ? true : nil)
        writer.records(7, formerDates)
    }
}
