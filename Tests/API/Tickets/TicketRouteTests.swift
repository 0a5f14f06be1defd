import Domain
import DomainHarness
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import APITickets

@Suite struct TicketRouteTests {
    /// An event with places for ten, and a ticket type.
    private static func sale(
        _ client: OperatorClient,
        _ type: String = #"{"name": "Runner", "price": 1200}"#
    ) async throws -> (event: String, type: String) {
        let body = #"{"name": "Run for the well", "currency": "USD", "capacity": 10}"#
        let event = try require(
            try await client.send(.post, "/v1/events", as: .organizer, body: body).json["id"].string
        )
        let made = try await client.send(.post, "/v1/events/\(event)/ticket-types", as: .organizer, body: type)
        expectEqual(made.status, 201, "\(made.text)")
        let id = try require(made.json["id"].string)
        expectEqual(made.headers[.location], "/v1/events/\(event)/ticket-types/\(id)")
        return (event, id)
    }

    private static func draft(_ event: String, _ type: String, _ quantity: Int = 1, more: String = "") -> String {
        #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": \#(quantity)}]\#(more)}"#
    }

    private static let wallet = #"{"source": {"type": "wallet"}}"#

    @Test func ticketsAreReservedPaidAndScanned() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let (event, type) = try await Self.sale(client)
            _ = try await client.topUp(5_000, key: "a")
            let reserved = try await client.send(.post, "/v1/reservations", key: "r", body: Self.draft(event, type, 2))
            expectEqual(reserved.status, 201)
            expectEqual(reserved.json["status"].string, "held")
            expectEqual(reserved.json["total"]["amount"].int, 2_400)
            let id = try require(reserved.json["id"].string)
            expectEqual(reserved.headers[.location], "/v1/reservations/\(id)")
            let places = try await client.send(.get, "/v1/events/\(event)/availability", as: nil).json
            expectEqual(places["capacity"]["held"].int, 2)
            expectEqual(places["capacity"]["available"].int, 8)

            let unpaid = try await client.send(.post, "/v1/reservations/\(id)/payment", key: "n", body: "{}")
            expectEqual(unpaid.status, 422)
            expectEqual(unpaid.json["errors"].array?.first?["pointer"].string, "/source")
            let card = #"{"source": {"type": "card", "token": "tok_ok"}}"#
            let refused = try await client.send(.post, "/v1/reservations/\(id)/payment", key: "c", body: card)
            expectEqual(refused.status, 422)
            expectEqual(refused.json["errors"].array?.first?["pointer"].string, "/source/type")
            let paid = try await client.send(.post, "/v1/reservations/\(id)/payment", key: "p", body: Self.wallet)
            expectEqual(paid.status, 200)
            expectEqual(paid.json["status"].string, "paid")
            let tickets = try require(paid.json["tickets"].array)
            try requireComparison(tickets.count, ==, 2)
            expectEqual(tickets[0]["price"]["amount"].int, 1_200)
            let again = try await client.send(.post, "/v1/reservations/\(id)/payment", key: "p", body: Self.wallet)
            expectEqual(again.bytes, paid.bytes)
            expectEqual(again.headers[.idempotentReplayed], "true")
            try await expectEqual(client.send(.get, "/v1/wallet").json["balances"].array?.first?["amount"].int, 2_600)
            let entry = try await client.send(.get, "/v1/wallet/entries").json["items"].array?.first
            expectEqual(entry?["kind"].string, "ticket-sale")
            expectEqual(entry?["reservationId"].string, id)

            let ticket = try require(tickets[0]["id"].string)
            let code = try require(tickets[0]["code"].string)
            let picture = try await client.send(.get, "/v1/tickets/\(ticket)/qr")
            expectEqual(picture.headers[.contentType], "image/svg+xml")
            expectPrefix(picture.text, "<svg ")
            let foreign = try await client.send(.get, "/v1/tickets/\(ticket)", as: .organizer).json
            expectEqual(foreign["id"].string, ticket)
            expectEqual(foreign["code"], .null)

            func scan(
                _ gate: String,
                _ nonce: String,
                as person: OperatorClient.Person = .organizer
            ) async throws -> ReadJSON {
                let body = #"{"code": "\#(code)", "gate": "\#(gate)", "nonce": "\#(nonce)"}"#
                return try await client.send(.post, "/v1/check-ins", as: person, body: body).json
            }
            try await expectEqual(scan("North", "1", as: .donor)["result"].string, "wrong-event")
            let first = try await scan("North", "1")
            expectEqual(first["result"].string, "valid")
            expectEqual(first["ticketId"].string, ticket)
            let second = try await scan("South", "2")
            expectEqual(second["result"].string, "already-redeemed")
            expectEqual(second["gate"].string, "North")
            expectEqual(second["at"], first["at"])
            try await expectEqual(scan("North", "1"), first)

            let door = try await client.send(.get, "/v1/events/\(event)/door", as: .organizer).json
            expectEqual(
                door["items"].array?.map { $0["status"].string }.sorted { ($0 ?? "") < ($1 ?? "") },
                [
                    "used", "valid",
                ]
            )
            expectEqual(door["publicKey"].string?.utf8.count, 43)
            let list = try await client.send(.get, "/v1/events/\(event)/check-ins", as: .organizer).json
            expectEqual(list["items"].array?.map { $0["gate"].string }, ["South", "North"])
            let flagged = try await client.send(.get, "/v1/events/\(event)/check-ins?flagged=true", as: .organizer).json
            expectEqual(flagged["items"].array?.isEmpty, true)
            try await expectEqual(client.send(.get, "/v1/users/me/tickets").json["items"].array?.count, 2)
            try await expectEqual(client.send(.get, "/v1/users/me/reservations").json["items"].array?.count, 1)
            let ofEvent = try await client.send(.get, "/v1/events/\(event)/reservations", as: .organizer).json
            expectEqual(ofEvent["items"].array?.first?["userId"].string, "7")
            let report = try await client.send(.post, "/v1/verify", as: .admin).json
            expectEqual(report["holds"], .bool(true))
            expectEqual(report["counts"]["tickets"].int, 2)
        }
    }

    @Test func eachRefusalHasItsErrorCode() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let (event, type) = try await Self.sale(
                client,
                #"{"name": "Runner", "price": {"amount": 5, "currency": "USD"}, "quantity": 3}"#
            )
            func reserve(_ quantity: Int, _ key: String, more: String = "") async throws -> APIResponse {
                let body = Self.draft(event, type, quantity, more: more)
                return try await client.send(.post, "/v1/reservations", key: key, body: body)
            }
            let many = try await reserve(4, "a")
            expectEqual(many.status, 409)
            expectEqual(many.code, "sold-out")
            let held = try await reserve(3, "b", more: #", "holdSeconds": 30"#)
            let id = try require(held.json["id"].string)
            try await expectEqual(
                client.send(.post, "/v1/reservations/\(id)/payment", key: "p", body: Self.wallet).code,
                "insufficient-funds"
            )
            let tag = try await client.send(.get, "/v1/events/\(event)", as: nil).headers[.eTag] ?? ""
            let less = try await client.send(
                .patch,
                "/v1/events/\(event)",
                as: .organizer,
                [.ifMatch: tag],
                body: #"{"capacity": 2}"#
            )
            expectEqual(less.status, 409)
            expectEqual(less.code, "capacity-below-sold")
            server.backend.advance(by: .seconds(31))
            let late = try await client.send(.post, "/v1/reservations/\(id)/payment", key: "q", body: Self.wallet)
            expectEqual(late.status, 410)
            expectEqual(late.code, "hold-expired")
            try await expectEqual(client.send(.delete, "/v1/reservations/\(id)").status, 204)
            try await expectEqual(reserve(1, "c").status, 201)
            try await expectEqual(
                client.send(.post, "/v1/reservations", body: Self.draft(event, type)).code,
                "idempotency-key-missing"
            )
            try await expectEqual(
                reserve(1, "d", more: #", "holdSeconds": 601"#).json["errors"].array?.first?["pointer"].string,
                "/holdSeconds"
            )
            try await expectEqual(client.send(.post, "/v1/events/\(event)/close", as: .organizer).status, 200)
            try await expectEqual(reserve(1, "e").code, "event-closed")
        }
    }

    private static func card(_ token: String, more: String = "") -> String {
        #"{"source": {"type": "card", "token": "\#(token)"\#(more)}}"#
    }

    @Test func placesArePaidByCard() async throws {
        let server = try await TestServer.withOperators(sandbox: SandboxWorld())
        try await server.testAsOperators { client async throws in
            let (event, type) = try await Self.sale(client)
            func reserve(_ key: String) async throws -> String {
                let made = try await client.send(.post, "/v1/reservations", key: key, body: Self.draft(event, type))
                return "/v1/reservations/\(made.json["id"].string ?? "")"
            }
            let first = try await reserve("a")
            let declined = try await client.send(.post, first + "/payment", key: "d", body: Self.card("tok_declined"))
            expectEqual(declined.status, 402)
            expectEqual(declined.code, "payment-declined")
            try await expectEqual(client.send(.get, first).json["status"].string, "held")
            let paid = try await client.send(.post, first + "/payment", key: "p", body: Self.card("tok_ok"))
            expectEqual(paid.status, 200, "\(paid.text)")
            expectEqual(paid.json["status"].string, "paid", "\(paid.text)")
            expect(paid.json["tickets"].array?.first?["code"].string != nil)
            expectEqual(paid.json["payment"]["status"].string, "succeeded")
            let payment = try await client.send(.get, "/v1/payments/\(paid.json["payment"]["id"].string ?? "")").json
            expectEqual(payment["purpose"]["type"].string, "reservation")
            expectEqual(payment["purpose"]["id"], paid.json["id"])

            let second = try await reserve("b")
            let late = try await client.send(.post, second + "/payment", key: "p", body: Self.card("tok_late"))
            expectEqual(late.status, 202)
            expectEqual(late.json["status"].string, "processing")
            expectEqual(late.headers[.location], second)
            let again = try await client.send(.post, second + "/payment", key: "q", body: Self.card("tok_ok"))
            expectEqual(again.status, 409)
            expectEqual(again.code, "payment-in-progress")
            try await expectEqual(client.send(.delete, second).code, "payment-in-progress")
            server.backend.advance(by: .seconds(3))
            let seen = try await client.send(.get, second).json
            expectEqual(seen["status"].string, "paid")
            expectEqual(seen["tickets"].array?.count, 1)

            let third = try await reserve("c")
            let back = #", "returnUrl": "https://example.org/thanks""#
            let asked = try await client.send(
                .post,
                third + "/payment",
                key: "p",
                body: Self.card("tok_action", more: back)
            )
            expectEqual(asked.status, 202)
            expect(asked.json["payment"]["nextAction"]["url"].string != nil)
            let foreign = try await client.send(.get, third, as: .organizer).json["payment"]
            expectEqual(foreign["status"].string, "processing")
            expectEqual(foreign["nextAction"], .null)

            let refund = try await client.send(.post, first + "/refunds", as: .organizer, key: "r", body: "{}")
            expectEqual(refund.status, 201, "\(refund.text)")
            expectEqual(refund.json["to"].string, "card", "\(refund.text)")
            let kept = try await client.send(.get, refund.headers[.location] ?? "", as: .organizer).json
            expectEqual(kept["status"].string, "succeeded")
            expectEqual(kept["amount"].int, 1_200)
            let verified = try await client.send(.post, "/v1/verify", as: .admin).json
            expectEqual(verified["holds"], .bool(true), "\(verified)")
        }
    }

    @Test func organizersIssueComplimentaryTickets() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let (event, type) = try await Self.sale(client)
            func give(_ more: String, as person: OperatorClient.Person = .organizer) async throws -> APIResponse {
                let body = Self.draft(event, type, 2, more: more)
                return try await client.send(.post, "/v1/reservations", as: person, key: more, body: body)
            }
            let given = try await give(#", "complimentary": true"#)
            expectEqual(given.status, 201, "\(given.text)")
            expectEqual(given.json["status"].string, "paid", "\(given.text)")
            expectEqual(given.json["total"]["amount"].int, 0)
            expectEqual(given.json["complimentary"], .bool(true))
            expectEqual(given.json["tickets"].array?.count, 2)
            try await expectEqual(give(#", "complimentary": true"#, as: .donor).code, "forbidden")
            for more in [#", "userId": "7""#, #", "complimentary": true, "promoCode": "summer""#] {
                try await expectEqual(give(more).status, 422)
            }
        }
    }

    @Test func aTicketTypeUpdateRequiresTheCurrentVersion() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let (event, type) = try await Self.sale(client)
            let uri = "/v1/events/\(event)/ticket-types/\(type)"
            let read = try await client.send(.get, uri, as: nil)
            let tag = try require(read.headers[.eTag])
            expectEqual(read.json["quantity"], .null)
            expectEqual(read.json["maxPerUser"].int, 10)
            let body = #"{"price": 900, "quantity": 5, "saleEndsAt": "2090-01-01T00:00:00Z"}"#
            let changed = try await client.send(.patch, uri, as: .organizer, [.ifMatch: tag], body: body)
            expectEqual(changed.status, 200)
            expectEqual(changed.json["price"]["amount"].int, 900)
            expectEqual(changed.json["name"].string, "Runner")
            expect(changed.json["saleEndsAt"].string != nil)
            try await expectEqual(client.send(.patch, uri, as: .organizer, [.ifMatch: tag], body: body).status, 412)
            let foreign = #"{"price": {"amount": 9, "currency": "EUR"}}"#
            let new = changed.headers[.eTag] ?? ""
            let wrong = try await client.send(.patch, uri, as: .organizer, [.ifMatch: new], body: foreign)
            expectEqual(wrong.status, 422)
            expectEqual(wrong.json["errors"].array?.first?["pointer"].string, "/price/currency")
            try await expectEqual(
                client.send(.patch, uri, as: .stranger, [.ifMatch: new], body: body).code,
                "forbidden"
            )
            let listed = try await client.send(.get, "/v1/events/\(event)/ticket-types", as: nil).json
            expectEqual(listed["items"].array?.count, 1)
        }
    }
}

/// The routes of promo codes, refunds and waitlists.
@Suite struct TicketChangeRouteTests {
    @Test func aDiscountARefundAndAWaitlist() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let body = #"{"name": "Run for the well", "currency": "USD", "capacity": 1}"#
            let made = try await client.send(.post, "/v1/events", as: .organizer, body: body).json
            let event = try require(made["id"].string)
            let type =
                try await client.send(
                    .post,
                    "/v1/events/\(event)/ticket-types",
                    as: .organizer,
                    body: #"{"name": "Runner", "price": 1000, "refundableUntil": "2090-01-01T00:00:00Z"}"#
                ).json["id"].string ?? ""
            let codes = "/v1/events/\(event)/promo-codes"
            let code = try await client.send(
                .post,
                codes,
                as: .organizer,
                body: #"{"code": "Sommer-Grün", "percentOff": 25}"#
            )
            expectEqual(code.status, 201, "\(code.text)")
            let again = try await client.send(
                .post,
                codes,
                as: .organizer,
                body: #"{"code": "SOMMER-GRÜN", "amountOff": 5}"#
            )
            expectEqual(again.status, 409)
            expectEqual(again.code, "promo-code-taken")
            let both = #"{"code": "x", "amountOff": 5, "percentOff": 5}"#
            try await expectEqual(client.send(.post, codes, as: .organizer, body: both).status, 422)
            try await expectEqual(client.send(.get, codes).code, "not-found")

            _ = try await client.topUp(750, key: "a")
            let draft =
                #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}], "promoCode": "sommer-gru\u0308n"}"#
            let reserved = try await client.send(.post, "/v1/reservations", key: "r", body: draft)
            expectEqual(reserved.json["total"]["amount"].int, 750, "\(reserved.text)")
            let id = try require(reserved.json["id"].string)
            let source = #"{"source": {"type": "wallet"}}"#
            try await expectEqual(
                client.send(.post, "/v1/reservations/\(id)/payment", key: "p", body: source).status,
                200
            )

            let wish = #"{"ticketTypeId": "\#(type)", "quantity": 1}"#
            let waiting = try await client.send(.post, "/v1/events/\(event)/waitlist", as: .stranger, body: wish)
            expectEqual(waiting.status, 201)
            expectEqual(waiting.json["status"].string, "waiting")
            let affected = try await client.send(.get, "/v1/events/\(event)/dependents", as: .organizer).json
            expectEqual(affected["items"].array?.map { $0["kind"].string }, ["waitlist"])
            let queue = try await client.send(.get, "/v1/events/\(event)/waitlist", as: .organizer).json
            expectEqual(queue["items"].array?.first?["userId"].string, "8")

            let refund = try await client.send(.post, "/v1/reservations/\(id)/refunds", key: "b", body: "{}")
            expectEqual(refund.status, 201, "\(refund.text)")
            expectEqual(refund.json["amount"].int, 750, "\(refund.text)")
            expectEqual(refund.json["ticketIds"].array?.count, 1)
            let seen = try await client.send(.get, "/v1/reservations/\(id)").json
            expectEqual(seen["status"].string, "refunded")
            expectEqual(seen["refunded"]["amount"].int, 750)
            let places = try await client.send(.get, "/v1/events/\(event)/availability", as: nil).json["capacity"]
            expectEqual(places["returned"].int, 1)
            expectEqual(places["available"].int, 0)
            let entry = try require(waiting.json["id"].string)
            try await expectEqual(client.send(.delete, "/v1/waitlist/\(entry)").status, 404)
            try await expectEqual(client.send(.delete, "/v1/waitlist/\(entry)", as: .stranger).status, 204)
            let own = try await client.send(.get, "/v1/users/me/waitlist", as: .stranger).json
            expectEqual(own["items"].array?.first?["status"].string, "ended")
            try await expectEqual(client.send(.post, "/v1/verify", as: .admin).json["holds"], .bool(true))
        }
    }
}

@Suite struct QRCodeTests {
    /// Scanners need three finder patterns and a quiet zone.
    @Test func aCodeHasFinderPatterns() {
        let code = QRCode(String(repeating: "x", count: 111))
        expectComparison(code.width, >=, 21)
        expectEqual((code.width - 17) % 4, 0)
        expectEqual(code.modules.count, code.width * code.width)
        for (row, column) in [(0, 0), (0, code.width - 7), (code.width - 7, 0)] {
            expectAll(0..<7) { code.modules[row * code.width + column + $0] }
            expect(!code.modules[(row + 1) * code.width + column + 1])
        }
        expectContains(code.svg, "viewBox=\"0 0 \(code.width + 8) \(code.width + 8)\"")
    }
}

@Suite struct TicketSignerTests {
    /// The first two vectors of RFC 8032, section 7.1.
    @Test func signaturesMatchTheRFCVectors() throws {
        func bytes(_ text: String) -> [UInt8] {
            stride(from: 0, to: text.utf8.count, by: 2).compactMap { UInt8(text.dropFirst($0).prefix(2), radix: 16) }
        }
        let vectors = [
            (
                "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60",
                "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a", "",
                "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e065224901555fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b"
            ),
            (
                "4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb",
                "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c", "72",
                "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00"
            ),
        ]
        let signer = OpenSSLTicketSigner()
        for (secret, key, message, signature) in vectors {
            expectEqual(signer.publicKey(of: bytes(secret)), bytes(key))
            expectEqual(signer.sign(bytes(message), with: bytes(secret)), bytes(signature))
            expect(signer.isSigned(bytes(message), bytes(signature), by: bytes(key)))
            expect(!signer.isSigned(bytes(message) + [0], bytes(signature), by: bytes(key)))
            expect(!signer.isSigned(bytes(message), Array(bytes(signature).dropLast()), by: bytes(key)))
        }
    }
}
