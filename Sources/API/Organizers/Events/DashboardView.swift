import APIGiving
import APIPageFramework
import APISiteServices

/// An event's figures, for the templates `dashboard` and `dashboard-…`. The latter are resent whenever they change.
struct DashboardView: Sendable {
    let name: String
    let status: String?
    let unlisted: ListingNote?
    let figures: Figures
    let sales: Sales
    let latest: Latest
    let days: DailyGifts?

    struct DailyGifts: Sendable {
        let chart: DayChart
        let days: [DayChart.Value]
    }

    struct Balances: Sendable {
        let tickets: TicketIncome
        /// What unpaid orders still owe.
        let unpaid: Money
        /// What guests have promised at a paddle raise and not yet paid.
        let promised: Money
    }

    struct Figures: Hashable, Sendable {
        /// The dashboard's URL. The figures need it because a feed renders them without the page's scope.
        let path: String
        let raised: String
        /// The part of ``raised`` that was given offline; nil if there is none.
        let offline: String?
        let goal: String?
        /// The percentage of the goal reached, at most 100; nil if there is no goal.
        let percent: Int?
        let gifts: String
        let average: String?
        let sold: String
        let soldFor: String
        /// The part of ``soldFor`` that was paid offline. This and the next two are nil if they are zero.
        let soldOffline: String?
        let unpaid: String?
        let promised: String?
        /// The number of guests admitted; nil if zero.
        let inside: String?
        let insideOf: String
    }

    struct Sales: Hashable, Sendable {
        struct Row: Hashable, Sendable {
            let name: String
            let price: String
            let sold: String
            let left: String
            /// The percentage of places sold; nil if they are unlimited.
            let percent: Int?
        }

        let rows: [Row]
        let summary: String
    }

    struct Latest: Hashable, Sendable {
        struct Row: Hashable, Sendable {
            let who: String
            let what: String
            let note: String?
            let amount: String
        }

        let rows: [Row]
    }
}

extension DashboardView.Figures {
    init(
        _ event: Event,
        _ totals: Causes.Totals,
        _ places: Availability,
        _ money: DashboardView.Balances,
        inside: Int64
    ) {
        let currency = event.currency
        let count = totals.count + totals.offlineCount
        path = "/organize/\(event.id)"
        raised = MoneyText.short(totals.combined)
        offline = totals.offline.amount > 0 ? MoneyText.short(totals.offline) : nil
        goal = event.details.goal.map { MoneyText.short(Money($0, currency)) }
        percent = event.details.goal.map { goal in
            Int(min(100, max(0, Double(totals.combined.amount) / Double(goal) * 100)))
        }
        gifts = MoneyText.grouped(count.magnitude)
        average = count > 0 ? MoneyText.short(Money(totals.combined.amount / count, currency)) : nil
        sold = MoneyText.grouped(places.capacity.sold.magnitude)
        soldFor = MoneyText.short(money.tickets.total)
        func text(_ money: Money) -> String? { money.amount > 0 ? MoneyText.short(money) : nil }
        soldOffline = text(money.tickets.offline)
        unpaid = text(money.unpaid)
        promised = text(money.promised)
        self.inside = inside > 0 ? MoneyText.grouped(inside.magnitude) : nil
        insideOf = sold
    }
}

extension DashboardView.Sales {
    init(_ places: Availability) {
        rows = places.types.map { type in
            let size = type.places.size
            let sold = type.places.sold
            return Row(
                name: type.type.details.name,
                price: MoneyText.price(type.type.price),
                sold: MoneyText.grouped(sold.magnitude),
                left: type.places.available.map { MoneyText.grouped($0.magnitude) } ?? "no limit",
                percent: size.map { $0 == 0 ? 100 : Int(100 * sold / $0) }
            )
        }
        let all = places.capacity
        var parts = ["\(MoneyText.grouped(all.sold.magnitude)) sold"]
        if all.held > 0 { parts.append("\(all.held) held by people who are paying") }
        if all.blocked > 0 { parts.append("\(all.blocked) set aside by you") }
        if all.returned > 0 { parts.append("\(all.returned) offered to the waitlist") }
        if let left = all.available { parts.append("\(MoneyText.grouped(left.magnitude)) left") }
        let size = all.size.map { "\(MoneyText.grouped($0.magnitude)) tickets: " } ?? ""
        summary = size + parts.joined(separator: ", ") + "."
    }
}
