import HTTPTypes
import HummingbirdTesting
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// A donation that needs only one commit takes the fast path, on the connection's thread. Its responses must be
/// indistinguishable from the router's.
@Suite(.timeLimit(.minutes(1))) struct DirectDonationTests {
    /// Headers that differ between requests.
    private static let volatileHeaders: Set<HTTPField.Name> = [
        .requestID, .date, .rateLimit, .location, .idempotentReplayed, .contentLength,
    ]

    /// A live server with verified tokens, an event and a funded wallet.
    private func withServer(
        _ script: @Sendable (TestServer, OperatorClient, _ event: String) async throws -> Void
    ) async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators(.live) { client async throws in
            let event = try await client.event()
            try await expectEqual(client.topUp(1_000, key: "money").status, 201)
            try await script(server, client, event)
        }
    }

    private static func body(_ event: String, _ amount: Int) -> String {
        #"{"allocations": [{"eventId": "\#(event)", "amount": \#(amount)}], "currency": "USD", "source": {"type": "wallet"}}"#
    }

    /// Uses a separate idempotency key for each path, and returns the fast path's response.
    private func sendOnBothPaths(
        _ server: TestServer,
        _ client: OperatorClient,
        key: String,
        body: String
    ) async throws -> APIResponse {
        let before = server.backend.directCommits
        let direct = try await client.send(.post, "/v1/donations", key: "direct \(key)", body: body)
        expectEqual(server.backend.directCommits, before + 1)
        // An explicit request id bypasses the fast path.
        let routed = try await client.send(
            .post,
            "/v1/donations",
            key: "long \(key)",
            [.requestID: "named"],
            body: body
        )
        expectEqual(server.backend.directCommits, before + 1)
        expectEqual(direct.status, routed.status)
        expectEqual(direct.code, routed.code)
        expectEqual(Self.common(direct), Self.common(routed))
        expectEqual(direct.headers[.idempotentReplayed], routed.headers[.idempotentReplayed])
        expectEqual(direct.headers[.location] == nil, routed.headers[.location] == nil)
        if direct.status < 400 { expectEqual(Self.withoutIDs(direct.text), Self.withoutIDs(routed.text)) }
        return direct
    }

    private static func common(_ answer: APIResponse) -> [String: String] {
        var fields: [String: String] = [:]
        for field in answer.headers where !volatileHeaders.contains(field.name) {
            fields[field.name.canonicalName] = field.value
        }
        return fields
    }

    private static func withoutIDs(_ text: String) -> String { text.replacing(/"[0-9]+"/, with: "id") }

    @Test func responsesMatchOnBothPaths() async throws {
        try await withServer { server, client, event async throws in
            let given = try await sendOnBothPaths(server, client, key: "1", body: Self.body(event, 300))
            expectEqual(given.status, 201)
            expectEqual(given.json["amount"].int, 300)
            let id = try require(given.json["id"].string)
            expectEqual(given.headers[.location], "/v1/donations/\(id)")
            expectEqual(given.headers[.server], "gala")
            expectEqual(given.headers[.date]?.hasSuffix(" GMT"), true)
            try await expectEqual(client.send(.get, "/v1/donations/\(id)").json["amount"].int, 300)
            let again = try await sendOnBothPaths(server, client, key: "1", body: Self.body(event, 300))
            expectEqual(again.bytes, given.bytes)
            expectEqual(again.headers[.idempotentReplayed], "true")
            try await expectEqual(sendOnBothPaths(server, client, key: "1", body: Self.body(event, 1)).status, 422)
            let totals = try await client.send(.get, "/v1/events/\(event)/totals").json
            expectEqual(totals["raised"]["amount"].int, 600)
            expectEqual(totals["count"].int, 2)
            try await expectEqual(client.send(.post, "/v1/verify", as: .admin).json["holds"], .bool(true))
        }
    }

    @Test func refusalsMatchOnBothPathsAndAreReplayed() async throws {
        try await withServer { server, client, event async throws in
            try await expectEqual(sendOnBothPaths(server, client, key: "1", body: Self.body("123456", 1)).status, 422)
            let poor = try await sendOnBothPaths(server, client, key: "2", body: Self.body(event, 1_001))
            expectEqual(poor.status, 409)
            expectEqual(poor.code, "insufficient-funds")
            _ = try await client.topUp(10_000, key: "more")
            let again = try await sendOnBothPaths(server, client, key: "2", body: Self.body(event, 1_001))
            expectEqual(again.code, "insufficient-funds")
            expectEqual(again.headers[.idempotentReplayed], "true")
            try await expectEqual(client.send(.post, "/v1/events/\(event)/close", as: .organizer).status, 200)
            try await expectEqual(
                sendOnBothPaths(server, client, key: "3", body: Self.body(event, 1)).code,
                "event-closed"
            )
        }
    }

    @Test(arguments: [
        (FailureOdds(unknownWithoutEffect: 1_000), 504, "outcome-unknown"),
        (FailureOdds(noLeader: 1_000), 503, "no-leader"), (FailureOdds(overloaded: 1_000), 503, "overloaded"),
    ])
    func failuresMatchOnBothPaths(odds: FailureOdds, status: Int, code: String) async throws {
        try await withServer { server, client, event async throws in
            server.backend.failures = odds
            let failed = try await sendOnBothPaths(server, client, key: "1", body: Self.body(event, 4))
            expectEqual(failed.status, status)
            expectEqual(failed.code, code)
            server.backend.failures = .none
            if let place = failed.headers[.location] {
                try await expectEqual(client.send(.get, place).json["status"].string, "absent")
            }
            let again = try await client.send(.post, "/v1/donations", key: "direct 1", body: Self.body(event, 4))
            expectEqual(again.status, 201)
            try await expectEqual(client.send(.get, "/v1/events/\(event)/totals").json["count"].int, 1)
        }
    }

    /// Whether or not the first commit took effect, the donation exists once and is acknowledged.
    @Test func lostCommitResponsesDonateOnce() async throws {
        try await withServer { server, client, event async throws in
            for (number, odds) in [
                FailureOdds(unknownWithEffect: 300), FailureOdds(unknownWithoutEffect: 300),
                FailureOdds(unknownWithLateEffect: 300), .each(perMille: 100),
            ].enumerated() {
                for gift in 0..<20 {
                    server.backend.failures = odds
                    let key = "\(number)-\(gift)"
                    var answer = try await client.send(.post, "/v1/donations", key: key, body: Self.body(event, 1))
                    server.backend.failures = .none
                    // A retry resolves the first attempt, after any error.
                    if answer.status != 201 {
                        answer = try await client.send(.post, "/v1/donations", key: key, body: Self.body(event, 1))
                    }
                    expectEqual(answer.status, 201)
                }
            }
            server.backend.settle()
            try await expectEqual(client.send(.get, "/v1/events/\(event)/totals").json["count"].int, 80)
            try await expectEqual(client.send(.post, "/v1/verify", as: .admin).json["holds"], .bool(true))
        }
    }

    @Test func unusualRequestsBypassTheFastPath() async throws {
        try await withServer { server, client, event async throws in
            let body = Self.body(event, 1)
            func status(_ body: String, key: String? = "k", _ headers: HTTPFields = [:]) async throws -> Int {
                try await client.send(.post, "/v1/donations", key: key, headers, body: body).status
            }
            try await expectEqual(status(body, key: nil), 400)
            try await expectEqual(status(body, key: String(repeating: "k", count: 256)), 400)
            try await expectEqual(status(body, [.contentType: "text/plain"]), 415)
            try await expectEqual(status("{"), 400)
            try await expectEqual(status(Self.body(event, 0)), 422)
            try await expectEqual(status(String(repeating: " ", count: 65 << 10) + body), 413)
            try await expectEqual(client.send(.get, "/v1/donations", key: "k").status, 405)
            expectEqual(server.backend.directCommits, 0)
            try await expectEqual(status(body, [.contentType: "application/json; charset=utf-8"]), 201)
            expectEqual(server.backend.directCommits, 1)
        }
    }

    @Test func aRevokedSessionCannotDonate() async throws {
        let server = try await TestServer()
        try await server.test(.live) { client async throws in
            let donor = try await client.user("ada")
            let organizer = try await client.user("grace")
            let draft = #"{"name": "A", "currency": "USD"}"#
            let event = try await client.send(.post, "/v1/events", as: organizer, body: draft)
            let body = Self.body(try require(event.json["id"].string), 1)
            func send(_ path: String, _ key: String, _ body: String) async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: donor.authorization, .idempotencyKey: key]
                return try await client.send(.post, path, headers, body: body)
            }
            let money = #"{"amount": 100, "currency": "USD", "source": "tok_ok"}"#
            try await expectEqual(send("/v1/wallet/top-ups", "a", money).status, 201)
            try await expectEqual(send("/v1/donations", "1", body).status, 201)
            expectEqual(server.backend.directCommits, 1)
            // The node's revocation view is stale, so it checks the store.
            server.advance(seconds: 2)
            try await expectEqual(send("/v1/donations", "2", body).status, 201)
            expectEqual(server.backend.directCommits, 1)
            try await server.readRevocations()
            try await expectEqual(send("/v1/donations", "3", body).status, 201)
            expectEqual(server.backend.directCommits, 2)
            try await expectEqual(client.send(.delete, "/v1/sessions/current", as: donor).status, 204)
            try await expectEqual(send("/v1/donations", "4", body).status, 401)
            expectEqual(server.backend.directCommits, 2)
        }
    }

    @Test func everyGiftCountsOnceAgainstTheLimit() async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.userRequestsPerSecond = 5
        let server = try await TestServer(options)
        try await server.test(.live) { client async throws in
            let body = Self.body("123456", 1)
            var statuses: [Int] = []
            for number in 0..<7 {
                let headers: HTTPFields = [.idempotencyKey: "\(number)"]
                statuses.append(try await client.send(.post, "/v1/donations", headers, body: body).status)
            }
            expectEqual(statuses, [422, 422, 422, 422, 422, 429, 429])
            expectEqual(server.backend.directCommits, 4)
        }
    }
}
