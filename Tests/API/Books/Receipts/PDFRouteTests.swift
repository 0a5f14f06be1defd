import Domain
import DomainHarness
import HTTPTypes
import PDF
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APISiteServices
@testable import APITestSupport
@testable import APITickets

/// Downloads of receipts and tickets. `PDFTests` checks their content.
@Suite struct PDFRouteTests {
    private static func id(_ answer: APIResponse) throws -> String {
        expectEqual(answer.status, 201, "\(answer.text)")
        return try require(answer.json["id"].string)
    }

    private static func has(_ answer: APIResponse, _ text: String) -> Bool {
        String(decoding: answer.bytes, as: UTF8.self).contains(text)
    }

    @Test func aReceiptUsesTheDonorsLanguage() async throws {
        try await TestServer(sandbox: SandboxWorld()).test { client async throws in
            let organizer = try await client.user("amelie")
            let donor = try await client.user("berta")
            func post(_ uri: String, as user: TestUser, _ body: String) async throws -> String {
                let headers: HTTPFields = [.authorization: user.authorization, .idempotencyKey: uri]
                return try Self.id(try await client.send(.post, uri, headers, body: Array(body.utf8)))
            }
            let organization = try await post("/v1/organizations", as: organizer, #"{"name": "River Homes"}"#)
            let event = try await post(
                "/v1/events",
                as: organizer,
                #"{"name": "Roofs", "currency": "EUR", "organizationId": "\#(organization)"}"#
            )
            _ = try await post(
                "/v1/wallet/top-ups",
                as: donor,
                #"{"amount": 500, "currency": "EUR", "source": "tok_ok"}"#
            )
            let gift =
                #"{"allocations": [{"eventId": "\#(event)", "amount": 500}], "currency": "EUR", "source": {"type": "wallet"}}"#
            let donation = try await post("/v1/donations", as: donor, gift)
            let uri = "/v1/donations/\(donation)/receipt"

            let receipt = try await client.send(.get, uri, as: donor)
            expectEqual(receipt.status, 200)
            expectEqual(receipt.headers[.contentType], "application/pdf")
            expectEqual(receipt.headers[.contentDisposition], "inline; filename=\"receipt-\(donation).pdf\"")
            expectEqual(receipt.headers[.cacheControl], "no-store")
            expect(receipt.bytes.starts(with: Array("%PDF-".utf8)))
            expect(Self.has(receipt, "Receipt for your gift R-000001"))
            expect(Self.has(receipt, "/Lang (en)"))
            try await expectEqual(client.send(.get, uri, as: donor).bytes, receipt.bytes)
            // Pages are 595 × 842 points for euros, and 612 × 792 on request.
            expect(Self.has(receipt, "595.276"))
            expect(Self.has(try await client.send(.get, uri + "?size=letter", as: donor), "612 792"))
            try await expectEqual(client.send(.get, uri + "?size=folio", as: donor).status, 422)
            try await expectEqual(client.send(.get, uri, as: organizer).status, 404)

            let statements = "/v1/users/me/donations/statement"
            let statement = try await client.send(.get, statements, as: donor)
            expectEqual(statement.headers[.contentDisposition]?.contains(/filename="gifts-\d{4}.pdf"/), true)
            expect(Self.has(statement, "Your gifts in "))
            expect(statement.bytes.starts(with: Array("%PDF-".utf8)))
            expect(Self.has(try await client.send(.get, statements + "?year=1999", as: donor), "Your gifts in 1999"))
            try await expectEqual(client.send(.get, statements + "?year=last", as: donor).status, 422)

            let settings = "/v1/users/me/notification-settings"
            let tag = try await client.send(.get, settings, as: donor).headers[.eTag]
            _ = try await client.send(.patch, settings, as: donor, ifMatch: tag, body: #"{"language": "de"}"#)
            expect(Self.has(try await client.send(.get, uri, as: donor), "/Lang (de)"))
        }
    }

    @Test func aReceiptRequiresASettledPayment() async throws {
        try await TestServer.withOperators(sandbox: SandboxWorld()).testAsOperators { client async throws in
            let event = try await client.event()
            let source = #""source": {"type": "card", "token": "tok_late"}"#
            let gift = #"{"allocations": [{"eventId": "\#(event)", "amount": 500}], "currency": "USD", \#(source)}"#
            let given = try await client.send(.post, "/v1/donations", key: "a", body: gift)
            expectEqual(given.status, 202)
            let receipt = try await client.send(.get, "/v1/donations/\(given.json["id"].string ?? "")/receipt")
            expectEqual(receipt.status, 409)
            expectEqual(receipt.code, "not-paid")
        }
    }

    @Test func onlyTheHolderGetsTheTicket() async throws {
        try await TestServer(sandbox: SandboxWorld()).test { client async throws in
            let organizer = try await client.user("amelie")
            let guest = try await client.user("berta")
            func post(_ uri: String, as user: TestUser, _ body: String) async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: user.authorization, .idempotencyKey: uri]
                return try await client.send(.post, uri, headers, body: Array(body.utf8))
            }
            let event = try Self.id(
                try await post("/v1/events", as: organizer, #"{"name": "Supper", "currency": "USD"}"#)
            )
            let type = try Self.id(
                try await post("/v1/events/\(event)/ticket-types", as: organizer, #"{"name": "Guest", "price": 0}"#)
            )
            let places = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let reserved = try await post("/v1/reservations", as: guest, places)
            let ticket = try require(reserved.json["tickets"].array?.first?["id"].string)
            let uri = "/v1/tickets/\(ticket)/paper"

            let paper = try await client.send(.get, uri, as: guest)
            expectEqual(paper.status, 200)
            expectEqual(paper.headers[.contentType], "application/pdf")
            expectEqual(paper.headers[.contentDisposition], "inline; filename=\"ticket-\(ticket).pdf\"")
            expect(Self.has(paper, "Ticket \(ticket): Supper"))
            try await expectEqual(client.send(.get, uri, as: organizer).status, 404)
            _ = try await post("/v1/tickets/\(ticket)/transfer", as: guest, #"{"username": "amelie"}"#)
            try await expectEqual(client.send(.get, uri, as: guest).status, 404)
            try await expectEqual(client.send(.get, uri, as: organizer).status, 200)
        }
    }

    @Test(arguments: [false, true]) func aStatementListsReturnedMoneyUnderItsCause(isChargeback: Bool) async throws {
        try await CheckoutScene.run { scene in
            let platform = scene.server.platform
            let other = try await scene.client.event(as: scene.organizer)
            let first = #"{"eventId": "\#(scene.event)", "amount": 3000}"#
            let gift = """
                {"allocations": [\(first), {"eventId": "\(other)", "amount": 1000}], "currency": "USD", \
                "source": \(CheckoutScene.card("tok_ok"))}
                """
            let donation = try Self.id(try await scene.post("/v1/donations", gift))
            if isChargeback {
                let intent = try require(scene.world.charges(at: scene.now).first).id
                let dispute = try require(scene.world.dispute(intent, amount: 2_000, at: scene.now))
                try await platform.disputes.heard(ofDispute: dispute)
            } else {
                let path = "/v1/donations/\(donation)/refunds"
                let body = #"{"allocations": [\#(first)]}"#
                _ = try Self.id(try await scene.client.postOnce(path, body, as: scene.organizer))
            }
            let contents = DocumentContents(
                platform.services,
                donations: platform.donations,
                tickets: platform.tickets.holders
            )
            let year = try await contents.year(nil, of: try require(UserID(scene.payer.id)))
            let entries = try await GiftStatement(year, platform).entries
            expectEqual(entries.map(\.share.amount.minorUnits), [3_000, 1_000])
            expectEqual(entries.map(\.returned.minorUnits), isChargeback ? [1_500, 500] : [3_000, 0])
        }
    }
}
