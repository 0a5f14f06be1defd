import DomainCore
import DomainDonors
import KVStore

/// The sums of an organization's ``OfflineLines`` by their booking days, which are counted from 1970.
///
///     the sums of a day  =  those of its offline gifts  +  the bookings' differences from their gifts
///
/// Most gifts have no ``Booking``, so recording or importing them writes nothing for the books.
struct OfflineBookSums: Sendable {
    private typealias DailySum = (day: Int, key: BookTotals.Key, sum: BookTotals.Sum)

    private let sums: [DailySum]
    /// The sums of the gifts from before the first day of the books, which have no lines.
    private let history: [OfflineSums.Sum]

    var hasHistory: Bool { !history.isEmpty }

    /// - Parameter part: The events and days to read. All other sums count as zero.
    init(_ part: DailySums.Part, in snapshot: Snapshot) async throws {
        let gifts = try await OfflineSums.stored(part, in: snapshot)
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
        for row in try await DailySums(part, of: .bookingSums, in: snapshot).rows {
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

    /// Returns the earliest days of a range that have lines, and the events of these lines. Returns nil if the range
    /// has no line.
    ///
    /// - Parameters:
    ///   - count: The least number of lines on those days, if the range has that many.
    ///   - skipped: A day whose lines do not count towards `count`.
    func earliestLines(
        in days: ClosedRange<Int>,
        atLeast count: Int,
        apartFrom skipped: Int?
    ) -> (days: ClosedRange<Int>, events: [EventID])? {
        let sums = sums.filter { days.contains($0.day) }
        let counts = Dictionary(sums.map { ($0.day, $0.sum.count) }, uniquingKeysWith: +).filter { $0.value != 0 }
        guard let first = counts.keys.min() else { return nil }
        var last = first
        var lines = Int64(0)
        for day in counts.keys.sorted() where lines < count {
            last = day
            if day != skipped { lines += counts[day, default: 0] }
        }
        return (first...last, Set(sums.filter { $0.day <= last }.compactMap(\.key.event)).sorted())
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
