package import DomainCore
import DomainDonors
import KVStore

/// The point up to which a run has returned its rows. It is valid only with the same query, scope and snapshot. Staff
/// must not see it, because it may hold the id of an anonymous recurring gift.
package struct QueryCursor: Record, Hashable {
    /// The number of rows returned.
    package internal(set) var rows = 0
    /// Stays at the start for a query that groups, sorts or has an offset, which must read the whole table again.
    var position = TablePosition()
    /// A resumed run skips rows by their number, so it must sort as it did when it began.
    var textOrder = TextOrder.alphabetical
    package var unknownFields = UnknownFields()

    /// The start of a result.
    package init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        func count(_ number: UInt64) throws(RecordError) -> Int {
            guard number < 1 << 48 else { throw RecordError("a query's cursor is out of range") }
            return Int(number)
        }
        rows = try count(reader.number(1))
        position.section = try count(reader.number(2))
        position.after = try reader.number(3)
        position.entries = try count(reader.number(4))
        textOrder = try reader.flag(ifPresent: 5) == true ? .alphabetical : .codePoints
        position.inBooks.start = BookWindow.Bound(
            day: try count(reader.number(ifPresent: 6) ?? 0),
            commit: Timestamp(try reader.number(ifPresent: 7) ?? 0)
        )
        position.inBooks.returned = try count(reader.number(ifPresent: 8) ?? 0)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(rows))
        writer.number(2, UInt64(position.section))
        writer.number(3, position.after)
        writer.number(4, UInt64(position.entries))
        writer.flag(5, textOrder == .alphabetical ? true : nil)
        guard position.inBooks != BookPosition() else { return }
        writer.number(6, UInt64(position.inBooks.start.day))
        writer.number(7, position.inBooks.start.commit.rawValue)
        writer.number(8, UInt64(position.inBooks.returned))
    }
}

/// A position in a table, which consists of sections: see ``TableSection``.
struct TablePosition: Hashable, Sendable {
    var section = 0
    /// The section's entries up to this id have been read.
    var after: UInt64 = 0
    /// The number of those entries, for the progress estimate.
    var entries = 0
    /// Takes the place of ``after`` in the section of the books.
    var inBooks = BookPosition()
}
