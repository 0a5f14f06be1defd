import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct DonationRouteTests {
    @Test func aDonationAppearsInEveryView() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let a = try await client.event()
            let b = try await client.event()
            _ = try await client.topUp(1_000, key: "a")
            let given = try await client.give([(a, 300), (b, 200)], key: "g", more: #", "message": "Good luck""#)
            expectEqual(given.status, 201)
            expectEqual(given.json["status"].string, "succeeded")
            let id = try require(given.json["id"].string)
            expectEqual(given.headers[.location], "/v1/donations/\(id)")
            let transactions = try require(given.json["transactions"].array)
            expectEqual(transactions.map { $0["eventId"].string }, [a, b])
            expectEqual(transactions.map { $0["amount"].int }, [300, 200])
            let seen = try await client.send(.get, "/v1/donations/\(id)").json
            expectEqual(seen["transactions"], given.json["transactions"])
            let transaction = try require(transactions[0]["id"].string)
            let one = try await client.send(.get, "/v1/transactions/\(transaction)").json
            expectEqual(one["amount"].int, 300)
            expectEqual(one["eventId"].string, a)
            expectEqual(one["donationId"].string, id)
            let own = try await client.send(.get, "/v1/users/me/donations").json
            expectEqual(own["items"].array?.map { $0["id"].string }, [id])
            let totals = try await client.send(.get, "/v1/events/\(a)/totals", as: nil).json
            expectEqual(totals["raised"]["amount"].int, 300)
            expectEqual(totals["raised"]["currency"].string, "USD")
            expectEqual(totals["count"].int, 1)
            let wallet = try await client.send(.get, "/v1/wallet").json
            expectEqual(wallet["balances"].array?.first?["amount"].int, 500)
            let report = try await client.send(.post, "/v1/verify", as: .admin).json
            expectEqual(report["holds"], .bool(true))
            expectEqual(report["counts"]["transfers"].int, 3)
        }
    }

    @Test func aReplayReturnsTheSameResponse() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "a")
            let first = try await client.give([(event, 4)], key: "g")
            let again = try await client.give([(event, 4)], key: "g")
            expectEqual(again.bytes, first.bytes)
            expectEqual(again.status, 201)
            expectEqual(again.headers[.idempotentReplayed], "true")
            try await expectEqual(client.give([(event, 5)], key: "g").status, 422)
            try await expectEqual(client.send(.get, "/v1/events/\(event)/totals").json["count"].int, 1)
        }
    }

    @Test func refusalsAreReplayed() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let open = try await client.event()
            let closed = try await client.event()
            try await expectEqual(client.send(.post, "/v1/events/\(closed)/close", as: .organizer).status, 200)
            for (event, code) in [(open, "insufficient-funds"), (closed, "event-closed")] {
                let first = try await client.give([(event, 4)], key: code)
                expectEqual(first.status, 409)
                expectEqual(first.code, code)
                expectNil(first.headers[.idempotentReplayed])
                let again = try await client.give([(event, 4)], key: code)
                expectEqual(again.status, 409)
                expectEqual(again.code, code)
                expectEqual(again.headers[.idempotentReplayed], "true")
            }
        }
    }

    @Test func validationErrorsNameTheirField() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let usd = try await client.event()
            let jpy = try await client.event("JPY")
            _ = try await client.topUp(10, key: "a")
            let wallet = #""source": {"type": "wallet"}"#
            let bad: [(String, String)] = [
                (#"{"allocations": [], "currency": "USD", \#(wallet)}"#, "/allocations"),
                (#"{"allocations": {}, "currency": "USD", \#(wallet)}"#, "/allocations"),
                (#"{"allocations": [5], "currency": "USD", \#(wallet)}"#, "/allocations/0"),
                (
                    #"{"allocations": [{"eventId": \#(usd), "amount": 1}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/eventId"
                ),
                (
                    #"{"allocations": [{"eventId": "0\#(usd)", "amount": 1}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/eventId"
                ),
                (
                    #"{"allocations": [{"eventId": "123456", "amount": 1}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/eventId"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 0}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/amount"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1.5}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/amount"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": -1}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/amount"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1000000000000001}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/amount"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1, "amount": 2}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/amount"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1}], "currency": "USD", \#(wallet), "message": "\#(String(repeating: "x", count: 501))"}"#,
                    "/message"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1}], "currency": "ABC", \#(wallet)}"#,
                    "/currency"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1, "tip": 1}], "currency": "USD", \#(wallet)}"#,
                    "/allocations/0/tip"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(jpy)", "amount": 1}], "currency": "USD", \#(wallet)}"#,
                    "/currency"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1}], "currency": "USD"}"#, "/source"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1}], "currency": "USD", "source": {"type": "gold"}}"#,
                    "/source/type"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1}], "currency": "USD", \#(wallet), "anonymous": 1}"#,
                    "/anonymous"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1}], "currency": "USD", \#(wallet), "anonimous": true}"#,
                    "/anonimous"
                ),
                (
                    #"{"allocations": [{"eventId": "\#(usd)", "amount": 1}], "currency": "USD", \#(wallet), "message": ""}"#,
                    "/message"
                ),
            ]
            let before = server.backend.contents
            for (body, pointer) in bad {
                let answer = try await client.send(.post, "/v1/donations", key: "g", body: body)
                expectEqual(answer.status, 422, "\(body)")
                expectEqual(answer.code, "invalid", "\(body)")
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer, "\(body)")
            }
            expectEqual(server.backend.contents, before)
            try await expectEqual(client.give([(usd, 1)], key: "g").status, 201)
        }
    }

    @Test func anUnknownOutcomeHasALocationToPoll() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "a")
            server.backend.failures = FailureOdds(unknownWithoutEffect: 1_000)
            let lost = try await client.give([(event, 4)], key: "g")
            expectEqual(lost.status, 504)
            expectEqual(lost.code, "outcome-unknown")
            let location = try require(lost.headers[.location])
            server.backend.failures = .none
            try await expectEqual(client.send(.get, location).json["status"].string, "absent")
            let given = try await client.give([(event, 4)], key: "g")
            let outcome = try await client.send(.get, location).json
            expectEqual(outcome["status"].string, "completed")
            expectEqual(outcome["response"]["status"].int, 201)
            expectEqual(outcome["response"]["body"], given.json)
            expectEqual(outcome["response"]["location"].string, given.headers[.location])
            try await expectEqual(client.send(.get, location, as: .stranger).json["status"].string, "absent")
            try await expectEqual(client.send(.get, "/v1/outcomes/AA").status, 404)
            let poor = try await client.give([(event, 400)], key: "p")
            expectEqual(poor.status, 409)
        }
    }

    @Test func aMissingLeaderIsARetryable503() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            server.backend.failures = FailureOdds(noLeader: 1_000)
            let answer = try await client.give([(event, 4)], key: "g")
            expectEqual(answer.status, 503)
            expectEqual(answer.code, "no-leader")
            expect(answer.headers[.retryAfter] != nil)
        }
    }

    // MARK: Visibility

    @Test func anAnonymousDonationHidesItsDonor() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "a")
            let given = try await client.give([(event, 1)], key: "g", more: #", "anonymous": true, "message": "Hello""#)
            let transaction = try require(given.json["transactions"].array?.first?["id"].string)
            for person in [.stranger, .donor, .organizer] as [OperatorClient.Person] {
                let list = try await client.send(.get, "/v1/events/\(event)/donations", as: person)
                expectEqual(list.status, 200)
                expectEqual(list.json["items"].array?.count, 1)
                expectNotContains(list.text, "userId")
                expectNotContains(list.text, "donationId")
                expectEqual(list.text.contains("Hello"), person == .organizer)
            }
            for person in [.organizer, .admin] as [OperatorClient.Person] {
                let seen = try await client.send(.get, "/v1/transactions/\(transaction)", as: person)
                expectEqual(seen.status, 200)
                expectNotContains(seen.text, "userId")
                expectNotContains(seen.text, "donationId")
            }
        }
    }

    @Test func onlyTheOrganizerSeesANamedDonor() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "a")
            _ = try await client.give([(event, 1)], key: "g")
            for person in [.stranger, .donor] as [OperatorClient.Person] {
                let list = try await client.send(.get, "/v1/events/\(event)/donations", as: person)
                expectEqual(list.json["items"].array?.count, 1)
                expectNotContains(list.text, "userId")
            }
            let list = try await client.send(.get, "/v1/events/\(event)/donations", as: .organizer).json
            expectEqual(list["items"].array?.first?["userId"].string, "7")
        }
    }

    @Test func otherUsersMoneyIsNotFound() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            let topUp = try require(try await client.topUp(10, key: "a").json["id"].string)
            let given = try await client.give([(event, 1)], key: "g").json
            let donation = try require(given["id"].string)
            let transaction = try require(given["transactions"].array?.first?["id"].string)
            for uri in [
                "/v1/donations/\(donation)", "/v1/transactions/\(transaction)", "/v1/wallet/top-ups/\(topUp)",
                "/v1/transactions/\(topUp)", "/v1/donations/1", "/v1/donations/x", "/v1/transactions/1",
            ] {
                try await expectEqual(client.send(.get, uri, as: .stranger).code, "not-found", "\(uri)")
            }
            try await expectEqual(client.send(.get, "/v1/donations/\(donation)", as: .organizer).status, 404)
            try await expectEqual(client.send(.get, "/v1/donations/\(donation)", as: .admin).status, 200)
            try await expectEqual(client.send(.get, "/v1/transactions/\(transaction)", as: .admin).status, 200)
            try await expectEqual(client.send(.get, "/v1/users/me/donations", as: .stranger).json["items"], .array([]))
            try await expectEqual(client.send(.get, "/v1/wallet/entries", as: .stranger).json["items"], .array([]))
        }
    }

    @Test func unauthenticatedCallersSeeOnlyPublicData() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            let guarded: [(HTTPRequest.Method, String)] = [
                (.get, "/v1/wallet"), (.get, "/v1/wallet/entries"), (.post, "/v1/wallet/top-ups"),
                (.get, "/v1/wallet/top-ups/5"), (.post, "/v1/donations"), (.get, "/v1/donations/5"),
                (.get, "/v1/transactions/5"), (.get, "/v1/users/me/donations"), (.post, "/v1/events"),
                (.patch, "/v1/events/\(event)"), (.post, "/v1/events/\(event)/close"),
                (.post, "/v1/events/\(event)/cancel"), (.get, "/v1/outcomes/5"), (.post, "/v1/verify"),
                (.get, "/v1/events/\(event)/donations"),
            ]
            for (method, uri) in guarded {
                let answer = try await client.send(method, uri, as: nil, key: "k", body: "{}")
                expectEqual(answer.status, 401, "\(method) \(uri)")
                expectEqual(answer.code, "unauthenticated", "\(method) \(uri)")
                let forged = try await client.send(
                    method,
                    uri,
                    as: nil,
                    key: "k",
                    [.authorization: "Bearer a.b.c"],
                    body: "{}"
                )
                expectEqual(forged.status, 401, "\(method) \(uri)")
            }
            for uri in ["/v1/events", "/v1/events/\(event)", "/v1/events/\(event)/totals"] {
                try await expectEqual(client.send(.get, uri, as: nil).status, 200, "\(uri)")
                let forged = try await client.send(.get, uri, as: nil, [.authorization: "Bearer a.b.c"])
                expectEqual(forged.status, 401, "\(uri)")
            }
            try await expectEqual(client.send(.post, "/v1/verify", as: .donor).code, "forbidden")
        }
    }

    @Test func totalsSupportHistoricalReads() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "a")
            _ = try await client.give([(event, 1)], key: "1")
            let then = try require(try await client.send(.get, "/v1/events/\(event)/totals").json["at"].string)
            _ = try await client.give([(event, 2)], key: "2")
            let past = try await client.send(.get, "/v1/events/\(event)/totals?at=\(then)").json
            expectEqual(past["raised"]["amount"].int, 1)
            expectEqual(past["at"].string, then)
            try await expectEqual(client.send(.get, "/v1/events/\(event)/totals").json["raised"]["amount"].int, 3)
            let history = try await client.send(.get, "/v1/users/me/donations?at=\(then)").json
            expectEqual(history["items"].array?.count, 1)
        }
    }
}
