import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

extension RouteAccess.Part {
    static let billing = Self(
        table: [
            "POST /v1/orders/:order/payment": .users(foreign: 404), "POST /v1/orders/:order/cash": .users(foreign: 404),
            "POST /v1/orders/:order/refunds": .users(foreign: 404),
            "GET /v1/orders/:order/refunds": .users(foreign: 404),
            "GET /v1/invoices/:invoice": .users(foreign: 404), "GET /v1/invoices/:invoice/paper": .users(foreign: 404),
            "GET /v1/organizations/:id/invoices": .users(foreign: 404),
            "GET /v1/organizations/:id/order-tax": .users(foreign: 404), "GET /v1/dispatch/order-tax": .admins,
            "GET /v1/associates/me/payouts": .ownData, "POST /v1/associates/me/payouts": .users(foreign: 404),
            "POST /v1/associates/me/repayments": .users(foreign: 404), "GET /v1/associates/me/entries": .ownData,
            "GET /v1/dispatch/promo-codes": .admins, "POST /v1/dispatch/promo-codes": .admins,
            "POST /v1/dispatch/promo-codes/end": .admins,
        ],
        bodies: [
            "POST /v1/orders/:order/payment": #"{"source": {"type": "wallet"}}"#,
            "POST /v1/orders/:order/cash": #"{"received": true}"#,
        ]
    ) { user, client, ids in
        // The service is free, so the order closes with its invoice.
        let order: String = try require(ids["orders"])
        let stopped = try await client.send(.post, "/v1/orders/\(order)/stop", as: user)
        let invoice: String = try require(stopped.json["invoiceId"].string, "\(stopped.text)")
        ids["invoices"] = invoice
    }
}
