/// A date that the receipt, the bounce or a refund of an offline payment had before staff corrected it. A report
/// schedule needs it to know whether one of its reports has listed that movement.
package struct FormerDate: Record, Hashable {
    package let date: CalendarDate
    /// The time of the correction.
    package let until: Instant
    /// Whether the date's month was closed at that time, so that the books have reversed the movement on an open day.
    package let isReversed: Bool
    package var unknownFields = UnknownFields()

    package init(_ date: CalendarDate, until: Instant, isReversed: Bool) {
        self.date = date
        self.until = until
        self.isReversed = isReversed
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        guard let date = CalendarDate(try reader.text(1)) else { throw RecordError("field 1 is not a date") }
        self.init(date, until: try reader.instant(2), isReversed: try reader.flag(3))
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, date.description)
        writer.instant(2, until)
        writer.flag(3, isReversed)
    }
}
