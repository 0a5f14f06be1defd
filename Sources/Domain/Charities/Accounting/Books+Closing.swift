import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainDonors
import DomainPayments
import KVStore

extension Books {
    /// Returns a page of the closings, newest first.
    package func closedMonths(_ page: PageRequest) async throws -> Page<ClosedMonth> {
        try await snapshot().records(ClosedMonth.self, under: BookKeys.closedMonths(of: organization), page).map(
            \.record
        )
    }

    /// Permanently closes the month that contains `day`, and all earlier months. Idempotent.
    ///
    /// - Parameter isEarly: Whether the current month may be closed.
    /// - Returns: The closing that covers the month.
    /// - Throws: `invalid`; `books-changed` if a line outside the ledger changed, or another month was closed, while
    ///   the month was added up.
    package func close(monthOf day: CalendarDate, isEarly: Bool) async throws -> ClosedMonth {
        try await close(through: day.lastOfMonth, isEarly: isEarly, asOf: currentSnapshot(through: day))
    }

    /// Adds the month up at a snapshot, because it can have more lines than a transaction may read, and then stores the
    /// closing.
    ///
    /// This is safe because no ledger entry can appear before the snapshot's timestamp, and because the transaction
    /// checks the books' revision, which changes with every other line.
    func close(through lastDay: CalendarDate, isEarly: Bool, asOf snapshot: Snapshot) async throws -> ClosedMonth {
        let calendar = try await BookCalendar(of: organization, from: lastDay, in: snapshot)
        if let known = calendar.closing(of: lastDay) { return known }
        let today = calendar.zone.date(at: snapshot.timestamp.instant)
        guard lastDay.year >= 1970, lastDay <= today.lastOfMonth else {
            throw DomainError.invalid("/month", "out-of-range", "must be a month from 1970 that has begun")
        }
        guard lastDay < today || isEarly else {
            throw DomainError.invalid("/early", "month-not-over", "must be chosen to close a month that is not over")
        }
        let month = try await closing(through: lastDay, calendar, snapshot)
        let revision = try await snapshot.count(at: BookKeys.revision(of: organization))
        let key = BookKeys.closedMonth(lastDay, of: organization)
        return try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            if let known = try await txn.record(ClosedMonth.self, at: key) { return known.record }
            let previous = try await txn.lastClosedDay(of: organization)
            guard previous == calendar.closed.last?.lastDay,
                try await txn.count(at: BookKeys.revision(of: organization)) == revision
            else {
                throw DomainError(
                    .conflict,
                    "books-changed",
                    "The books have just changed. Check the figures, and close the month again."
                )
            }
            txn.put(month, at: key)
            try txn.add(
                Int64(lastDay.daysSince1970 - (previous?.daysSince1970 ?? 0)),
                to: BookKeys.closedDays(of: organization).bytes
            )
            let action = ActivityAction("month-closed", "closed \(lastDay.monthName) \(lastDay.year)")
            try await services.recordActivity(action, by: user, for: organization, in: txn)
            return month
        }.value
    }

    private func closing(
        through lastDay: CalendarDate,
        _ open: BookCalendar,
        _ snapshot: Snapshot
    ) async throws -> ClosedMonth {
        let end = Timestamp(milliseconds: open.zone.startOfDay(lastDay.adding(days: 1)).milliseconds)
        var month = ClosedMonth(
            through: lastDay,
            at: snapshot.timestamp.instant,
            cutoff: min(Timestamp(end.rawValue - 1), snapshot.timestamp),
            zone: open.zone.name,
            codes: open.codes
        )
        month.separatesRefunds = true
        month.separatesReversals = true
        var calendar = open
        calendar.closed.append(month)
        let firstDay = open.closed.last?.lastDay.adding(days: 1) ?? CalendarDate(daysSince1970: 0)
        let summary = try await BookSummary(
            of: BookPeriod(of: organization, days: firstDay...lastDay, calendar, snapshot)
        )
        month.causes.texts = open.causes.texts.filter { summary.events.contains(EventID($0.key)) }
        month.balances = summary.carried.map { ClosedMonth.Balance($0.account, Money($0.closing, $0.currency)) }
        return month
    }
}
