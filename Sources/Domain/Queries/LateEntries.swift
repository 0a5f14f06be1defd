package import DomainCore

/// Selects the offline payments that a series of reports has missed, because staff recorded them after the report of
/// their day had run.
///
/// Each report takes the entries that were recorded from the previous report's cutoff until its own, so an entry is in
/// only one of them. An *entry* is a row for an offline payment, for its bounce or for one of its refunds.
package struct LateEntries: Record, Hashable {
    /// The start of the periods that the earlier reports have covered.
    package let from: Instant
    /// The end of those periods.
    package let to: Instant
    /// The cutoff of the previous report.
    package var recordedSince: Instant
    /// The cutoff of this report. Later entries are left to the next report, even if they are in this one's period. Nil
    /// if there is no next report.
    package var recordedBefore: Instant?
    package var unknownFields = UnknownFields()

    package init(from: Instant, to: Instant, recordedSince: Instant) {
        self.from = from
        self.to = to
        self.recordedSince = recordedSince
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        from = try reader.instant(1)
        to = try reader.instant(2)
        recordedSince = try reader.instant(3)
        recordedBefore = try reader.instant(ifPresent: 4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.instant(1, from)
        writer.instant(2, to)
        writer.instant(3, recordedSince)
        writer.instant(4, recordedBefore)
    }
}
