package import APIRequestHandling
import APISiteServices
package import DomainDispatch

/// The routes for the money of orders.
package enum BillingRoutes {
    static let groups: [any RouteGroup.Type] = [
        OrderPaymentRoutes.self, InvoiceRoutes.self, AssociateMoneyRoutes.self, DispatchPromoRoutes.self,
    ]
    /// Empty, because each route group declares its own problems.
    static let problems: [ProblemKind] = []

    package static let cashDisputed = ProblemKind("cash-disputed", 409, "A manager must decide on the cash payment.")
    static let billChanged = ProblemKind("bill-changed", 409, "The bill was corrected during the payment.")
    package static let requesterErased = ProblemKind(
        "requester-erased",
        409,
        "The requester's wallet no longer exists."
    )
}

extension Endpoint {
    package static let payOrder = Endpoint.post("/v1/orders/{order}/payment")
    package static let confirmCash = Endpoint.post("/v1/orders/{order}/cash")
    package static let refundOrder = Endpoint.post("/v1/orders/{order}/refunds")
    package static let invoice = Endpoint.get("/v1/invoices/{invoice}")
    package static let invoicePDF = Endpoint.get("/v1/invoices/{invoice}/paper")
    package static let requestEarnings = Endpoint.post("/v1/associates/me/payouts")
    package static let repayAssociateDebt = Endpoint.post("/v1/associates/me/repayments")
    package static let createDispatchPromo = Endpoint.post("/v1/dispatch/promo-codes")
    package static let endDispatchPromo = Endpoint.post("/v1/dispatch/promo-codes/end")
}

extension Platform {
    package var orderPayments: OrderPayments { registry[OrderPayments.self] }
    package var orderRefunds: OrderRefunds { registry[OrderRefunds.self] }
    package var invoices: Invoices { registry[Invoices.self] }
    package var associateMoney: AssociateMoney { registry[AssociateMoney.self] }
    package var dispatchPromoCodes: DispatchPromoCodes { registry[DispatchPromoCodes.self] }
}
