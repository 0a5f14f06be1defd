import DomainCore
import DomainDonors
import KVStore

/// An organization's lines outside the ledger, by their booking days, which are counted from 1970. The lines of a gift
/// without a ``Booking`` are derived from its record. ``OfflineBookSums`` adds them up.
struct OfflineLines: Sendable {
    private let organization: OrganizationID
    private let snapshot: Snapshot

    init(of organization: OrganizationID, in snapshot: Snapshot) {
        self.organization = organization
        self.snapshot = snapshot
    }

    /// Visits the lines of all bookings, and the lines of the gifts to `events` that have no booking.
    func scan(_ days: ClosedRange<Int>, _ events: [EventID], _ body: (BookPeriod.Entry) -> Void) async throws {
        func visit(_ lines: [BookLine], of subject: UInt64, on days: ClosedRange<Int>) {
            for (index, line) in lines.enumerated() where days.contains(line.bookedOn.daysSince1970) {
                let position = [UInt64(line.bookedOn.daysSince1970), .max, subject, UInt64(index)]
                body(BookPeriod.Entry(line: line, position: position))
            }
        }
        try await forEachGift(to: events, on: days) { gift, booking in
            if booking == nil { visit(gift.bookLines, of: gift.id.rawValue, on: days) }
        }
        try await forEachBooking(on: days) { booking, day in
            visit(booking.record.lines, of: booking.record.subject, on: day...day)
        }
    }

    /// Visits the gifts that are dated in a range, each with its booking if it has one.
    func forEachGift(
        to events: [EventID],
        on days: ClosedRange<Int>,
        _ body: (OfflineGift, Booking?) -> Void
    ) async throws {
        try await snapshot.forEachOfflineGift(to: events, of: organization, days: days) { gifts in
            let keys = gifts.map { BookKeys.booking($0.id.rawValue, of: organization) }
            let bookings: [Booking?] = try await snapshot.neighboringRecords(at: keys)
            for (gift, booking) in zip(gifts, bookings) { body(gift, booking) }
        }
    }

    /// Visits a booking once for each day of a range on which it has lines.
    ///
    /// - Parameter events: If set, a day on which a booking has no line of these events may be skipped.
    func forEachBooking(
        on days: ClosedRange<Int>,
        of events: Set<EventID>? = nil,
        _ body: (Stored<Booking>, _ day: Int) -> Void
    ) async throws {
        var lists = [Table.dailyBookings.rows(ownedBy: organization)]
        var dayOffset = 8
        if let events, try await snapshot.isReadable(Booking.byEvent) {
            lists = events.sorted().map { Table.eventBookings.rows(ownedBy: organization).appending($0) }
            dayOffset = 16
        }
        let ranges = lists.map {
            KeyRange($0.appending(UInt64(days.lowerBound)).bytes, $0.appending(UInt64(days.upperBound) + 1).bytes)
        }
        var visited: Set<BookingDay> = []
        try await snapshot.forEachPage(in: ranges) { entries in
            // A booking can have lines of several events on one day.
            let listed = try entries.map { try BookingDay(ScannedEntry($0), at: dayOffset) }
                .filter { lists.count == 1 || visited.insert($0).inserted }
            let keys = listed.map { BookKeys.booking($0.subject, of: organization) }
            let bookings: [Stored<Booking>] = try await snapshot.records(at: keys)
            for (entry, booking) in zip(listed, bookings) { body(booking, entry.day) }
        }
    }
}

/// The end of a key in ``Booking/byDay`` or ``Booking/byEvent``.
private struct BookingDay: Hashable {
    let day: Int
    let subject: UInt64

    /// - Parameter offset: The position of the day in the key.
    init(_ entry: ScannedEntry, at offset: Int) throws {
        day = Int(clamping: try entry.number(at: offset))
        subject = try entry.number(at: offset + 8)
    }
}
