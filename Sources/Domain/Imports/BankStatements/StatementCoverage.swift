import DomainCalendar
package import DomainCore

/// Some days for which the bank may have lines that no statement has brought.
package struct StatementGap: Sendable {
    package let days: ClosedRange<CalendarDate>
    package let currency: Currency
    /// Whether the balances on its two sides prove that lines are missing.
    package let balancesDiffer: Bool
    /// The number of movements that the books have on these days, and that no line explains.
    package internal(set) var movementCount = 0
    /// The number of accounts in the currency. The gap is in one of those accounts.
    package internal(set) var accountCount = 1
    /// The day of the account's last line, if the gap follows that line and another account has later lines. Such an
    /// account may have had no payment since, so there may be nothing to upload.
    package internal(set) var quietSince: CalendarDate?
}

/// The days that the statements of one account cover, in whatever order they were uploaded.
///
/// A file does not state its period, so it covers the days from its first to its last line. The days between two files
/// count as covered only if the balance at the end of one is the balance at the beginning of the next.
///
///     1 ─── September ─── 28   ┄┄ balances join ┄┄   2 ─── October ─── 30   ┄┄ gap ┄┄   1 ─── December ─── 29
struct StatementCoverage {
    private let currency: Currency
    /// The covered days, in order and without overlaps.
    private var spans: [ClosedRange<CalendarDate>] = []
    private var innerGaps: [StatementGap] = []

    init(_ account: AccountStatements) {
        currency = account.statements[0].currency
        let lines = account.lines
        for span in Self.merged(account.statements.compactMap(\.statementDays)) {
            guard let last = spans.last else {
                spans.append(span)
                continue
            }
            if let gap = gap(after: last.upperBound, before: span.lowerBound, lines) {
                innerGaps.append(gap)
                spans.append(span)
            } else {
                spans[spans.count - 1] = last.lowerBound...span.upperBound
            }
        }
    }

    func contains(_ day: CalendarDate) -> Bool { spans.contains { $0.contains(day) } }

    /// Returns the gaps that touch a period, including its days before the first statement and after the last.
    func gaps(in period: ClosedRange<CalendarDate>) -> [StatementGap] {
        var gaps = innerGaps.filter { $0.days.overlaps(period) }
        if let first = spans.first?.lowerBound, period.lowerBound < first {
            let days = period.lowerBound...min(period.upperBound, first.adding(days: -1))
            gaps.insert(StatementGap(days: days, currency: currency, balancesDiffer: false), at: 0)
        }
        if let last = spans.last?.upperBound, last < period.upperBound {
            let days = max(period.lowerBound, last.adding(days: 1))...period.upperBound
            gaps.append(StatementGap(days: days, currency: currency, balancesDiffer: false))
        }
        return gaps
    }

    /// Returns nil if nothing can be missing between the last day of one file and the first day of the next.
    private func gap(after last: CalendarDate, before next: CalendarDate, _ lines: [LineDecision]) -> StatementGap? {
        let closing = lines.balances(after: last)
        let opening = lines.balances(before: next)
        guard closing.isDisjoint(with: opening) else { return nil }
        let differ = !closing.isEmpty && !opening.isEmpty
        if last.adding(days: 1) == next {
            return differ ? StatementGap(days: last...next, currency: currency, balancesDiffer: true) : nil
        }
        let days = last.adding(days: 1)...next.adding(days: -1)
        return StatementGap(days: days, currency: currency, balancesDiffer: differ)
    }

    /// Joins the spans that share a day.
    private static func merged(_ spans: [ClosedRange<CalendarDate>]) -> [ClosedRange<CalendarDate>] {
        var result: [ClosedRange<CalendarDate>] = []
        for span in spans.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = result.last, last.overlaps(span) {
                result[result.count - 1] = last.lowerBound...max(last.upperBound, span.upperBound)
            } else {
                result.append(span)
            }
        }
        return result
    }
}
