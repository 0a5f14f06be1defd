import HTTPTypes
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct WalletRouteTests {
    @Test func aTopUpAppearsInTheWallet() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let empty = try await client.send(.get, "/v1/wallet")
            expectEqual(empty.status, 200)
            expectEqual(empty.text, #"{"balances":[]}"#)
            let topUp = try await client.topUp(1_250, key: "a")
            expectEqual(topUp.status, 201)
            expectEqual(topUp.json["status"].string, "succeeded")
            expectEqual(topUp.json["amount"].int, 1_250)
            expectEqual(topUp.json["currency"].string, "USD")
            let id = try require(topUp.json["id"].string)
            expectEqual(topUp.headers[.location], "/v1/wallet/top-ups/\(id)")
            let seen = try await client.send(.get, "/v1/wallet/top-ups/\(id)")
            expectEqual(seen.status, 200)
            expectEqual(seen.json, topUp.json)
            let wallet = try await client.send(.get, "/v1/wallet")
            expectEqual(wallet.json["balances"].array?.first?["amount"].int, 1_250)
            let entries = try await client.send(.get, "/v1/wallet/entries")
            expectEqual(entries.json["items"].array?.map { $0["topUpId"].string }, [id])
            expectEqual(entries.json["nextCursor"], .null)
        }
    }

    @Test func aReplayIsIdenticalAndMarked() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let first = try await client.topUp(5, key: "a")
            expectNil(first.headers[.idempotentReplayed])
            let again = try await client.topUp(5, key: "a")
            expectEqual(again.status, 201)
            expectEqual(again.bytes, first.bytes)
            expectEqual(again.headers[.idempotentReplayed], "true")
            expectEqual(again.headers[.location], first.headers[.location])
            // An equivalent encoding counts as the same body.
            let otherwise = try await client.send(
                .post,
                "/v1/wallet/top-ups",
                key: "a",
                body: #"{ "source":"tok\u005fok","amount":5,"currency":"USD" }"#
            )
            expectEqual(otherwise.bytes, first.bytes)
            try await expectEqual(client.topUp(6, key: "a").code, "idempotency-key-reused")
            try await expectNil(client.topUp(5, as: .stranger, key: "a").headers[.idempotentReplayed])
        }
    }

    @Test func aDeclineIsReplayed() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let first = try await client.topUp(5, "tok_declined", key: "a")
            expectEqual(first.status, 402)
            expectEqual(first.code, "payment-declined")
            let again = try await client.topUp(5, "tok_declined", key: "a")
            expectEqual(again.status, 402)
            expectEqual(again.headers[.idempotentReplayed], "true")
            try await expectEqual(client.send(.get, "/v1/wallet").text, #"{"balances":[]}"#)
        }
    }

    @Test(arguments: ["tok_late", "tok_timeout", "tok_twice"])
    func aProcessingTopUpCanBePolled(source: String) async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let first = try await client.topUp(5, source, key: "a")
            expectEqual(first.status, 202)
            expectEqual(first.json["status"].string, "processing")
            let location = try require(first.headers[.location])
            server.backend.advance(by: .seconds(5))
            try await expectEqual(client.send(.get, location).json["status"].string, "succeeded")
            try await expectEqual(client.send(.get, "/v1/wallet").json["balances"].array?.first?["amount"].int, 5)
            try await expectEqual(client.topUp(5, source, key: "a").bytes, first.bytes)
        }
    }

    @Test(arguments: [
        (#"{"amount": 5, "currency": "USD"}"#, "/source"), (#"{"amount": 5, "source": "tok_ok"}"#, "/currency"),
        (#"{"currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": 5.5, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": 5.0, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": 5e2, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": "5", "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": null, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": 0, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": -5, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": 1000000000000001, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": 9223372036854775808, "currency": "USD", "source": "tok_ok"}"#, "/amount"),
        (#"{"amount": 5, "currency": "usd", "source": "tok_ok"}"#, "/currency"),
        (#"{"amount": 5, "currency": "XXX", "source": "tok_ok"}"#, "/currency"),
        (#"{"amount": 5, "currency": "SE\u212a", "source": "tok_ok"}"#, "/currency"),
        (#"{"amount": 5, "currency": "SE\#u{212A}", "source": "tok_ok"}"#, "/currency"),
        (#"{"amount": 5, "currency": 840, "source": "tok_ok"}"#, "/currency"),
        (#"{"amount": 5, "currency": "USD", "source": "tok_stolen"}"#, "/source"),
        (#"{"amount": 5, "currency": "USD", "source": {}}"#, "/source/type"),
        (#"{"amount": 5, "currency": "USD", "source": []}"#, "/source"),
        (#"{"amount": 5, "currency": "USD", "source": "tok_ok", "fee": 1}"#, "/fee"),
        (#"{"amount": 5, "amount": 6, "currency": "USD", "source": "tok_ok"}"#, "/amount"), ("[]", ""), ("5", ""),
    ])
    func validationErrorsNameTheirField(body: String, pointer: String) async throws {
        let server = try await TestServer.withOperators()
        let before = server.backend.contents
        try await server.testAsOperators { client async throws in
            let answer = try await client.send(.post, "/v1/wallet/top-ups", key: "a", body: body)
            expectEqual(answer.status, 422)
            expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
        }
        expectEqual(server.backend.contents, before)
    }

    @Test(arguments: [
        "", "{", "{}x", "{'a': 1}", #"{"a": 01}"#, #"{"a": +1}"#, #"{"a": .5}"#, #"{"a": 1.}"#, #"{"a": "\x"}"#,
        #"{"a": "\ud800"}"#, #"{"a": "\udc00\ud800"}"#, "{\"a\": \"\u{1}\"}", #"{"a" 1}"#, #"{"a": 1,}"#, "[1,]",
        "nul", #"{"a": tru}"#, "\u{FEFF}\u{FEFF}{}", String(repeating: "[", count: 100),
    ])
    func malformedJSONIsRefused(body: String) async throws {
        let server = try await TestServer.withOperators()
        let before = server.backend.contents
        try await server.testAsOperators { client async throws in
            let answer = try await client.send(.post, "/v1/wallet/top-ups", key: "a", body: body)
            expectEqual(answer.status, 400)
            expectEqual(answer.code, "malformed-json")
        }
        expectEqual(server.backend.contents, before)
    }

    @Test func invalidUTF8IsRefused() throws {
        for bytes in [[0x22, 0xFF, 0x22], [0x22, 0xC0, 0x80, 0x22], [0x22, 0xED, 0xA0, 0x80, 0x22]] as [[UInt8]] {
            expectThrows(Problem.self) { try JSONParser.parse(.init(bytes: bytes)) }
        }
    }

    @Test func pagesHonourLimitAndCursor() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            for number in 1...5 { _ = try await client.topUp(number, key: "\(number)") }
            let first = try await client.send(.get, "/v1/wallet/entries?limit=2").json
            expectEqual(first["items"].array?.map { $0["amount"].int }, [5, 4])
            let cursor = try require(first["nextCursor"].string)
            _ = try await client.topUp(6, key: "6")
            let rest = try await client.send(.get, "/v1/wallet/entries?limit=9&cursor=\(cursor)").json
            expectEqual(rest["items"].array?.map { $0["amount"].int }, [3, 2, 1])
            for (filter, amounts) in [("kind=top-up", [6, 5]), ("kind=donation", []), ("currency=EUR", [])] {
                let part = try await client.send(.get, "/v1/wallet/entries?limit=2&\(filter)").json
                expectEqual(part["items"].array?.compactMap { $0["amount"].int }, amounts, "\(filter)")
            }
            let bads = ["limit=0", "limit=1001", "limit=a", "cursor=%21", "cursor=AA", "at=yesterday", "kind=gift"]
            for bad in bads {
                try await expectEqual(client.send(.get, "/v1/wallet/entries?\(bad)").status, 422, "\(bad)")
            }
        }
    }
}
