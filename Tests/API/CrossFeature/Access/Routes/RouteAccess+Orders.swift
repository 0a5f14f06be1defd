import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    static let orders = Self(
        table: [
            "GET /v1/orders": .ownData, "GET /v1/organizations/:id/orders": .users(foreign: 404),
            "GET /v1/orders/:order": .users(foreign: 404), "GET /v1/orders/:order/history": .users(foreign: 404),
            "GET /v1/orders/:order/feed": .users(foreign: 404),
            "POST /v1/orders/:order/arrive": .users(foreign: 404), "POST /v1/orders/:order/start": .users(foreign: 404),
            "POST /v1/orders/:order/stop": .users(foreign: 404), "POST /v1/orders/:order/cancel": .users(foreign: 404),
            "POST /v1/orders/:order/no-show": .users(foreign: 404),
            "POST /v1/orders/:order/waive": .users(foreign: 404),
            "POST /v1/orders/:order/reassign": .users(foreign: 404),
            "POST /v1/orders/:order/correct": .users(foreign: 404),
            "GET /v1/users/:id/unpaid-orders": .admins,
            "GET /v1/orders/:order/feedback": .users(foreign: 404),
            "POST /v1/orders/:order/feedback": .users(foreign: 404),
            // Its signature identifies the sender.
            "POST /v1/social/posts": .everybody,
            "GET /v1/social/posts": .admins, "PUT /v1/social/posts/:post": .admins,
        ],
        bodies: [
            "POST /v1/orders/:order/arrive": #"{"code": "0000"}"#, "POST /v1/orders/:order/start": #"{"code": "0000"}"#,
            "POST /v1/orders/:order/waive": #"{"reason": "Mine now"}"#,
            "POST /v1/orders/:order/correct": #"{"price": 0, "reason": "Mine now"}"#,
            "POST /v1/orders/:order/feedback": #"{"rating": 1}"#,
        ]
    ) { user, client, ids in
        // The user accepts the offer that matching has made, and starts the work.
        let offer: String = try require(ids["offers"])
        let accepted = try await client.send(.post, "/v1/offers/\(offer)/accept", as: user)
        let order: String = try require(accepted.json["id"].string, "\(accepted.text)")
        let requester = try await client.again("requester", id: accepted.json["requester"]["userId"].string ?? "")
        let code = try await client.send(.get, "/v1/orders/\(order)", as: requester).json["code"].string ?? ""
        for step in ["arrive", "start"] {
            let body = #"{"code": "\#(code)"}"#
            try await expectEqual(client.send(.post, "/v1/orders/\(order)/\(step)", as: user, body: body).status, 200)
        }
        ids["orders"] = order
    }
}
