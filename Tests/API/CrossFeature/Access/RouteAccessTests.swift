import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Checks every route that the router lists against unauthorized callers.
@Suite struct RouteAccessTests {
    /// One method of one resource.
    struct Route: Hashable, CustomStringConvertible {
        let method: HTTPRequest.Method
        let pattern: String

        var description: String { "\(method.rawValue) \(pattern)" }
        var access: RouteAccess? { RouteAccess.table[description] }
        /// Feeds do not end.
        var isFeed: Bool { pattern.hasSuffix("/feed") }
        var body: String { RouteAccess.bodies[description] ?? "{}" }
    }

    /// A server with all routes, and rate limits that the tests do not reach.
    private static func server() async throws -> TestServer {
        try await TestServer(.unthrottled, sandbox: SandboxWorld())
    }

    /// All routes, except methods that return 405.
    private static func routes(_ server: TestServer) async throws -> [Route] {
        let all = server.service.routes.map { method, path in
            Route(method: method, pattern: path.replacing("{", with: ":").replacing("}", with: ""))
        }
        return try await Self.server().test { client async throws in
            var found: [Route] = []
            for route in all {
                if route.isFeed, route.method == .get {
                    found.append(route)
                    continue
                }
                let answer = try await client.send(route.method, Resources().uri(route), body: "{}")
                if answer.status != 405 { found.append(route) }
            }
            return found
        }
    }

    /// The id of one resource of each kind, by the preceding path segment.
    struct Resources {
        var ids: [String: String] = ["nodes": "1", "partitions": "1", "kv": "a", "kv-transactions": "t"]

        func uri(_ route: Route) -> String {
            // Only the transaction of a donation has a receipt.
            if route.pattern == "/v1/transactions/:transaction/receipt" {
                return "/v1/transactions/\(ids["gift"] ?? "5")/receipt"
            }
            var ids = ids
            if route.pattern.hasSuffix("/receipt") || route.pattern.hasSuffix("/:reservation/invoice") {
                ids["reservations"] = ids["valued-sale"]
                ids["gifts"] = ids["offline-gifts"]
            }
            if route.pattern.hasSuffix("/recurring-gifts/:transaction") {
                ids["recurring-gifts"] = ids["recurring-transactions"]
            }
            var parts: [String] = []
            for part in route.pattern.split(separator: "/").map(String.init) {
                let isID = part.hasPrefix(":") || part == "**"
                parts.append(isID ? ids[parts.last ?? ""] ?? "5" : part)
            }
            return "/" + parts.joined(separator: "/")
        }
    }

    /// Creates one resource of each kind for a user.
    ///
    /// - Parameter hasPictures: Whether to upload pictures, which is slow because it starts libvips several times.
    static func resources(
        of user: TestUser,
        _ client: TestServer.Client,
        isEventPersonal: Bool = true,
        hasPictures: Bool = true
    ) async throws -> Resources {
        var resources = Resources()
        func post(_ uri: String, _ body: String) async throws -> ReadJSON {
            let headers: HTTPFields = [.authorization: user.authorization, .idempotencyKey: uri]
            let answer = try await client.send(.post, uri, headers, body: body)
            expectEqual(answer.status, 201, "\(uri): \(answer.text)")
            return answer.json
        }
        resources.ids["organizations"] = try await post("/v1/organizations", #"{"name": "Clean Water"}"#)["id"].string
        let owner = isEventPersonal ? "" : #", "organizationId": "\#(resources.ids["organizations"] ?? "")""#
        let event = try require(
            try await post("/v1/events", #"{"name": "A", "currency": "USD"\#(owner)}"#)["id"].string
        )
        let topUp = #"{"amount": 10, "currency": "USD", "source": "tok_ok"}"#
        resources.ids["top-ups"] = try await post("/v1/wallet/top-ups", topUp)["id"].string
        let gift = #"{"allocations": [{"eventId": "\#(event)", "amount": 1}], "currency": "USD", "#
        let given = try await post("/v1/donations", gift + #""source": {"type": "wallet"}}"#)
        resources.ids["donations"] = given["id"].string
        let received = try await client.send(.get, "/v1/events/\(event)/donations", as: user)
        resources.ids["gift"] = received.json["items"].array?.first?["id"].string
        let recurring = try await post(
            "/v1/recurring-gifts",
            gift + #""source": {"type": "wallet"}, "interval": "yearly"}"#
        )
        resources.ids["recurring-gifts"] = recurring["id"].string
        let payout = try await post(
            "/v1/events/\(event)/payouts",
            #"{"from": "gifts", "amount": 1, "bankAccount": "A"}"#
        )
        resources.ids["payouts"] = payout["id"].string
        let more = try await post("/v1/donations?more", gift + #""source": {"type": "wallet"}}"#)
        let refund = try await post("/v1/donations/\(more["id"].string ?? "")/refunds", "{}")
        resources.ids["refunds"] = refund["id"].string
        let payments = try await client.send(.get, "/v1/users/me/payments", as: user)
        resources.ids["payments"] = payments.json["items"].array?.first?["id"].string
        // A transaction that another user may also see would prove nothing. A top-up has only one party.
        resources.ids["transactions"] = resources.ids["top-ups"]
        let webhooks = "/v1/organizations/\(resources.ids["organizations"] ?? "")/webhooks"
        let webhook = try await post(webhooks, #"{"url": "https://example.org/hook"}"#)["id"].string
        resources.ids["webhooks"] = webhook
        let test = try await client.send(.post, "/v1/webhooks/\(webhook ?? "")/test", as: user)
        resources.ids["deliveries"] = test.json["id"].string
        let type = try await post("/v1/events/\(event)/ticket-types", #"{"name": "A", "price": 0}"#)["id"].string ?? ""
        resources.ids["ticket-types"] = type
        let places = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
        let reserved = try await post("/v1/reservations", places)
        resources.ids["reservations"] = reserved["id"].string
        resources.ids["tickets"] = reserved["tickets"].array?.first?["id"].string
        resources.ids["events"] = event
        resources.ids["users"] = user.id
        resources.ids["members"] = user.id
        let route = Array("POST /v1/donations".utf8)
        resources.ids["outcomes"] = Base64.encodeForAddresses([1] + route + [0] + Array("/v1/donations".utf8))
        if hasPictures { try await uploadPictures(to: resources, as: user, client) }
        for part in RouteAccess.parts { try await part.create(user, client, &resources.ids) }
        return resources
    }

    private static func uploadPictures(
        to resources: Resources,
        as user: TestUser,
        _ client: TestServer.Client
    ) async throws {
        let cover = try await client.setPicture(SamplePicture.png, of: require(resources.ids["events"]), as: user)
        expectEqual(cover.status, 200, "\(cover.text)")
        let uri = "/v1/organizations/\(try require(resources.ids["organizations"]))/receipt-signature"
        let signature = try await client.send(.put, uri, [.authorization: user.authorization], body: SamplePicture.png)
        expectEqual(signature.status, 204, "\(signature.text)")
    }

    @Test func everyRouteHasAnAccessRule() async throws {
        let server = try await Self.server()
        let routes = try await Self.routes(server)
        let known = Set(RouteAccess.table.keys)
        let found = Set(routes.map(\.description))
        expectEqual(found.subtracting(known), [], "routes without a row in RouteAccess.table")
        expectEqual(known.subtracting(found), [], "rows without a route")
        expectComparison(found.count, >, 40)
    }

    @Test(arguments: ["", "Bearer", "Bearer a.b.c", "Basic YTpi"])
    func protectedRoutesRequireAValidToken(authorization: String) async throws {
        let server = try await Self.server()
        try await server.test { client async throws in
            let resources = try await Self.resources(of: client.user("amelie"), client)
            let before = server.backend.contents
            for route in try await Self.routes(server) {
                let expected: Int?
                switch route.access {
                case .everybody: continue
                case .optionalToken: expected = authorization.isEmpty ? 200 : 401
                case .users, .admins, nil: expected = 401
                }
                let headers: HTTPFields = [
                    .authorization: authorization, .idempotencyKey: "k", .ifMatch: "\"1\"",
                ]
                let answer = try await client.send(route.method, resources.uri(route), headers, body: route.body)
                expectEqual(answer.status, expected, "\(route)")
                guard expected == 401 else { continue }
                expectEqual(answer.code, "unauthenticated", "\(route)")
                expect(answer.headers[.wwwAuthenticate] != nil, "\(route)")
            }
            expectEqual(server.backend.contents, before)
            Self.expectUntouched(server)
        }
    }

    /// Each token names the resource's owner or an administrator, and has exactly one defect.
    @Test(arguments: BadCredential.forged)
    func forgedTokensAreRejectedEverywhere(credential: BadCredential) async throws {
        let server = try await Self.server()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let resources = try await Self.resources(of: user, client)
            let owner = try require(await server.tokens.caller(user.accessToken))
            let before = server.backend.contents
            for route in try await Self.routes(server) {
                let caller: Caller?
                switch route.access {
                case .everybody: continue
                case .admins: caller = nil
                case .optionalToken, .users, nil: caller = owner
                }
                let headers: HTTPFields = [
                    .authorization: try await credential.header(server, of: caller), .idempotencyKey: "k",
                    .ifMatch: "\"1\"",
                ]
                let answer = try await client.send(route.method, resources.uri(route), headers, body: route.body)
                expectEqual(answer.status, 401, "\(route)")
                expectEqual(answer.code, "unauthenticated", "\(route)")
                expect(answer.headers[.wwwAuthenticate] != nil, "\(route)")
            }
            expectEqual(server.backend.contents, before)
            Self.expectUntouched(server)
        }
    }

    @Test func anEndedSessionIsRejectedEverywhere() async throws {
        let server = try await Self.server()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let resources = try await Self.resources(of: user, client)
            try await expectEqual(client.send(.delete, "/v1/sessions/current", as: user).status, 204)
            let before = server.backend.contents
            for route in try await Self.routes(server) {
                if case .everybody = route.access { continue }
                let answer = try await client.send(route.method, resources.uri(route), as: user, body: route.body)
                expectEqual(answer.status, 401, "\(route)")
            }
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func adminRoutesRejectOtherUsers() async throws {
        let server = try await Self.server()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let resources = try await Self.resources(of: user, client)
            let before = server.backend.contents
            for route in try await Self.routes(server) {
                guard case .admins = route.access else { continue }
                // Even the user whom the resource concerns is rejected.
                let answer = try await client.send(
                    route.method,
                    resources.uri(route),
                    as: user,
                    ifMatch: "\"1\"",
                    body: route.body
                )
                expectEqual(answer.status, 403, "\(route)")
                expectEqual(answer.code, "forbidden", "\(route)")
            }
            expectEqual(server.backend.contents, before)
            Self.expectUntouched(server)
        }
    }

    @Test func otherUsersResourcesAreInaccessible() async throws {
        let server = try await Self.server()
        try await server.test { client async throws in
            let owner = try await client.user("amelie")
            let stranger = try await client.user("berta")
            let resources = try await Self.resources(of: owner, client)
            var logged: [String] = []
            let before = server.backend.contents
            for route in try await Self.routes(server) {
                guard case .users(let foreign) = route.access, route.pattern.contains(":"), !route.isFeed else {
                    continue
                }
                let uri = resources.uri(route)
                let headers: HTTPFields = [
                    .authorization: stranger.authorization, .ifMatch: "\"1\"", .idempotencyKey: "k",
                ]
                let answer = try await client.send(route.method, uri, headers, body: route.body)
                expectEqual(answer.status, foreign, "\(route): \(answer.text)")
                expectNotContains(answer.text, "\"\(owner.id)\"", "\(route)")
                switch foreign {
                case 403: expectEqual(answer.code, "forbidden", "\(route)")
                case 404: expectEqual(answer.code, "not-found", "\(route)")
                default: break
                }
                // Confirms that the resource exists.
                if RouteAccess.parts.contains(where: { $0.hiddenFromOwners.contains(route.description) }) {
                    try await expectEqual(client.send(.get, uri, as: owner).status, 404, "\(route)")
                    try await expectEqual(client.send(.get, uri).status, 200, "\(route)")
                } else if RouteAccess.parts.contains(where: { $0.loggedReads.contains(route.description) }) {
                    logged.append(uri)
                } else if route.method == .get {
                    try await expectEqual(client.send(.get, uri, as: owner).status, 200, "\(route)")
                }
            }
            expectEqual(server.backend.contents, before)
            for uri in logged { try await expectEqual(client.send(.get, uri, as: owner).status, 200, "\(uri)") }
            let outcome = try await client.send(.get, "/v1/outcomes/\(resources.ids["outcomes"] ?? "")", as: stranger)
            expectEqual(outcome.json["status"].string, "absent")
        }
    }

    @Test func headMatchesGet() async throws {
        let server = try await Self.server()
        try await server.test { client async throws in
            let resources = try await Self.resources(of: client.user("amelie"), client)
            for route in try await Self.routes(server) where route.method == .get && !route.isFeed {
                for authorization in ["", "Bearer \(client.token)"] {
                    let headers: HTTPFields = [.authorization: authorization]
                    let get = try await client.send(.get, resources.uri(route), headers)
                    let head = try await client.send(.head, resources.uri(route), headers)
                    expectEqual(head.status, get.status, "\(route)")
                    expectEmpty(head.bytes, "\(route)")
                }
            }
        }
    }

    private static func expectUntouched(_ server: TestServer) {
        expect(server.store.state.withLockedValue { $0.values.isEmpty })
        expect(server.cluster.state.withLockedValue { $0.orders.isEmpty })
    }
}
