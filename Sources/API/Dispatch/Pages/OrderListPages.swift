import APIPageFramework
import APISiteServices
import DomainDispatch
import KVStore

/// The lists of a user's own orders and requests.
struct OrderListPages: DispatchPageGroup {
    private static let pageSize = 50
    /// The filters' texts, by the value of `?list=`.
    private static let titles = [
        "ongoing": trKey("Ongoing"), "completed": trKey("Completed"), "cancelled": trKey("Cancelled"),
        "archived": trKey("Archived"), "requests": trKey("Requests"),
    ]

    let platform: Platform

    var routes: [PageRoute] {
        [PageRoute(MenuEntry.orders.path, for: .users, show: showOwn)]
    }

    private static func filters(_ path: String, adding more: [String] = [], current: String?) -> [MenuLink] {
        let names = OrderList.allCases.map(\.name) + more
        return [MenuLink(address: path, text: tr("Recent"), isCurrent: !names.contains(current ?? ""))]
            + names.map {
                MenuLink(address: "\(path)?list=\($0)", text: tr(key: titles[$0] ?? $0), isCurrent: $0 == current)
            }
    }

    private static func list(_ call: PageCall) -> OrderList? {
        OrderList.allCases.first { $0.name == call.query["list"] }
    }

    private struct Own: Sendable {
        let filters: [MenuLink]
        var rows: [DispatchRow] = []
        var more: String?
    }

    @Sendable private func showOwn(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let path = MenuEntry.orders.path
        let list = Self.list(call)
        var view = Own(filters: Self.filters(path, adding: ["requests"], current: call.query["list"]))
        if call.query["list"] == "requests" {
            let page = try await platform.dispatchRequests.list(.own, for: actor.user, call.page(limit: Self.pageSize))
            view.rows = page.items.map { DispatchRow($0.request, now: now) }
            view.more = call.next(page, keeping: path + "?list=requests")
            return .page("orders", view, title: tr("Your requests"))
        }
        // A request that waits has no order yet, but people look for it here.
        if call.query["cursor"] == nil, list == nil || list == .ongoing {
            let open = try await platform.dispatchRequests.open(of: actor.user)
            view.rows = open.map { DispatchRow($0, now: now) }
        }
        let page = try await platform.orders.list(list, of: actor, call.page(limit: Self.pageSize))
        view.rows += try await DispatchRow.rows(of: page.items, now: now, platform)
        view.more = call.next(page, keeping: "\(path)?list=\(list?.name ?? "recent")")
        return .page("orders", view, title: tr("Your orders"))
    }
}
