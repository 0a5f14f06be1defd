import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainPayments
import KVStore

/// The monthly income of the organization's tax year and the last, and the open items of the books. It is computed from
/// stored sums.
package struct BookOverview: Sendable {
    /// The part of a calendar month that is in one tax year.
    package struct Month: Sendable {
        package let days: ClosedRange<CalendarDate>
        /// Gifts and tickets, less refunds and chargebacks.
        package let income: [Money]
    }

    package struct Year: Sendable {
        /// Such as `2026` or `2026/27`.
        package let label: String
        /// The months that have begun. A whole year has thirteen if it begins within a month.
        package let months: [Month]
    }

    package let lastYear: Year
    package let thisYear: Year
    /// The first day of the first month of both years that is over, has lines, and is not closed.
    package let monthToClose: CalendarDate?
    package let undeposited: [Money]
    /// Gift Aid that is claimed and not yet paid.
    package let receivable: [Money]
}

extension Books {
    package func overview() async throws -> BookOverview {
        let snapshot = try await snapshot().remembering()
        let today = try await snapshot.bookZone(of: organization).date(at: snapshot.timestamp.instant)
        let start = try await snapshot.yearStart(of: organization)
        let year = start.year(of: today)
        let earlier = start.months(of: year - 1)
        let parts = earlier + start.months(of: year).filter { $0.lowerBound <= today }
        let first = earlier[0].lowerBound
        let calendar = try await BookCalendar(of: organization, from: first.start(of: .month), in: snapshot)
        let period = try await BookPeriod(of: organization, days: first...today.lastOfMonth, calendar, snapshot)
        await period.storeHistories(in: services.database)
        let totals = Array(zip(parts, try await period.totals(of: parts)))
        let income: Set<BookLine.Kind> = [.gift, .tickets, .refund, .chargeback]
        let months = totals.map { days, sums in
            BookOverview.Month(days: days, income: sums.money { income.contains($0.kind) })
        }
        let booked = totals.filter { $1.count > 0 }.map { days, _ in days.lowerBound.start(of: .month) }
        let balances = period.allOfflineTotals()
        return BookOverview(
            lastYear: .init(label: start.label(of: year - 1), months: Array(months.prefix(earlier.count))),
            thisYear: .init(label: start.label(of: year), months: Array(months.dropFirst(earlier.count))),
            monthToClose: booked.first { $0.lastOfMonth < today && calendar.closing(of: $0) == nil },
            undeposited: balances.money { $0.asset == .undeposited },
            receivable: balances.money { $0.asset == .receivable }
        )
    }
}

extension TaxYearStart {
    /// Divides a tax year at the ends of calendar months.
    fileprivate func months(of year: Int) -> [ClosedRange<CalendarDate>] {
        let days = days(of: year)
        let firstDays = (0...12).map { days.lowerBound.start(of: .month).adding($0, .month) }
        return firstDays.filter { $0 <= days.upperBound }.map { ($0...$0.lastOfMonth).clamped(to: days) }
    }
}

extension BookTotals {
    /// Returns a sum for each currency, unless it is zero.
    fileprivate func money(where isIncluded: (Key) -> Bool) -> [Money] {
        var amounts: [Currency: Int128] = [:]
        for (key, sum) in sums where isIncluded(key) { amounts[key.currency, default: 0] += sum.amount }
        return amounts.filter { $0.value != 0 }.sorted { $0.key < $1.key }.map {
            Money(Int64(clamping: $0.value), $0.key)
        }
    }
}
