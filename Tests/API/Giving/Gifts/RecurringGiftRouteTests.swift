import DomainHarness
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct RecurringGiftRouteTests {
    private static let path = "/v1/recurring-gifts"

    private static func body(_ event: String, _ source: String, _ interval: String = "monthly") -> String {
        """
        {"allocations": [{"eventId": "\(event)", "amount": 500}], "currency": "USD", "source": \(source),
         "interval": "\(interval)", "anonymous": true, "message": "Each month"}
        """
    }

    private static func card(_ token: String) -> String { #"{"type": "card", "token": "\#(token)"}"# }

    @Test(arguments: [#"{"type": "wallet"}"#, #"{"type": "card", "token": "tok_ok"}"#])
    func aGiftIsCreatedReadUpdatedAndEnded(source: String) async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(1_000, key: "t")
            let body = Self.body(event, source)
            let made = try await client.send(.post, Self.path, key: "r", body: body)
            expectEqual(made.status, 201)
            expectEqual(made.json["status"].string, "active")
            expectEqual(made.json["interval"].string, "monthly")
            expectEqual(made.json["amount"].int, 500)
            expectEqual(made.json["nextAt"].string?.hasPrefix("2025-07-15T"), true)
            try await expectEqual(client.send(.post, Self.path, key: "r", body: body).bytes, made.bytes)
            let place = try require(made.headers[.location])
            expectEqual(place, "\(Self.path)/\(made.json["id"].string ?? "")")
            let donation = try await client.send(.get, "/v1/donations/\(made.json["donationId"].string ?? "")").json
            expectEqual(donation["recurringGiftId"], made.json["id"])
            expectEqual(donation["status"].string, "succeeded")
            let seen = try await client.send(.get, place)
            expectEqual(seen.json, made.json)
            let list = try await client.send(.get, "/v1/users/me/recurring-gifts").json["items"].array
            expectEqual(list, [made.json])
            try await expectEqual(client.send(.get, place, as: .stranger).status, 404)

            let tag: HTTPFields = [.ifMatch: seen.headers[.eTag] ?? ""]
            let pause = #"{"status": "paused"}"#
            try await expectEqual(client.send(.patch, place, body: pause).status, 428)
            let paused = try await client.send(.patch, place, tag, body: pause)
            expectEqual(paused.json["status"].string, "paused")
            expectNil(paused.json["nextAt"].string)
            expectEqual(paused.json["pausedBecause"].string, "donor")
            try await expectEqual(client.send(.patch, place, tag, body: pause).status, 412)
            let next: HTTPFields = [.ifMatch: paused.headers[.eTag] ?? ""]
            let resume = #"{"status": "active", "nextAt": "2025-08-31T12:00:00+02:00"}"#
            let resumed = try await client.send(.patch, place, next, body: resume)
            expectEqual(resumed.json["nextAt"].string, "2025-08-31T10:00:00.000Z")

            for _ in 0..<2 { try await expectEqual(client.send(.delete, place).status, 204) }
            try await expectEqual(client.send(.get, place).status, 404)
            try await expectEqual(client.send(.get, "/v1/users/me/recurring-gifts").json["items"].array, [])
            try await expectEqual(client.send(.post, "/v1/verify", as: .admin).json["holds"], .bool(true))
        }
    }

    @Test func aDeclinedCardCreatesNothing() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            for _ in 0..<2 {
                let answer = try await client.send(
                    .post,
                    Self.path,
                    key: "r",
                    body: Self.body(event, Self.card("tok_declined"))
                )
                expectEqual(answer.status, 402)
                expectEqual(answer.code, "payment-declined")
            }
            try await expectEqual(client.send(.get, "/v1/users/me/recurring-gifts").json["items"].array, [])
        }
    }

    @Test(arguments: [("tok_late", "active"), ("tok_late_declined", "declined")])
    func aLateCardReturns202WithALocationToPoll(token: String, end: String) async throws {
        let server = try await TestServer.withOperators(sandbox: SandboxWorld())
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            let body = Self.body(event, Self.card(token))
            let made = try await client.send(.post, Self.path, key: "r", body: body)
            expectEqual(made.status, 202)
            expectEqual(made.json["status"].string, "processing")
            expectNil(made.json["nextAt"].string)
            let place = try require(made.headers[.location])
            try await expectEqual(client.send(.get, place).json["status"].string, "processing")
            server.backend.advance(by: .seconds(3))
            try await expectEqual(client.send(.get, place).json["status"].string, end)
            try await expectEqual(client.send(.post, Self.path, key: "r", body: body).bytes, made.bytes)
        }
    }

    @Test func bankAuthenticationReturnsAnActionURL() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let source = #"{"type": "card", "token": "tok_action", "returnUrl": "https://example.org/thanks"}"#
            let made = try await client.send(.post, Self.path, key: "r", body: Self.body(event, source))
            expectEqual(made.status, 202)
            expectEqual(made.json["nextAction"]["url"].string?.hasPrefix("https://bank.example/"), true)
        }
    }

    @Test(arguments: [
        (#"{"nextAt": "2020-01-01T00:00:00Z"}"#, "/nextAt"), (#"{"nextAt": "2030-01-01T00:00:00Z"}"#, "/nextAt"),
        (#"{"nextAt": "tomorrow"}"#, "/nextAt"), (#"{"status": "ended"}"#, "/status"),
        (#"{"interval": "weekly"}"#, "/interval"),
        (#"{"status": "paused", "nextAt": "2025-08-01T00:00:00Z"}"#, "/nextAt"),
    ])
    func validationErrorsNameTheirField(change: String, pointer: String) async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let made = try await client.send(.post, Self.path, key: "r", body: Self.body(event, Self.card("tok_ok")))
            let place = try require(made.headers[.location])
            let seen = try await client.send(.get, place)
            let answer = try await client.send(.patch, place, [.ifMatch: seen.headers[.eTag] ?? ""], body: change)
            expectEqual(answer.status, 422)
            expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
            try await expectEqual(client.send(.get, place).json, seen.json)
        }
    }

    @Test func theIntervalIsValidated() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            for interval in ["daily", "Monthly", ""] {
                let body = Self.body(event, Self.card("tok_ok"), interval)
                let answer = try await client.send(.post, Self.path, key: "r", body: body)
                expectEqual(answer.status, 422)
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, "/interval")
            }
            try await expectEqual(
                client.send(.post, Self.path, body: Self.body(event, Self.card("tok_ok"))).status,
                400
            )
        }
    }
}
