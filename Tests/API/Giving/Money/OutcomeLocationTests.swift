import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Every unknown outcome comes with a `Location` that resolves it.
@Suite struct OutcomeLocationTests {
    @Test func anUnknownOutcomeHasALocationToPoll() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            func post(_ uri: String, _ body: String) async throws -> String {
                let answer = try await client.send(.post, uri, as: user, body: body)
                return uri + "/" + (try require(answer.json["id"].string))
            }
            let event = try await post("/v1/events", #"{"name": "A", "currency": "USD"}"#)
            let organization = try await post("/v1/organizations", #"{"name": "A"}"#)
            let id = event.split(separator: "/").last ?? ""
            let password = #"{"currentPassword": "\#(user.password)", "newPassword": "another one"}"#
            let gift = #"{"allocations": [{"eventId": "\#(id)", "amount": 1}], "currency": "USD", "#
            // The first payment also stores the ledger's mode, in a commit of its own.
            let first: HTTPFields = [.authorization: user.authorization, .idempotencyKey: "first"]
            let topUp = #"{"amount": 5, "currency": "USD", "source": "tok_ok"}"#
            try await expectEqual(client.send(.post, "/v1/wallet/top-ups", first, body: topUp).status, 201)
            let lost: [(HTTPRequest.Method, uri: String, body: String)] = [
                (.patch, "/v1/users/me", #"{"location": "Reno"}"#), (.put, "/v1/users/me/password", password),
                (.post, "/v1/events", #"{"name": "B", "currency": "USD"}"#), (.patch, event, #"{"name": "C"}"#),
                (.post, event + "/close", ""), (.post, event + "/cancel", ""),
                (.post, "/v1/organizations", #"{"name": "B"}"#), (.patch, organization, #"{"name": "C"}"#),
                (.put, organization + "/members/\(user.id)", #"{"role": "owner"}"#),
                (.post, "/v1/wallet/top-ups", topUp),
                (.post, "/v1/donations", gift + #""source": {"type": "wallet"}}"#),
                (.post, "/v1/sessions/refresh", #"{"refreshToken": "\#(user.refreshToken)"}"#),
            ]
            for (method, uri, body) in lost {
                for key in [nil, "k"] {
                    if key == nil, uri == "/v1/wallet/top-ups" || uri == "/v1/donations" { continue }
                    let place = method == .put || uri.hasSuffix("refresh") ? "/v1/users/me" : uri
                    var headers: HTTPFields = [.authorization: user.authorization]
                    if method == .patch {
                        headers[.ifMatch] = try await client.send(.get, place, as: user).headers[.eTag]
                    }
                    headers[.idempotencyKey] = key
                    server.backend.failures = FailureOdds(unknownWithoutEffect: 1_000)
                    let answer = try await client.send(method, uri, headers, body: body)
                    server.backend.failures = .none
                    expectEqual(answer.status, 504, "\(method) \(uri)")
                    expectEqual(answer.code, "outcome-unknown", "\(method) \(uri)")
                    let location = try require(answer.headers[.location])
                    try await expectEqual(client.send(.get, location, as: user).status, 200, "\(uri): \(location)")
                    expectEqual(
                        location.hasPrefix("/v1/outcomes/"),
                        key != nil && method == .post && !uri.hasSuffix("refresh")
                    )
                }
            }
        }
    }

    @Test func anUnknownMemberRemovalHasAReadableLocation() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let owner = try await client.user("olga")
            let guest = try await client.user("gus")
            let made = try await client.send(.post, "/v1/organizations", as: owner, body: #"{"name": "A"}"#)
            let members = "/v1/organizations/\(try require(made.json["id"].string))/members"
            let role = #"{"role": "member"}"#
            for (user, place) in [(owner, members), (guest, "/v1/organizations")] {
                try await expectEqual(client.send(.put, "\(members)/\(guest.id)", as: owner, body: role).status, 200)
                server.backend.failures = FailureOdds(unknownWithEffect: 1_000)
                let answer = try await client.send(.delete, "\(members)/\(guest.id)", as: user)
                server.backend.failures = .none
                expectEqual(answer.status, 504)
                expectEqual(answer.headers[.location], place)
                try await expectEqual(client.send(.get, place, as: user).status, 200)
            }
        }
    }

    @Test func equivalentPathsShareAnIdempotencyScope() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let body = #"{"amount": 5, "currency": "USD", "source": "tok_ok"}"#
            let first = try await client.send(.post, "/v1/wallet/top-ups", key: "a", body: body)
            expectEqual(first.status, 201)
            for uri in ["/v1/wallet/top-ups/", "/v1//wallet/top-ups", "/v1/wallet/top-ups?x=1"] {
                let again = try await client.send(.post, uri, key: "a", body: body)
                guard again.status != 404 else { continue }
                expectEqual(again.bytes, first.bytes, "\(uri)")
                expectEqual(again.headers[.idempotentReplayed], "true", "\(uri)")
            }
        }
    }

    @Test(arguments: [513, 5_000])
    func anOversizedOutcomeTokenIsNotFound(routeBytes: Int) async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            func lookUp(_ routeBytes: Int) async throws -> APIResponse {
                let route = [UInt8](repeating: UInt8(ascii: "r"), count: routeBytes)
                let address = Base64.encodeForAddresses([1] + route + [0] + Array("k".utf8))
                return try await client.send(.get, "/v1/outcomes/" + address)
            }
            let answer = try await lookUp(routeBytes)
            expectEqual(answer.status, 404)
            expectEqual(answer.code, "not-found")
            // A token that could have been issued is looked up.
            try await expectEqual(lookUp(100).json["status"].string, "absent")
        }
    }

    @Test func aCursorIsValidOnlyForItsOwnList() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            for number in 1...3 { _ = try await client.topUp(number, key: "\(number)") }
            for number in 1...3 { _ = try await client.give([(event, 1)], key: "g\(number)") }
            _ = try await client.event()
            let lists = [
                "/v1/events", "/v1/events/\(event)/donations", "/v1/wallet/entries", "/v1/users/me/donations",
            ]
            for list in lists {
                let first = try await client.send(.get, "\(list)?limit=1").json
                let cursor = try require(first["nextCursor"].string, "\(list)")
                for other in lists {
                    let answer = try await client.send(.get, "\(other)?cursor=\(cursor)")
                    expectEqual(answer.status, other == list ? 200 : 422, "\(list) at \(other)")
                    guard other != list else { continue }
                    expectEqual(answer.json["errors"].array?.first?["parameter"].string, "cursor")
                }
            }
        }
    }
}
