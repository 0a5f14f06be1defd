import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainAnalytics
import HTTPTypes
import Hummingbird
import KVStore

/// An organization's overview: pending tasks, this year's income by month, and the live figures of all its events.
/// `Analytics.dashboard` refuses anybody but its managers and owners.
struct OrganizationDashboardPages: SimplePageGroup {
    let platform: Platform
    private var analytics: Analytics { platform.analytics }

    var routes: [PageRoute] {
        [
            PageRoute("/dashboards/{organization}", for: .users, show: show),
            PageRoute("/dashboards/{organization}/live", for: .users, show: live),
        ]
    }

    private struct View: Sendable {
        let organization: String
        let isTimeLate: Bool
        let figures: OrganizationFigures
        let nextSteps: NextSteps?
        let waiting: [NextSteps.Step]
        let years: [YearByMonth]
        let recurringIncome: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: OrganizationID = try call.id("organization")
        let actor = try call.actor()
        let dashboard = try await analytics.dashboard(of: id, for: actor.user)
        let figures = OrganizationFigures(dashboard.events)
        let steps = try await NextSteps(hasGifts: figures.gifts != "0", platform)
        let books = try await Books(of: id, for: actor.user, platform.services).overview()
        let open = dashboard.events.filter { $0.status == .open }.map(\.id)
        let recurring = RecurringGiftTotals(try await platform.services.database.snapshot().recurringGifts(to: open))
        let view = View(
            organization: id.description,
            isTimeLate: platform.services.database.isTimeLate,
            figures: figures,
            nextSteps: steps,
            waiting: try await WaitingWork(of: id, books, recurring, for: actor.user, platform).steps,
            years: YearByMonth.all(books, of: id),
            recurringIncome: recurring.expectedText
        )
        return .page("organization-dashboard", view, title: "Overview", feed: "/dashboards/\(id)/live")
    }

    @Sendable private func live(_ call: PageCall) async throws -> PageReply {
        let id: OrganizationID = try call.id("organization")
        let user = try call.user()
        let first = try await analytics.dashboard(of: id, for: user)
        return .feed(
            Feed { client in
                var sent: [EventFigures]?
                try await PollingFeed.run {
                    let dashboard = sent == nil ? first : try await analytics.dashboard(of: id, for: user)
                    guard dashboard.events != sent else { return }
                    sent = dashboard.events
                    let html = PageTemplates.render("organization-figures", OrganizationFigures(dashboard.events))
                    try client.send(html, as: .text, id: "\(dashboard.at.rawValue)", event: "figures")
                }
            }
        )
    }
}

/// The view of the template `organization-figures`.
struct OrganizationFigures: Sendable {
    /// Keeps a live update within the size that a feed allows.
    private static let maxRows = 100

    struct Row: Sendable {
        let id: String
        let name: String
        let status: String?
        let raised: String
        let gifts: String
        /// The amount raised, as a percentage of the highest one in the same currency.
        let share: Int
        let tickets: String?
        let ticketMoney: String?
        let refunds: String?
    }

    let rows: [Row]
    let isEmpty: Bool
    /// One amount for each currency.
    let raised: [String]
    let gifts: String
    let sold: String
    /// One amount for each currency.
    let sales: [String]
    let used: String
    let openRefunds: String
    /// The number of older events that are only in the sums.
    let omitted: String?

    init(_ events: [EventFigures]) {
        func sum(_ values: [Int64]) -> Int64 { Int64(clamping: values.reduce(Int128(0)) { $0 + Int128($1) }) }
        func text(_ count: Int64) -> String { MoneyText.grouped(count.magnitude) }
        let amounts = Dictionary(grouping: events.map(\.combined), by: \.currency).mapValues { $0.map(\.amount) }
        let highest = amounts.mapValues { max(1, $0.max() ?? 1) }
        rows = events.prefix(Self.maxRows).map { event in
            let left = event.available.map { ", \(text($0)) left" } ?? ""
            let hasTickets = event.sold > 0 || event.available != nil
            return Row(
                id: event.id.description,
                name: event.name,
                status: event.status == .open ? nil : CountText.capital(event.status.name),
                raised: MoneyText.short(event.combined),
                gifts: "\(text(event.combinedGifts)) \(event.combinedGifts == 1 ? "gift" : "gifts")",
                share: Int(Double(max(0, event.combined.amount)) / Double(highest[event.combined.currency] ?? 1) * 100),
                tickets: hasTickets ? "\(text(event.sold)) sold, \(text(event.used)) checked in\(left)" : nil,
                ticketMoney: event.sales.amount == 0 ? nil : MoneyText.short(event.sales),
                refunds: event.openRefunds > 0 ? CountText.capital(CountText.of(event.openRefunds, "open refund")) : nil
            )
        }
        isEmpty = events.isEmpty
        raised = amounts.sorted { $0.key.code < $1.key.code }.map { MoneyText.short(Money(sum($0.value), $0.key)) }
        gifts = text(sum(events.map(\.combinedGifts)))
        sold = text(sum(events.map(\.sold)))
        sales = Dictionary(grouping: events.map(\.sales).filter { $0.amount != 0 }, by: \.currency).sorted {
            $0.key.code < $1.key.code
        }
        .map { MoneyText.short(Money(sum($0.value.map(\.amount)), $0.key)) }
        used = text(sum(events.map(\.used)))
        openRefunds = text(sum(events.map(\.openRefunds)))
        omitted = events.count > Self.maxRows ? CountText.of(Int64(events.count - Self.maxRows), "earlier event") : nil
    }
}
