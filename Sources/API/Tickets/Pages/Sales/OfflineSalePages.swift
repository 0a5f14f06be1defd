import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Offline payments for tickets, and those that staff must refund.
struct OfflineSalePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] { [PageRoute("/organize/{event}/offline-sales", for: .users, show: show)] }

    private struct View: Sendable {
        struct Row: Sendable {
            let who: String
            let details: String
            let amount: String
            let state: String
            let tone: String
            let link: String
        }

        let sales: [Row]
        /// The sum that staff must return; nil if there is none.
        let dueBack: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let user = try call.user()
        let all = try await ListCursor { try await platform.staffOrders.offlineSales(of: event.id, for: user, $0) }
            .collect()
        let due = all.filter(\.isDueBack)
        let rows = (due + all.filter { !$0.isDueBack }).map { listed in
            let sale = listed.sale
            let owed = MoneyText.exact(Money(listed.dueBack, event.currency))
            let settled = listed.hasReturnedExcess ? OfflineSale.excessReturned : sale.state
            let (state, tone) =
                listed.isDueBack ? ("To refund: " + owed, "warn") : (settled, sale.isKept ? "good" : "")
            let details = [DonorsText.day(sale.date), sale.method.name, sale.reference].compactMap(\.self)
            return View.Row(
                who: listed.name ?? "A former guest",
                details: details.joined(separator: " · "),
                amount: MoneyText.exact(sale.money),
                state: state,
                tone: tone,
                link: sale.pageLink
            )
        }
        let sum = Money(due.reduce(0) { $0 + $1.dueBack }, event.currency)
        let view = View(sales: rows, dueBack: due.isEmpty ? nil : MoneyText.exact(sum))
        return .page("offline-sales", view, title: "Offline payments: " + event.details.name)
    }
}

extension OfflineSale {
    static let excessReturned = "Overpayment returned"

    var pageLink: String { "/organizations/\(organization)/offline-payments/\(id)" }

    var state: String {
        if isVoid { return payment.bouncedOn == nil ? "Removed" : "Bounced" }
        return payment.refunds.isEmpty ? "Received" : isKept ? "Partly refunded" : "Refunded"
    }
}
