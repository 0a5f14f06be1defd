import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

extension RouteAccess.Part {
    static let matching = Self(
        table: [
            "GET /v1/services": .ownData, "GET /v1/dispatch/services": .admins,
            "POST /v1/services/:service/hide": .admins, "POST /v1/services/:service/show": .admins,
            "GET /v1/organizations/:id/services": .everybody, "GET /v1/organizations/:id/services/:service": .everybody,
            "POST /v1/organizations/:id/services": .users(foreign: 404),
            "PATCH /v1/organizations/:id/services/:service": .users(foreign: 404),
            "GET /v1/organizations/:id/associates": .users(foreign: 404),
            "PUT /v1/organizations/:id/associates/:user": .users(foreign: 404),
            "DELETE /v1/organizations/:id/associates/:user": .users(foreign: 404),
            "GET /v1/associates/me": .ownData, "GET /v1/associates/me/feed": .ownData,
            "PUT /v1/associates/me/shift": .ownData,
            "DELETE /v1/associates/me/refusals/:organization": .users(foreign: 204),
            "GET /v1/dispatch/requests": .ownData, "POST /v1/dispatch/requests": .ownData,
            "GET /v1/dispatch/requests/:request": .users(foreign: 404),
            "POST /v1/dispatch/requests/:request/cancel": .users(foreign: 404),
            "DELETE /v1/dispatch/requests/:request/caller": .users(foreign: 404),
            "PUT /v1/dispatch/requests/:request/assignment": .users(foreign: 404),
            "DELETE /v1/dispatch/requests/:request/assignment": .users(foreign: 404),
            "POST /v1/associates/me/assignments/:request/accept": .users(foreign: 404),
            "DELETE /v1/associates/me/assignments/:request": .users(foreign: 204),
            "POST /v1/offers/:offer/accept": .users(foreign: 404),
            "POST /v1/offers/:offer/decline": .users(foreign: 404),
        ],
        bodies: [
            "POST /v1/organizations/:id/services": serviceBody,
            "PUT /v1/dispatch/requests/:request/assignment": #"{"associateId": "1"}"#,
        ]
    ) { user, client, ids in
        let organization = "/v1/organizations/" + (try require(ids["organizations"]))
        let made = try await client.send(.post, organization + "/services", as: user, body: serviceBody)
        let service = try require(made.json["id"].string)
        _ = try await client.send(.put, "\(organization)/associates/\(user.id)", as: user, body: "{}")
        _ = try await client.send(.put, "/v1/associates/me/shift", as: user, body: #"{"online": true}"#)
        let positions = try require(client.platform).positions
        let point = try require(GeoPoint(latitude: 47, longitude: 8))
        try positions.report(point, accuracyMeters: 5, at: positions.now, of: try require(UserID(user.id)))
        // The user manages the organization, and so may read this request, which is offered to them.
        let requester = try await client.user("requester")
        let headers: HTTPFields = [.authorization: requester.authorization, .idempotencyKey: "request"]
        let body = #"{"serviceId": "\#(service)", "place": \#(DispatchScene.place)}"#
        let request = try await client.send(.post, "/v1/dispatch/requests", headers, body: body)
        let status = try await client.send(.get, "/v1/associates/me", as: user)
        let offer: String = try require(status.json["offer"]["id"].string)
        ids["services"] = service
        ids["associates"] = user.id
        ids["requests"] = request.json["id"].string
        ids["offers"] = offer
        ids["assignments"] = ids["requests"]
    }

    private static let serviceBody = #"{"name": "Cheer", "currency": "USD", "zones": \#(DispatchScene.zones)}"#
}
