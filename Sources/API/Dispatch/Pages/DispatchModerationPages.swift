import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// The console's pages for hiding services and waiving bills. Hiding a service also ends its requests, bookings and
/// ongoing orders, and showing it again does not restore them.
struct DispatchModerationPages: DispatchPageGroup {
    static let servicesPath = "/console/dispatch/services"
    static let ordersPath = "/console/dispatch/orders"

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.servicesPath,
                for: .admins,
                performing: [.post("/v1/services/{service}/hide"), .post("/v1/services/{service}/show")],
                show: showServices,
                send: setHidden
            ),
            PageRoute(
                Self.ordersPath,
                for: .admins,
                keeping: ["user"],
                performing: [.orderStep(.waive)],
                show: showOrders,
                send: waive
            ),
        ]
    }

    // MARK: Services

    private struct ServiceList: Sendable {
        struct Row: Sendable {
            let id: String
            let name: String
            let detail: String
            let isHidden: Bool
        }

        let rows: [Row]
        let more: String?
    }

    @Sendable private func showServices(_ call: PageCall) async throws -> PageReply {
        let page = try await platform.dispatchServices.all(for: call.actor(), call.page(limit: 100))
        let providers = try await database.snapshot().displayNames(of: page.items.map(\.organization))
        let rows = zip(page.items, providers).map { service, provider in
            let detail =
                "\(provider ?? "An operator") (id \(service.organization)), \(DispatchText.price(service.details.terms))"
            return ServiceList.Row(
                id: "\(service.id)",
                name: service.details.name,
                detail: detail,
                isHidden: service.isHidden
            )
        }
        return .page("console-dispatch-services", ServiceList(rows: rows, more: call.next(page)), title: "Services")
    }

    @Sendable private func setHidden(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let isHidden = call.form.text("step") == "hide"
        let id = try call.read { $0.required("service", "Service", IdentifierRule<DispatchServiceID>()) }
        try await call.repeating { _ = try await platform.dispatchServices.setHidden(isHidden, id, by: actor) }
        return .redirect(Self.servicesPath)
    }

    // MARK: Unpaid orders

    private struct Bills: Sendable {
        struct Row: Sendable {
            let id: String
            let service: String
            let amount: String
            let reason: LabelledField
        }

        let action: String
        var rows: [Row] = []
        var none: String?
        var more: String?
    }

    private static func url(_ form: Form) -> String { ordersPath + "?" + form.query(["user"]) }

    private func user(_ typed: String) async throws -> UserID? {
        if let name = Username(typed), let id = try await database.snapshot().userID(named: name) { return id }
        return UserID(typed)
    }

    @Sendable private func showOrders(_ call: PageCall) async throws -> PageReply {
        var view = Bills(action: call.rowAction)
        if let typed = call.form.text("user"), let id = try await user(typed) {
            let page = try await platform.orders.unpaid(of: id, for: call.actor(), call.page(limit: 20))
            view.rows = page.items.map(\.order).map { order in
                Bills.Row(
                    id: "\(order.id)",
                    service: order.terms.serviceName,
                    amount: MoneyText.exact(order.bill.money),
                    reason: LabelledField("reason\(order.id)", "Reason", hint: "Both parties see it", in: call.form)
                )
            }
            view.more = call.next(page, keeping: Self.url(call.form))
            if view.rows.isEmpty { view.none = "This user has no unpaid order." }
        } else if call.form.text("user") != nil {
            view.none = "No account has this username."
        }
        return .page("console-dispatch-orders", view, title: "Unpaid orders")
    }

    @Sendable private func waive(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let id = try call.read { $0.required("order", "Order", IdentifierRule<OrderID>()) }
        let reason = try call.read { $0.required("reason\(id)", "Reason", OrderSchemas.reason) }
        return try await call.submit(Endpoint.orderStep(.waive).with(id)) { key in
            try await platform.orders.take(
                .waive(reason: reason),
                on: id,
                by: actor,
                once: key,
                answer: OrderSchemas.changed
            )
        } then: { _ in
            Self.url(call.form)
        }
    }
}
