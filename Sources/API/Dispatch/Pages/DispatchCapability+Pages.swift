import APIPageFramework
import APISiteServices
import DomainDispatch
import KVStore

/// The menu entries of dispatch, for clients, associates, managers and admins.
extension DispatchCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        .orders,
        MenuEntry(trKey("Shift"), "/associate", in: .account, rank: 62, isInUse: { try await $0.isAssociate() }),
        MenuEntry(
            trKey("Earnings"),
            "/associate/money",
            in: .account,
            rank: 64,
            isInUse: { try await $0.hasEarnings() }
        ),
        MenuEntry(
            "Board",
            DispatchDesk.List.board.pattern,
            in: .helpers,
            rank: 0,
            covering: [
                DispatchDesk.List.requests.pattern, DispatchDesk.List.orders.pattern, "/orders/{order}",
                "/helpers/requests/{request}",
            ]
        ),
        MenuEntry("Services", DispatchDesk.List.services.pattern, in: .helpers, rank: 10),
        MenuEntry("Helpers", DispatchDesk.List.helpers.pattern, in: .helpers, rank: 20),
        MenuEntry(
            "Invoices",
            DispatchDesk.List.invoices.pattern,
            in: .helpers,
            rank: 40,
            covering: ["/invoices/{invoice}"]
        ),
        MenuEntry("Promo codes", "/console/dispatch", in: .consoleHelpers, rank: 0),
        MenuEntry("Social posts", "/console/dispatch/posts", in: .consoleHelpers, rank: 10),
        MenuEntry("Services", DispatchModerationPages.servicesPath, in: .consoleHelpers, rank: 20),
        MenuEntry("Unpaid orders", DispatchModerationPages.ordersPath, in: .consoleHelpers, rank: 30),
        MenuEntry("Tax", OrderTaxPages.consolePath, in: .consoleHelpers, rank: 40),
        MenuEntry("Tax", OrderTaxPages.sellerPattern, in: .helpers, rank: 50),
    ]
}

extension MenuContext {
    fileprivate func isAssociate() async throws -> Bool {
        guard let user = actor?.user else { return false }
        return try await platform.services.database.snapshot().associate(user) != nil
    }

    /// A manager who has confirmed cash can have a balance without being an associate.
    fileprivate func hasEarnings() async throws -> Bool {
        guard let user = actor?.user else { return false }
        if try await isAssociate() { return true }
        return try await !platform.services.database.snapshot().associateBalances(of: user).isEmpty
    }
}

extension Menu {
    fileprivate static let helpers = Menu("Helpers and orders", in: .organization, rank: 36)
    fileprivate static let consoleHelpers = Menu("Helpers", in: .console, rank: 40)
}

extension MenuEntry {
    static let orders = MenuEntry(trKey("Orders"), "/me/orders", in: .account, rank: 60) { context in
        guard let actor = context.actor else { return false }
        let platform = context.platform
        if try await context.hasAny({ try await platform.dispatchRequests.list(.own, for: $0, $1) }) { return true }
        return try await context.hasAny { try await platform.orders.list(nil, of: actor, $1) }
    }
}

extension DispatchCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? { page(of: subject) }
}

extension OrderID {
    var page: String { "/orders/\(self)" }
}

extension DispatchRequestID {
    var page: String { "/helpers/requests/\(self)" }
}

/// A page group whose only dependency is the platform.
protocol DispatchPageGroup: SimplePageGroup {
    var platform: Platform { get }
}

extension DispatchPageGroup {
    var now: Instant { platform.services.now }
    var database: Database { platform.services.database }
}

extension DispatchCapability: HelperProvider {
    static func offersHelpers(_ platform: Platform) async throws -> Bool {
        try await platform.dispatchServices.isAnyOffered()
    }
}
