import APIPageFramework
import APISiteServices

/// One currency's income in this year and the last, for the partial `year-by-month`. Income is gifts and tickets, less
/// refunds and chargebacks.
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
    /// Last year's number; nil if last year had no income.
    let lastYear: String?
    let rows: [Row]
    let total: String
    let earlierTotal: String

    static func all(_ books: BookOverview, of organization: OrganizationID) -> [Self] {
        Set(books.months.flatMap(\.income).map(\.currency)).sorted().map { Self(books, in: $0, of: organization) }
    }

    private init(_ books: BookOverview, in currency: Currency, of organization: OrganizationID) {
        func text(_ amounts: [Int64]) -> String {
            MoneyText.short(Money(Int64(clamping: amounts.reduce(Int128(0)) { $0 + Int128($1) }), currency))
        }
        let amounts = books.months.map { month in month.income.first { $0.currency == currency }?.amount ?? 0 }
        let earlier = Array(amounts[..<12])
        let current = Array(amounts[12...])
        let hasEarlier = earlier.contains { $0 != 0 }
        let best = Double(max(1, current.max() ?? 1))
        year = "\(books.today.year)"
        lastYear = hasEarlier ? "\(books.today.year - 1)" : nil
        rows = (hasEarlier ? earlier : current).indices.map { index in
            let amount = current.dropFirst(index).first
            let day = books.months[index].firstDay.adding(1, .year)
            return Row(
                month: day.monthName,
                address: amount == nil ? nil : "/organizations/\(organization)/books?from=\(day)",
                amount: amount.map { text([$0]) },
                share: Int(Double(max(0, amount ?? 0)) / best * 100),
                earlier: text([earlier[index]])
            )
        }
        total = text(current)
        earlierTotal = text(earlier)
    }
}
