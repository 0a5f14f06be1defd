import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// A request that is rejected before its handler runs has no effect, and leaves its idempotency key unused.
@Suite struct MoneyBodyTests {
    /// A request that moves money or creates an event, and a substring of its body.
    private struct Sent {
        let uri: String
        let body: String
        let word: String
    }

    private static func sent(_ event: String) -> [Sent] {
        let gift = #"{"allocations": [{"eventId": "\#(event)", "amount": 1}], "currency": "USD", "message": "Hello", "#
        return [
            Sent(uri: "/v1/donations", body: gift + #""source": {"type": "wallet"}}"#, word: "Hello"),
            Sent(
                uri: "/v1/wallet/top-ups",
                body: #"{"amount": 5, "currency": "USD", "source": "tok_ok"}"#,
                word: "tok_ok"
            ),
            Sent(uri: "/v1/events", body: #"{"name": "Well", "currency": "USD"}"#, word: "Well"),
        ]
    }

    /// Sends each request through `change` and checks that it has no effect. Then sends the original with the same key.
    private func expectNoEffect(
        status: Int,
        code: String,
        _ change:
            @Sendable (OperatorClient, _ uri: String, _ body: String, _ word: String) async throws -> APIResponse
    ) async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "first")
            for sent in Self.sent(event) {
                let before = server.backend.contents
                let answer = try await change(client, sent.uri, sent.body, sent.word)
                expectEqual(answer.status, status, "\(sent.uri): \(answer.text)")
                expectEqual(answer.code, code, "\(sent.uri): \(answer.text)")
                expectEqual(server.backend.contents, before, "\(sent.uri)")
                try await expectEqual(
                    client.send(.post, sent.uri, key: "a", body: sent.body).status,
                    201,
                    "\(sent.uri)"
                )
            }
        }
    }

    @Test(
        arguments: [
            [0xFF], [0xC0, 0x80], [0xED, 0xA0, 0x80], [0xF4, 0x90, 0x80, 0x80], [0xE2, 0x82], [0x80],
        ] as [[UInt8]]
    )
    func invalidUTF8IsRefused(_ bytes: [UInt8]) async throws {
        try await expectNoEffect(status: 400, code: "malformed-json") { client, uri, body, word in
            let parts = body.split(separator: word, maxSplits: 1, omittingEmptySubsequences: false)
            let broken = Array(parts[0].utf8) + bytes + Array(parts[1].utf8)
            return try await client.send(.post, uri, key: "a", bytes: broken)
        }
    }

    @Test(arguments: ["text/plain", "application/x-www-form-urlencoded", "application/jsonp", "multipart/form-data"])
    func otherMediaTypesAreRefused(type: String) async throws {
        try await expectNoEffect(status: 415, code: "unsupported-media-type") { client, uri, body, _ in
            try await client.send(.post, uri, key: "a", [.contentType: type], body: body)
        }
    }

    @Test(arguments: ["", String(repeating: "k", count: 256)])
    func invalidIdempotencyKeysAreRefused(key: String) async throws {
        try await expectNoEffect(status: 400, code: "idempotency-key-missing") { client, uri, body, _ in
            try await client.send(.post, uri, key: key, body: body)
        }
    }

    @Test func movingMoneyRequiresAnIdempotencyKey() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "first")
            let before = server.backend.contents
            for sent in Self.sent(event) where sent.uri != "/v1/events" {
                let answer = try await client.send(.post, sent.uri, body: sent.body)
                expectEqual(answer.status, 400)
                expectEqual(answer.code, "idempotency-key-missing")
            }
            expectEqual(server.backend.contents, before)
        }
    }

    // MARK: Timestamps

    @Test(arguments: ["2100-01-01T00:00:00Z", "2999-12-31T23:59:59.999Z", "18446744073709551615"])
    func futureTimestampsAreRefused(at moment: String) async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            for uri in Self.seenAtMoments(event) {
                let answer = try await client.send(.get, "\(uri)?at=\(moment)")
                expectEqual(answer.status, 422, "\(uri)")
                expectEqual(answer.code, "invalid", "\(uri)")
                expectEqual(answer.json["errors"].array?.first?["parameter"].string, "at", "\(uri)")
            }
            try await expectEqual(client.send(.post, "/v1/verify?at=\(moment)", as: .admin).status, 422)
        }
    }

    @Test(arguments: ["1969-12-31T23:59:59Z", "yesterday", "-1", "18446744073709551616", "", "2027-02-30T00:00:00Z"])
    func invalidTimestampsAreRefused(at moment: String) async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            for uri in Self.seenAtMoments(event) {
                try await expectEqual(client.send(.get, "\(uri)?at=\(moment)").status, 422, "\(uri)")
            }
        }
    }

    @Test func aRouteThatCannotReadThePastRefusesATimestamp() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            let totals = try await client.send(.get, "/v1/events/\(event)/totals")
            let moment = try require(totals.json["at"].string)
            for uri in ["/v1/events/\(event)/balance", "/v1/events/\(event)", "/v1/events"] {
                let answer = try await client.send(.get, "\(uri)?at=\(moment)", as: .admin)
                expectEqual(answer.status, 422, "\(uri)")
                expectEqual(answer.json["errors"].array?.first?["parameter"].string, "at", "\(uri)")
                try await expectEqual(client.send(.get, "\(uri)?other=\(moment)", as: .admin).status, 200, "\(uri)")
            }
        }
    }

    private static func seenAtMoments(_ event: String) -> [String] {
        [
            "/v1/wallet", "/v1/wallet/entries", "/v1/users/me/donations", "/v1/events/\(event)/totals",
            "/v1/events/\(event)/donations",
        ]
    }
}
