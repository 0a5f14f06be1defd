package import DomainCore
package import KVStore

/// The homes in which an event holds funds: its own, and those opened for donors in other partitions.
///
///     home of the event    Event, CauseHomes {5, 17, 40} · open cause, balance, gift count, entries
///     home 17, home 40                                     open cause, balance, gift count, entries
///
/// A donation therefore writes only to the donor's partition (see ``PartitionHomes``) and needs one log entry.
///
/// **Invariant.** Funds, donation counts and open-cause markers exist only in these homes. While the event accepts
/// donations, each home has a marker, and the transaction that closes, cancels or hides the event deletes them all.
/// Homes are never removed, because the funds remain after closing.
package struct CauseHomes: Record, Hashable {
    /// Bounds the cost of totals, and keeps closing and paying out within one transaction each.
    package static let maxSlices = 64

    /// One bit for each whole home, by the home's number.
    private var bits: UInt64
    /// The slices (parts of a split home), sorted. Only a busy event has any.
    private var slices: [Home] = []
    package var unknownFields = UnknownFields()

    /// The default for an event without this record: only its own home.
    package init(of event: EventID) { bits = Self.bit(Home(of: event)) }

    package init(from reader: inout RecordReader) throws(RecordError) {
        bits = try reader.number(1)
        for code in try reader.numbers(2) {
            guard let slice = Home(code: code), slice.slice != nil else { throw RecordError("field 2 is not a slice") }
            slices.append(slice)
        }
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, bits)
        writer.numbers(2, slices.map(\.code))
    }

    /// The homes and slices in ascending order.
    package var all: [Home] { Home.all.filter(contains) + slices }

    package var count: Int { bits.nonzeroBitCount + slices.count }

    package func contains(_ home: Home) -> Bool {
        home.slice == nil ? bits & Self.bit(home) != 0 : slices.contains(home)
    }

    package func contains(_ others: CauseHomes) -> Bool {
        others.bits & ~bits == 0 && others.slices.allSatisfy(slices.contains)
    }

    package func canInsert(_ home: Home) -> Bool {
        !contains(home) && (home.slice == nil || slices.count < Self.maxSlices)
    }

    package mutating func insert(_ home: Home) {
        if contains(home) { return }
        if home.slice == nil { bits |= Self.bit(home) } else { slices = (slices + [home]).sorted() }
    }

    private static func bit(_ home: Home) -> UInt64 { 1 << UInt64(home.number) }
}

extension RecordView {
    /// Returns the homes in which an event holds funds.
    package func homes(of event: EventID) async throws(TransactionError) -> CauseHomes {
        try await record(at: EventKeys.homes(event))?.record ?? CauseHomes(of: event)
    }
}
