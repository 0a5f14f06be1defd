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
        try await snapshot.forEachOfflineGift(to: events, of: organization, days: days) { gifts in
            let bookings = try await snapshot.neighboringEntries(
                at: gifts.map { BookKeys.booking($0.id.rawValue, of: organization) }
            )
            for (gift, booking) in zip(gifts, bookings) where booking == nil {
                visit(gift.bookLines, of: gift.id.rawValue, on: days)
            }
        }
        let list = Table.dailyBookings.rows(ownedBy: organization)
        let range = KeyRange(
            list.appending(UInt64(days.lowerBound)).bytes,
            list.appending(UInt64(days.upperBound) + 1).bytes
        )
        try await snapshot.forEachPage(in: [range]) { entries in
            let listed = try entries.map { try ScannedEntry($0) }
            let keys = try listed.map { BookKeys.booking(try $0.number(at: 16), of: organization) }
            let bookings: [Stored<Booking>] = try await snapshot.records(at: keys)
            for (entry, booking) in zip(listed, bookings) {
                let day = Int(clamping: try entry.number(at: 8))
                visit(booking.record.lines, of: booking.record.subject, on: day...day)
            }
        }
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
