import DomainCore
import DomainDonors
import KVStore

/// An organization's lines outside the ledger, by their booking days, which are counted from 1970.
///
///     the sums of a day  =  those of its offline gifts  +  the bookings' differences from their gifts
///
/// Most gifts have no ``Booking``, so recording or importing them writes nothing for the books.
struct OfflineLines: Sendable {
    private typealias DailySum = (day: Int, key: BookTotals.Key, sum: BookTotals.Sum)

    private let organization: OrganizationID
    private let snapshot: Snapshot
    private let sums: [DailySum]
    /// The sums of the gifts from before the first day of the books, which have no lines.
    private let history: [OfflineSums.Sum]

    var hasRefundsInHistory: Bool { history.contains { $0.isRefund } }

    init(of organization: OrganizationID, in snapshot: Snapshot) async throws {
        self.organization = organization
        self.snapshot = snapshot
        let gifts = try await OfflineSums.stored(of: organization, in: snapshot)
        var all: [DailySum] = gifts.filter { !$0.isHistory }.map { sum in
            let key = BookTotals.Key(
                kind: sum.isRefund ? .refund : .gift,
                asset: BookAccount(sum.isRefund ? sum.method.finalAccount : sum.method.account),
                isNegative: sum.isRefund,
                currency: sum.money.currency,
                event: sum.event
            )
            return (sum.date.daysSince1970, key, .init(count: sum.count, amount: Int128(sum.money.amount)))
        }
        for row in try await DailySums(under: Table.bookingSums.rows(ownedBy: organization), in: snapshot).rows {
            let key = try BookTotals.Key(category: UInt64(row.category), row.currency, event: row.event)
            all.append((row.day, key, .init(count: row.count, amount: Int128(row.amount))))
        }
        sums = all
        history = gifts.filter(\.isHistory)
    }

    /// Returns the balance of an asset in all currencies together.
    func balance(of asset: BookAccount) -> Int128 {
        sums.reduce(0) { $0 + ($1.key.asset == asset ? $1.sum.amount : 0) }
    }

    func totals(of days: Range<Int>) -> BookTotals {
        var totals = BookTotals()
        for each in sums where days.contains(each.day) { totals.add(each.sum, at: each.key) }
        return totals
    }

    /// Returns the day on which the lines and the history of a range reach a number, or nil if they are fewer.
    func day(reaching count: Int, in days: Range<Int>) -> Int? {
        var counts: [Int: Int64] = [:]
        for each in sums where days.contains(each.day) { counts[each.day, default: 0] += each.sum.count }
        for sum in history where days.contains(sum.date.daysSince1970) {
            counts[sum.date.daysSince1970, default: 0] += sum.count
        }
        var total = Int64(0)
        for day in counts.keys.sorted() {
            total += counts[day, default: 0]
            if total >= count { return day }
        }
        return nil
    }

    /// Visits the lines of the earliest days in a range, in no particular order. It stops only at the end of a day.
    ///
    /// - Parameters:
    ///   - count: The least number of lines to visit, if the range has that many.
    ///   - skipped: A day whose lines do not count towards `count`.
    func visit(
        _ days: ClosedRange<Int>,
        atLeast count: Int,
        apartFrom skipped: Int?,
        _ body: (BookPeriod.Entry) -> Void
    ) async throws {
        let sums = sums.filter { days.contains($0.day) }
        let counts = Dictionary(sums.map { ($0.day, $0.sum.count) }, uniquingKeysWith: +).filter { $0.value != 0 }
        guard let first = counts.keys.min() else { return }
        var last = first
        var lines = Int64(0)
        for day in counts.keys.sorted() where lines < count {
            last = day
            if day != skipped { lines += counts[day, default: 0] }
        }
        let events = Set(sums.filter { $0.day <= last }.compactMap(\.key.event))
        try await scan(first...last, events.sorted(), body)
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

extension DailySums {
    /// Adds a booking's difference from the lines that its gift would have without it.
    mutating func add(_ booking: Booking, inPlaceOf derived: [BookLine], sign: Int64) {
        for (lines, sign) in [(booking.lines, sign), (derived, -sign)] {
            for line in lines {
                add(line.money, to: line.event, on: line.bookedOn, as: BookTotals.Key(line).category, sign: sign)
            }
        }
    }
}
