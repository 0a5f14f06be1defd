import APIPageFramework
import APISiteServices

/// One currency's income in this tax year and the last, for the partial `year-by-month`. Income is gifts and tickets,
/// less refunds and chargebacks.
struct YearByMonth: Sendable {
    struct Row: Sendable {
        let month: String
        /// The URL of the month in the books. It and ``amount`` are nil if the month has not begun.
        let address: String?
        let amount: String?
        /// The amount as a percentage of this year's best month.
        let share: Int
        /// The income in the same month of last year.
        let earlier: String
    }

    let year: String
    /// Last year's label; nil if last year had no income.
    let lastYear: String?
    let rows: [Row]
    let total: String
    let earlierTotal: String

    static func all(_ books: BookOverview, of organization: OrganizationID) -> [Self] {
        let income = (books.lastYear.months + books.thisYear.months).flatMap(\.income)
        return Set(income.map(\.currency)).sorted().map { Self(books, in: $0, of: organization) }
    }

    private init(_ books: BookOverview, in currency: Currency, of organization: OrganizationID) {
        func text(_ amounts: [Int64]) -> String {
            MoneyText.short(Money(Int64(clamping: amounts.reduce(Int128(0)) { $0 + Int128($1) }), currency))
        }
        func amounts(of year: BookOverview.Year) -> [Int64] {
            year.months.map { month in month.income.first { $0.currency == currency }?.amount ?? 0 }
        }
        let earlier = amounts(of: books.lastYear)
        let current = amounts(of: books.thisYear)
        let hasEarlier = earlier.contains { $0 != 0 }
        let best = Double(max(1, current.max() ?? 1))
        year = books.thisYear.label
        lastYear = hasEarlier ? books.lastYear.label : nil
        rows = (hasEarlier ? earlier : current).indices.map { index in
            let amount = current.dropFirst(index).first
            let days = books.thisYear.months.dropFirst(index).first?.days
            return Row(
                month: Self.name(of: days ?? books.lastYear.months[index].days),
                address: days.map { "/organizations/\(organization)/books?" + Self.parameters(for: $0) },
                amount: amount.map { text([$0]) },
                share: Int(Double(max(0, amount ?? 0)) / best * 100),
                earlier: text([earlier[index]])
            )
        }
        total = text(current)
        earlierTotal = text(earlier)
    }

    /// Returns `April`, or `6–30 April` for a part of the month.
    private static func name(of days: ClosedRange<CalendarDate>) -> String {
        let first = days.lowerBound
        let last = days.upperBound
        return first.day == 1 && last == last.lastOfMonth
            ? first.monthName : "\(first.day)–\(last.day) \(first.monthName)"
    }

    /// Without `to`, the books show the rest of the month.
    private static func parameters(for days: ClosedRange<CalendarDate>) -> String {
        let last = days.upperBound
        return "from=\(days.lowerBound)" + (last == last.lastOfMonth ? "" : "&to=\(last)")
    }
}
