package import DomainCore

/// A part of an offline gift that went back to the donor.
package struct OfflineRefund: Record, Hashable {
    package let date: CalendarDate
    /// In minor units of the gift's currency.
    package let amount: Int64
    package let recordedAt: Instant
    /// False if a file has reported it.
    var isByHand = false
    package var unknownFields = UnknownFields()

    package init(date: CalendarDate, amount: Int64, recordedAt: Instant) {
        self.date = date
        self.amount = amount
        self.recordedAt = recordedAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        self.init(date: try reader.day(1), amount: try reader.signed(2), recordedAt: try reader.instant(3))
        isByHand = try reader.flag(ifPresent: 4) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, date.description)
        writer.signed(2, amount)
        writer.instant(3, recordedAt)
        writer.flag(4, isByHand ? true : nil)
    }
}
