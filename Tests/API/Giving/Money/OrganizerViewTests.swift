import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Donors of an organization's event are visible to its current organizers, regardless of the event's creator.
@Suite struct OrganizerViewTests {
    @Test func leavingAnOrganizationRevokesAccessToItsDonors() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let owner = try await client.user("olga")
            let manager = try await client.user("mona")
            let successor = try await client.user("sam")
            let donor = try await client.user("dora")
            func post(_ uri: String, as user: TestUser, _ body: String) async throws -> ReadJSON {
                let headers: HTTPFields = [.authorization: user.authorization, .idempotencyKey: uri]
                return try await client.send(.post, uri, headers, body: body).json
            }
            let made = try await post("/v1/organizations", as: owner, #"{"name": "Clean Water"}"#)
            let organization = try require(made["id"].string)
            let members = "/v1/organizations/\(organization)/members/"
            let role = #"{"role": "manager"}"#
            try await expectEqual(client.send(.put, members + manager.id, as: owner, body: role).status, 200)
            let draft = #"{"name": "Well", "currency": "USD", "organizationId": "\#(organization)"}"#
            let event = try require(try await post("/v1/events", as: manager, draft)["id"].string)
            let topUp = #"{"amount": 10, "currency": "USD", "source": "tok_ok"}"#
            _ = try await post("/v1/wallet/top-ups", as: donor, topUp)
            let gift = #"{"allocations": [{"eventId": "\#(event)", "amount": 1}], "currency": "USD", "message": "Hi", "#
            let given = try await post("/v1/donations", as: donor, gift + #""source": {"type": "wallet"}}"#)
            let transaction = try require(given["transactions"].array?.first?["id"].string)

            func expect(_ user: TestUser, sees: Bool, at moment: String = "") async throws {
                let history = try await client.send(.get, "/v1/events/\(event)/donations" + moment, as: user)
                let gift = try require(history.json["items"].array?.first)
                expectEqual(gift["amount"].int, 1)
                expectEqual(gift["userId"].string, sees ? donor.id : nil, "\(user.username)")
                expectEqual(gift["message"].string, sees ? "Hi" : nil, "\(user.username)")
                let one = try await client.send(.get, "/v1/transactions/\(transaction)", as: user)
                expectEqual(one.status, sees ? 200 : 404, "\(user.username)")
            }
            try await expect(manager, sees: true)
            try await expect(owner, sees: true)
            try await expect(successor, sees: false)
            let totals = try await client.send(.get, "/v1/events/\(event)/totals", as: donor)
            let then = "?at=" + (try require(totals.json["at"].string))
            try await expectEqual(client.send(.delete, members + manager.id, as: owner).status, 204)
            try await expectEqual(client.send(.put, members + successor.id, as: owner, body: role).status, 200)
            try await expect(manager, sees: false)
            try await expect(successor, sees: true)
            // Historical reads use current permissions.
            try await expect(manager, sees: false, at: then)
            try await expect(successor, sees: true, at: then)
        }
    }
}
