import DomainCalendar
package import DomainCore
import DomainPayments
import KVStore

/// The monthly income of this calendar year and the last, and the open items of the books. It is computed from stored
/// sums.
package struct BookOverview: Sendable {
    package struct Month: Sendable {
        package let firstDay: CalendarDate
        /// Gifts and tickets, less refunds and chargebacks.
        package let income: [Money]
    }

    package let today: CalendarDate
    /// The months from January of last year to the current month.
    package let months: [Month]
    /// The first of ``months`` that is over, has lines, and is not closed.
    package let monthToClose: CalendarDate?
    package let undeposited: [Money]
    /// Gift Aid that is claimed and not yet paid.
    package let receivable: [Money]
}

extension Books {
    package func overview() async throws -> BookOverview {
        let snapshot = try await snapshot().remembering()
        let today = try await snapshot.bookZone(of: organization).date(at: snapshot.timestamp.instant)
        let first = today.start(of: .year).adding(-1, .year)
        let starts = (0..<12 + today.month).map { first.adding($0, .month) }
        let calendar = try await BookCalendar(of: organization, from: first, in: snapshot)
        let period = try await BookPeriod(of: organization, days: first...today.lastOfMonth, calendar, snapshot)
        await period.storeHistories(in: services.database)
        let months = Array(zip(starts, try await period.totals(ofMonths: starts)))
        let balances = period.allOfflineTotals()
        let income: Set<BookLine.Kind> = [.gift, .tickets, .refund, .chargeback]
        return BookOverview(
            today: today,
            months: months.map { day, totals in .init(firstDay: day, income: totals.money { income.contains($0.kind) })
            },
            monthToClose: months.dropLast().first { $1.count > 0 && calendar.closing(of: $0) == nil }?.0,
            undeposited: balances.money { $0.asset == .undeposited },
            receivable: balances.money { $0.asset == .receivable }
        )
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
