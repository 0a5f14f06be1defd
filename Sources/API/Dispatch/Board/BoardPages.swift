import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// A manager's live board of requests and orders. Its filters lead to the finished ones. Pausing a service here refuses
/// its new requests, and leaves existing ones running.
struct BoardPages: DispatchPageGroup {
    private static let pageSize = 50
    private static let lists = [
        (key: "recent", title: "Orders"), (key: "completed", title: "Completed"),
        (key: "cancelled", title: "Cancelled"),
        (key: "archived", title: "Archived"), (key: "requests", title: "Requests"),
    ]
    /// The feed polls, because lateness and positions change without a commit.
    private static let pollInterval = Duration.seconds(2)

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                DispatchDesk.List.board.pattern,
                for: .users,
                performing: [.patch("/v1/organizations/{id}/services/{service}")],
                show: show,
                send: setPaused
            ),
            PageRoute(DispatchDesk.List.board.pattern + "/feed", for: .users, show: follow),
            PageRoute(DispatchDesk.List.orders.pattern, for: .users, show: show),
            PageRoute(DispatchDesk.List.requests.pattern, for: .users, show: show),
        ]
    }

    private struct View: Sendable {
        struct Service: Sendable {
            let id: String
            let name: String
            let isPaused: Bool
        }

        let path: String
        let filters: [MenuLink]
        let board: BoardView
        let services: [Service]
        let newRequest: String?
        let newService: String?
        let withoutScript: ScriptlessReload?
    }

    private static func filters(_ desk: DispatchDesk, current: String?) -> [MenuLink] {
        [MenuLink(address: desk.path, text: "Live", isCurrent: current == nil)]
            + lists.map {
                MenuLink(address: "\(desk.path)?list=\($0.key)", text: $0.title, isCurrent: $0.key == current)
            }
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.board, call, platform)
        if let list = Self.lists.first(where: { $0.key == call.query["list"] }) {
            return try await showHistory(list.key, desk, call)
        }
        let services = try await services(of: desk)
        let mayCreate = try await database.snapshot().mayCreateServices(desk.organization)
        let view = View(
            path: desk.path,
            filters: Self.filters(desk, current: nil),
            board: try await BoardView(of: desk.organization, for: call.actor(), platform),
            services: services,
            newRequest: services.contains { !$0.isPaused } ? CallerPages.path(desk.organization) : nil,
            newService: mayCreate ? DispatchDesk.List.services.path(desk.organization) + "/new" : nil,
            withoutScript: ScriptlessReload(address: desk.path, seconds: 30)
        )
        let feed = RecordWatch.url(of: desk.path, in: Self.state(of: services))
        return .page("dispatch-board", view, title: "Board of \(desk.name)", feed: feed)
    }

    private func services(of desk: DispatchDesk) async throws -> [View.Service] {
        try await desk.visibleServices(platform).map {
            View.Service(id: "\($0.id)", name: $0.details.name, isPaused: $0.details.isPaused)
        }
    }

    /// Returns the text whose change reloads the page. The pause switches are forms, which the feed does not replace.
    private static func state(of services: [View.Service]) -> String {
        "s" + services.map { $0.isPaused ? "0" : "1" }.joined()
    }

    @Sendable private func follow(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.board, call, platform)
        let actor = try call.actor()
        return .feed(
            Feed { client in
                var sent: [String: String] = [:]
                while Self.state(of: try await services(of: desk)) == call.query["seen"] {
                    let board = try await BoardView(of: desk.organization, for: actor, platform)
                    for name in ["work", "team"] {
                        let markup = PageTemplates.render("dispatch-board-" + name, board)
                        guard sent.updateValue(markup, forKey: name) != markup else { continue }
                        try client.send(markup, as: .text, id: "0", event: name)
                    }
                    try await client.pace()
                    try await platform.dispatchBoards.waitForChange(in: desk.organization, wait: Self.pollInterval)
                    // Cancellation ends the wait without an error.
                    try Task.checkCancellation()
                }
                try client.reload(desk.path)
            }
        )
    }

    @Sendable private func setPaused(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.board, call, platform)
        let user = try call.user()
        let id = try call.read { $0.required("service", "Service", IdentifierRule<DispatchServiceID>()) }
        guard let step = call.form.text("step"), step == "pause" || step == "resume" else {
            throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        try await call.repeating {
            try await platform.dispatchServices.setPaused(step == "pause", id, in: desk.organization, by: user)
        }
        return .redirect(desk.path)
    }

    private func showHistory(_ key: String, _ desk: DispatchDesk, _ call: PageCall) async throws -> PageReply {
        let url = "\(desk.path)?list=\(key)"
        let request = try call.page(limit: Self.pageSize)
        let rows: [DispatchRow]
        let more: String?
        if key == "requests" {
            let page = try await platform.dispatchRequests.list(
                .organization(desk.organization),
                for: call.user(),
                request
            )
            let text = try await BoardText(for: page.items.map(\.request), platform)
            rows = page.items.map { text.row($0.request) }
            more = call.next(page, keeping: url)
        } else {
            let list = OrderList.allCases.first { $0.name == key }
            let page = try await platform.orders.list(list, in: desk.organization, for: call.actor(), request)
            rows = try await BoardText.rows(of: page.items, now: now, platform)
            more = call.next(page, keeping: url)
        }
        return DispatchListView(
            desk: desk,
            heading: "Board",
            filters: Self.filters(desk, current: key),
            rows: rows,
            none: "This list is empty.",
            more: more
        ).reply
    }
}
