import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// A personal organization has its user's id and no record.
@Suite struct PersonalOrganizationTests {
    private static func post(
        _ uri: String,
        _ body: String,
        as user: TestUser,
        _ client: TestServer.Client
    ) async throws -> ReadJSON {
        let answer = try await client.send(
            .post,
            uri,
            [.authorization: user.authorization, .idempotencyKey: uri],
            body: body
        )
        try requireComparison(answer.status, ==, 201, "\(answer.text)")
        return answer.json
    }

    private static func event(of owner: TestUser, _ client: TestServer.Client) async throws -> String {
        let body = #"{"name": "Roofs", "currency": "EUR", "organizationId": "\#(owner.id)"}"#
        let event = try await post("/v1/events", body, as: owner, client)
        expectEqual(event["organizationId"].string, owner.id)
        return try require(event["id"].string)
    }

    @Test(arguments: ["amelie", "berta"])
    func donationsToItsEventsHaveReceiptsAndStatementsWithoutAnOrganization(donorName: String) async throws {
        try await TestServer(sandbox: SandboxWorld()).test { client async throws in
            let owner = try await client.user("amelie")
            let other = try await client.user("berta")
            let donor = donorName == owner.username ? owner : other
            let event = try await Self.event(of: owner, client)
            let topUp = #"{"amount": 500, "currency": "EUR", "source": "tok_ok"}"#
            _ = try await Self.post("/v1/wallet/top-ups", topUp, as: donor, client)
            let shares = #""allocations": [{"eventId": "\#(event)", "amount": 500}]"#
            let gift = #"{\#(shares), "currency": "EUR", "source": {"type": "wallet"}}"#
            let made = try await Self.post("/v1/donations", gift, as: donor, client)
            let donation = try require(made["id"].string)

            try await expectEqual(client.send(.get, "/v1/donations/\(donation)/receipt", as: donor).status, 200)
            try await expectEqual(client.send(.get, "/v1/users/me/donations/statement", as: donor).status, 200)

            let browser = Browser(client.client)
            let signIn = try await browser.open("/sign-in").form()
            _ = try await browser.send(signIn, ["username": donor.username, "password": donor.password])
            let page = try await browser.open("/me/gifts/\(donation)/receipt")
            expectEqual(page.status, 200)
            expectContains(page.text, "Roofs")
            expectNotContains(page.text, "Roofs Name of amelie")
            let document = try await browser.open("/me/gifts/\(donation)/receipt.pdf")
            expectEqual(document.status, 200)
            expectPrefix(document.html, "%PDF-")
        }
    }

    @Test func ticketsForItsEventsCanBePrinted() async throws {
        try await TestServer().test { client async throws in
            let owner = try await client.user("amelie")
            let guest = try await client.user("berta")
            let event = try await Self.event(of: owner, client)
            let free = #"{"name": "Guest", "price": 0}"#
            let made = try await Self.post("/v1/events/\(event)/ticket-types", free, as: owner, client)
            let type = try require(made["id"].string)
            let places = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let reserved = try await Self.post("/v1/reservations", places, as: guest, client)
            let ticket = try require(reserved["tickets"].array?.first?["id"].string)
            try await expectEqual(client.send(.get, "/v1/tickets/\(ticket)/paper", as: guest).status, 200)
        }
    }

    @Test func itsUserIsItsOnlyMemberAndOthersCannotSeeIt() async throws {
        try await TestServer().test { client async throws in
            let owner = try await client.user("amelie")
            let other = try await client.user("berta")
            let uri = "/v1/organizations/\(owner.id)/members"
            let listed = try await client.send(.get, uri, as: owner)
            let members = try require(listed.json["items"].array, "\(listed.text)")
            expectEqual(members.map { $0["userId"].string }, [owner.id])
            expectEqual(members.map { $0["role"].string }, ["owner"])
            try await expectEqual(client.send(.get, uri, as: other).status, 404)
        }
    }
}
