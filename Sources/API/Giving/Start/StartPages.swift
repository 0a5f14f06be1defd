import APIPageFramework
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The start page, with open causes and events, and the search across all of them.
struct StartPages: PlatformPageGroup {
    /// The number of lamps in the header illustration. Each is `lampWidth` SVG units wide.
    private static let lamps = 42
    private static let lampWidth = 36
    private static let causesShown = 11
    private static let eventsShown = 12

    /// The data shared by all visitors.
    private struct Front: Sendable {
        /// The markup of each card and row. Rendering them takes longer than the rest of the page.
        let causes: [String]
        let events: [String]
        /// Whether some causes are left out, or the list of events is full.
        let hasMore: Bool
        let gifts: Int
        let welcome: StartPageView?
    }

    private let front: FallbackCache<Int, Front>
    private let platform: Platform

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        // This is the busiest page, so it is read at most once a second for each language, regardless of traffic.
        front = FallbackCache(platform.services, freshFor: .seconds(1)) { _ in
            let filter = Events.Filter.listed(under: platform.policy)
            let causes = try await platform.events.openCauses(limit: Self.causesShown + 1, filter)
            let events = try await platform.events.agenda(limit: Self.eventsShown, filter)
            let shown = causes.prefix(Self.causesShown)
            let totals = try await platform.causes.totals(of: shown.map(\.id))
            let now = platform.services.now
            let rows = events.compactMap { event in event.details.starts.map { AgendaRow(event, $0, now: now) } }
            return Front(
                causes: shown.map { PageTemplates.render("cause-card", CauseCard($0, totals[$0.id])) },
                events: rows.map { PageTemplates.render("agenda-row", $0) },
                hasMore: causes.count > shown.count || events.count == Self.eventsShown,
                gifts: totals.values.reduce(0) { $0 + Int($1.count + $1.offlineCount) },
                welcome: try await Self.welcome(platform)
            )
        }
    }

    /// Returns the site owner's welcome section. Nil shows Gala's default scene, which a platform keeps until its
    /// operator has saved a start page.
    private static func welcome(_ platform: Platform) async throws -> StartPageView? {
        let site = await platform.siteIdentity()
        guard let owner = site.owner else { return nil }
        let snapshot = try await platform.services.database.snapshot()
        let page = try await snapshot.startPage(of: owner.id)
        guard site.isCharity || page != StartPage() else { return nil }
        return try await StartPageView(page, of: owner, platform.events)
    }

    var routes: [PageRoute] {
        [
            PageRoute("/", keeping: ["q"]) { call in
                if call.form.text("q") != nil || call.query["cursor"] != nil || call.query["all"] != nil {
                    return try await search(call)
                }
                return try await show(call)
            }
        ]
    }

    // MARK: Start

    private struct View {
        let welcome: StartPageView?
        let causes: [String]
        let hasMore: Bool
        let events: [String]
        let litWidth: Int
        let caption: String?
        let oldSince: Moment?
    }

    private func show(_ call: PageCall) async throws -> PageReply {
        let known = try await front.value(of: 0)
        let front = known.value
        let gifts = known.value.gifts
        let view = View(
            welcome: front.welcome,
            causes: front.causes,
            hasMore: front.hasMore,
            events: front.events,
            litWidth: min(gifts, Self.lamps) * Self.lampWidth,
            caption: Self.caption(gifts),
            oldSince: known.oldSince
        )
        if let about = front.welcome?.text {
            return .page("start", view, title: tr("Causes and events"), about: about, style: "home")
        }
        return .page(
            "start",
            view,
            title: tr("Give to a cause, or join a fundraising event"),
            about: tr("Causes and fundraising events near you. Give, and see where your money goes."),
            style: "home"
        )
    }

    private static func caption(_ gifts: Int) -> String? {
        switch gifts {
        case 0: nil
        case 1: tr("One gift to the causes below lights the first lamp")
        case ...lamps: tr("\(gifts) gifts to the causes below, one lamp each")
        default: tr("\(MoneyText.grouped(UInt64(gifts))) gifts to the causes below: all lamps are lit")
        }
    }

    // MARK: Search

    private struct Found {
        let words: String?
        let causes: [CauseCard]
        let events: [AgendaRow]
        let isEmpty: Bool
        let next: String?
    }

    private func search(_ call: PageCall) async throws -> PageReply {
        let words = call.form.text("q")
        let now = platform.services.now
        var filter = Events.Filter.listed(under: platform.policy)
        filter.words = words.map { String($0.prefix(200)) }
        filter.includesCancelled = false
        let page = try await platform.events.list(call.page(limit: 24), filter)
        let events = page.items.map(\.record)
        let causes = events.filter { $0.details.starts == nil }
        let totals = try await platform.causes.totals(of: causes.map(\.id))
        let next = call.next(page).map { address in
            address + (words.map { "&q=" + URLText.encoded($0) } ?? "")
        }
        let found = Found(
            words: words,
            causes: causes.map { CauseCard($0, totals[$0.id]) },
            events: events.compactMap { event in event.details.starts.map { AgendaRow(event, $0, now: now) } },
            isEmpty: events.isEmpty,
            next: next
        )
        return .page("search", found, title: words.map { tr("Search: \($0)") } ?? tr("All causes and events"))
    }
}
