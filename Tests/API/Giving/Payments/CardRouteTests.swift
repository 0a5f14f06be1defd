import DomainHarness
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct CardRouteTests {
    private static func body(_ event: String, _ amount: Int, _ card: String, more: String = "") -> String {
        """
        {"allocations": [{"eventId": "\(event)", "amount": \(amount)}], "currency": "USD",
         "source": {"type": "card", "token": "\(card)"\(more)}}
        """
    }

    @Test func aCardDonationLinksToItsPayment() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let given = try await client.send(.post, "/v1/donations", key: "g", body: Self.body(event, 500, "tok_ok"))
            expectEqual(given.status, 201)
            expectEqual(given.json["status"].string, "succeeded")
            let payment = try require(given.json["paymentId"].string)
            let seen = try await client.send(.get, "/v1/payments/\(payment)")
            expectEqual(seen.json["status"].string, "succeeded")
            expectEqual(seen.json["refunded"].int, 0)
            expectEqual(seen.json["purpose"]["type"].string, "donation")
            expectEqual(seen.json["purpose"]["id"], given.json["id"])
            let list = try await client.send(.get, "/v1/users/me/payments").json["items"].array
            expectEqual(list?.count, 1)
            try await expectEqual(client.send(.get, "/v1/payments/\(payment)", as: .stranger).status, 404)
            try await expectEqual(client.send(.get, "/v1/payments/\(payment)", as: .admin).status, 200)
            let gifts = try await client.send(.get, "/v1/events/\(event)/donations", as: .organizer).json["items"].array
            expectEqual(gifts?.first?["userId"].string, "7")
        }
    }

    @Test func aLateCardReturns202AndThenSettles() async throws {
        let server = try await TestServer.withOperators(sandbox: SandboxWorld())
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            let body = Self.body(event, 500, "tok_late")
            let given = try await client.send(.post, "/v1/donations", key: "g", body: body)
            expectEqual(given.status, 202)
            expectEqual(given.json["status"].string, "processing")
            let location = try require(given.headers[.location])
            try await expectEqual(client.send(.get, "/v1/events/\(event)/totals").json["raised"]["amount"].int, 0)
            server.backend.advance(by: .seconds(3))
            try await expectEqual(client.send(.get, location).json["status"].string, "succeeded")
            try await expectEqual(client.send(.get, "/v1/events/\(event)/totals").json["raised"]["amount"].int, 500)
            let again = try await client.send(.post, "/v1/donations", key: "g", body: body)
            expectEqual(again.status, 202)
            expectEqual(again.bytes, given.bytes)
        }
    }

    @Test func aDeclinedCardReturnsAReplayable402() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let body = Self.body(event, 500, "tok_declined")
            for isReplay in [false, true] {
                let answer = try await client.send(.post, "/v1/donations", key: "g", body: body)
                expectEqual(answer.status, 402)
                expectEqual(answer.code, "payment-declined")
                expectEqual(answer.headers[.idempotentReplayed] != nil, isReplay)
            }
            let payment = try await client.send(.get, "/v1/users/me/payments").json["items"].array?.first
            expectEqual(payment?["status"].string, "declined")
            expect(payment?["reason"].string != nil)
        }
    }

    @Test func bankAuthenticationReturnsAnActionURL() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let back = #", "returnUrl": "https://example.org/thanks""#
            let body = Self.body(event, 500, "tok_action", more: back)
            let given = try await client.send(.post, "/v1/donations", key: "g", body: body)
            expectEqual(given.status, 202)
            expectEqual(given.json["nextAction"]["url"].string?.hasPrefix("https://bank.example/"), true)
            let topUp = #"{"amount": 5, "currency": "USD", "source": "tok_action", "returnUrl": "https://a.example/"}"#
            let taken = try await client.send(.post, "/v1/wallet/top-ups", key: "t", body: topUp)
            expectEqual(taken.status, 202)
            expect(taken.json["nextAction"]["url"].string != nil)
        }
    }

    @Test(arguments: [
        (#"{"type": "card"}"#, "/source/token"), (#"{"type": "card", "token": ""}"#, "/source/token"),
        (#"{"type": "card", "token": "tok_ok", "cvc": "123"}"#, "/source/cvc"),
        (#"{"type": "card", "token": "tok_ok", "returnUrl": "javascript:alert(1)"}"#, "/source/returnUrl"),
        (#"{"type": "wallet", "token": "tok_ok"}"#, "/source/token"), (#"{"type": "cheque"}"#, "/source/type"),
        (#"{"type": 5}"#, "/source/type"), ("{}", "/source/type"), ("5", "/source"),
    ])
    func anInvalidSourceNamesItsField(source: String, pointer: String) async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let body = """
                {"allocations": [{"eventId": "\(event)", "amount": 5}], "currency": "USD", "source": \(source)}
                """
            let answer = try await client.send(.post, "/v1/donations", key: "g", body: body)
            expectEqual(answer.status, 422)
            expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
        }
    }

    @Test func organizersRefundAndSeeTheRemainingBalance() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let given = try await client.send(.post, "/v1/donations", key: "g", body: Self.body(event, 500, "tok_ok"))
                .json
            let refunds = "/v1/donations/\(given["id"].string ?? "")/refunds"
            let part = #"{"allocations": [{"eventId": "\#(event)", "amount": 200}], "reason": "Rained off"}"#
            let refund = try await client.send(.post, refunds, as: .organizer, key: "r", body: part)
            expectEqual(refund.status, 201)
            expectEqual(refund.json["to"].string, "card")
            expectEqual(refund.json["amount"].int, 200)
            try await expectEqual(client.send(.post, refunds, as: .organizer, key: "r", body: part).bytes, refund.bytes)
            let transaction = given["transactions"].array?.first?["id"].string ?? ""
            let rest = try await client.send(
                .post,
                "/v1/transactions/\(transaction)/refunds",
                as: .organizer,
                key: "s",
                body: "{}"
            )
            expectEqual(rest.status, 201)
            expectEqual(rest.json["amount"].int, 300)
            let more = try await client.send(.post, refunds, as: .organizer, key: "t", body: "{}")
            expectEqual(more.status, 409)
            expectEqual(more.code, "refund-too-large")
            try await expectEqual(client.send(.post, refunds, as: .donor, key: "t", body: "{}").status, 403)
            try await expectEqual(client.send(.post, refunds, as: .stranger, key: "t", body: "{}").status, 404)
            let list = try await client.send(.get, "/v1/events/\(event)/refunds", as: .organizer).json["items"].array
            expectEqual(list?.map { $0["amount"].int }, [300, 200])
            let balance = try await client.send(.get, "/v1/events/\(event)/balance", as: .organizer).json
            expectEqual(balance["gifts"]["received"].int, 500)
            expectEqual(balance["gifts"]["refunded"].int, 500)
            expectEqual(balance["gifts"]["available"].int, 0)
            expectEqual(balance["openRefunds"].int, 0)
            try await expectEqual(client.send(.get, refund.headers[.location] ?? "").json["status"].string, "succeeded")
            let seen = try await client.send(.get, "/v1/donations/\(given["id"].string ?? "")").json
            expectEqual(seen["refunded"].int, 500)
            expect(seen["createdAt"].string != nil)
            let verified = try await client.send(.post, "/v1/verify", as: .admin).json
            expectEqual(verified["holds"], .bool(true), "\(verified)")
        }
    }

    @Test func theLedgerShowsPlatformAccountsAndNoDonor() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.send(.post, "/v1/donations", key: "g", body: Self.body(event, 500, "tok_ok"))
            _ = try await client.topUp(100, key: "t")
            _ = try await client.give([(event, 30)], key: "w", more: #", "anonymous": true"#)
            let balances = try await client.send(.get, "/v1/ledger/balances", as: .admin).json
            let clearing = balances["items"].array?.first { $0["account"].string == "gateway-clearing" }
            expectEqual(clearing?["amount"].int, -(500 - 5 + 100 - 1))
            let at = try require(balances["at"].string)
            var cursor = ""
            var transfers: [ReadJSON] = []
            repeat {
                let uri = "/v1/ledger/transfers?limit=2&at=\(at)\(cursor)"
                let page = try await client.send(.get, uri, as: .admin).json
                transfers += page["items"].array ?? []
                cursor = page["nextCursor"].string.map { "&cursor=\($0)" } ?? ""
            } while !cursor.isEmpty
            expectEqual(transfers.count, 5)
            expect(
                transfers.contains { $0["debit"].string == "wallets" && $0["value"].string == "0.30" },
                "\(transfers)"
            )
        }
    }
}
