import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainAnalytics
import HTTPTypes
import Hummingbird
import KVStore

/// An event's activity by day, and the age groups of its donors and ticket holders. `lookup.event` refuses anybody but
/// the event's organizers.
struct EventAnalyticsPages: OrganizerPageGroup {
    /// The numbers of days that the charts can show. The first is the default.
    private static let lengths = [30, 90, 365]

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/analytics", for: .users, show: show),
            PageRoute("/organize/{event}/analytics/live", for: .users, show: live),
        ]
    }

    private struct View: Sendable {
        struct Ages: Sendable {
            let group: String
            let people: String
            let share: Int
        }

        let filters: [MenuLink]
        let zone: String
        let activity: ActivityView
        let ages: [Ages]
        let hasAges: Bool
        let minimumGroup: Int
    }

    private static func length(_ call: PageCall) -> Int {
        lengths.first { String($0) == call.query["days"].map { String($0) } } ?? lengths[0]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let analytics = try await platform.analytics.analytics(of: event.id, for: call.user())
        let zone = try await platform.services.database.snapshot().bookZone(of: event.organizationID)
        let path = "/organize/\(event.id)/analytics"
        let length = Self.length(call)
        let largest = analytics.ages.map(\.people).max() ?? 1
        let view = View(
            filters: Self.lengths.map {
                .init(address: "\(path)?days=\($0)", text: "\($0) days", isCurrent: $0 == length)
            },
            zone: zone.label,
            activity: ActivityView(analytics.activity, days: length, event.currency),
            ages: analytics.ages.map { count in
                View.Ages(
                    group: Self.title(of: count.group),
                    people: MoneyText.grouped(UInt64(count.people)),
                    share: 100 * count.people / largest
                )
            },
            hasAges: !analytics.ages.isEmpty,
            minimumGroup: analytics.minimumGroup
        )
        return .page(
            "event-analytics",
            view,
            title: event.details.name + ": analytics",
            feed: "\(path)/live?days=\(length)"
        )
    }

    private static func title(of group: AgeGroup) -> String {
        switch group {
        case .minors: "Under 18"
        case .from18, .from30, .from45: group.rawValue.replacing("-", with: " to ")
        case .from60: "60 and over"
        case .unknown: "Not given"
        case .other: "Small groups combined"
        }
    }

    /// Streams the charts and the days. The ages are not live, because the time of a change could be matched to a named
    /// gift.
    @Sendable private func live(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let user = try call.user()
        let length = Self.length(call)
        let analytics = platform.analytics
        return .feed(
            Feed { client in
                var seen: EventFigures?
                try await PollingFeed.run {
                    // The figures are much cheaper to read than the days.
                    let figures = try await analytics.figures(of: event.id, for: user)
                    guard figures != seen else { return }
                    seen = figures
                    let activity = try await analytics.activity(of: event.id, for: user)
                    let view = ActivityView(activity, days: length, event.currency)
                    for part in ["charts", "days"] {
                        let html = PageTemplates.render("event-analytics-" + part, view)
                        try client.send(html, as: .text, id: "\(activity.at.rawValue)", event: part)
                    }
                }
            }
        )
    }
}

/// The view of the templates `event-analytics-charts` and `event-analytics-days`.
struct ActivityView: Sendable {
    struct Row: Sendable {
        let day: String
        let gifts: String
        let raised: String
        let tickets: String
        let sales: String
    }

    /// The sums of all days, also of those outside the charts.
    let sums: Row
    let used: String
    let sellsTickets: Bool
    let charts: [DayChart]
    /// The days of the charts on which something happened, newest first.
    let rows: [Row]

    init(_ activity: EventActivity, days length: Int, _ currency: Currency) {
        let window = DayWindow(activity, length: length)
        func count(_ number: Int64) -> String { MoneyText.grouped(number.magnitude) }
        func row(_ title: String, _ days: [EventActivity.Day]) -> Row {
            func sum(_ value: (EventActivity.Day) -> Int64) -> Int64 { days.map(value).reduce(0, &+) }
            return Row(
                day: title,
                gifts: count(sum(\.combinedGifts)),
                raised: MoneyText.short(Money(sum(\.combined.amount), currency)),
                tickets: count(sum(\.tickets)),
                sales: MoneyText.short(Money(sum(\.combinedSales.amount), currency))
            )
        }
        let hasSales = activity.days.contains { $0.combinedSales.amount != 0 }
        sums = row("All days", activity.days)
        used = count(activity.used)
        sellsTickets = hasSales || activity.sold > 0
        var charts: [DayChart] = []
        if !sellsTickets || activity.days.contains(where: { $0.combinedGifts > 0 }) {
            charts.append(DayChart("Raised per day", window, money: \.combined, currency))
        }
        if sellsTickets { charts.append(DayChart("Tickets per day", window, value: \.tickets, text: count)) }
        self.charts = charts
        rows = window.dates.reversed().compactMap { date in window.days[date].map { row(window.text(date), [$0]) } }
    }
}
