import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// A year's tax on orders: of one seller for its managers, and of all sellers in the console.
struct OrderTaxPages: DispatchPageGroup {
    static let sellerPattern = "/dispatch/{organization}/tax"
    static let consolePath = "/console/dispatch/tax"

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(Self.sellerPattern, for: .users, show: showSeller),
            PageRoute(Self.consolePath, for: .admins, show: showAll),
        ]
    }

    private struct TaxView: Sendable {
        struct Row: Sendable {
            let month: String
            let seller: String?
            let amount: String
        }

        let year: Int
        let path: String
        let otherYears: [Int]
        let explanation: String
        var rows: [Row] = []
        var totals: [String] = []
        var more: String?
    }

    @Sendable private func showSeller(_ call: PageCall) async throws -> PageReply {
        let seller: OrganizationID = try call.id("organization")
        let explanation =
            try await database.snapshot().siteCharity() == seller
            ? "The tax on your invoices. Your books have it as tax owed, together with that of any other seller here."
            : "The tax on your invoices. This site has collected it: ask its operator how it reaches the tax office."
        return try await show(seller, at: "/dispatch/\(seller)/tax", explanation, call)
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let explanation = "The tax that sellers have invoiced. This site has collected it, and no payout includes it."
        return try await show(nil, at: Self.consolePath, explanation, call)
    }

    private func show(
        _ seller: OrganizationID?,
        at path: String,
        _ explanation: String,
        _ call: PageCall
    ) async throws -> PageReply {
        let today = try await platform.invoices.today(of: seller)
        // The next year may already have begun for one of all sellers.
        let years = 1970...today.adding(days: 1).year
        let year = call.query["year"].flatMap { Int($0) }.flatMap { years.contains($0) ? $0 : nil } ?? today.year
        let others = [year - 1, year + 1].filter { years.contains($0) }
        var view = TaxView(year: year, path: path, otherYears: others, explanation: explanation)
        let request = try call.page(limit: 200)
        let page = try await platform.invoices.tax(of: seller, in: year, for: call.actor(), request)
        view.rows = page.items.map { item in
            TaxView.Row(
                month: item.tax.month.monthName,
                seller: seller == nil ? item.sellerName ?? "Seller \(item.tax.seller)" : nil,
                amount: MoneyText.exact(item.tax.money)
            )
        }
        view.more = call.next(page, keeping: "\(path)?year=\(year)")
        if request.after == nil, page.next == nil { view.totals = Self.totals(page.items.map(\.tax.money)) }
        return .page("order-tax", view, title: "Tax on orders in \(year)")
    }

    private static func totals(_ amounts: [Money]) -> [String] {
        Dictionary(amounts.map { ($0.currency, Int128($0.amount)) }, uniquingKeysWith: +).sorted { $0.key < $1.key }
            .map { MoneyText.exact(Money(Int64(clamping: $0.value), $0.key)) }
    }
}
