import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct QueryRouteTests {
    @Test func aQueryReturnsItsRowsAtASnapshot() async throws {
        try await TestServer().test { client async throws in
            let ada = try await client.user("ada")
            func post(_ path: String, _ body: String) async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: ada.authorization, .idempotencyKey: "k"]
                return try await client.send(.post, path, headers, body: Array(body.utf8))
            }
            let event = try require(
                try await post("/v1/events", #"{"name": "Well", "currency": "USD"}"#).json["id"].string
            )
            _ = try await post("/v1/wallet/top-ups", #"{"amount": 1250, "currency": "USD", "source": "tok_ok"}"#)
            let allocations = #"[{"eventId": "\#(event)", "amount": 1250}]"#
            _ = try await post(
                "/v1/donations",
                #"{"allocations": \#(allocations), "currency": "USD", "source": {"type": "wallet"}}"#
            )

            let query =
                #"select donor, message, sum(amount) as given\r\n\tfrom gifts where at >= :from group by donor, message, currency"#
            let answer = try await post("/v1/queries", #"{"query": "\#(query)", "timeZone": "Asia/Tokyo"}"#)
            expectEqual(answer.json["rows"], .array([.array([.string("Name of ada"), .null, .int(1_250)])]))
            expectEqual(
                answer.json["columns"].array?.last,
                .object(["name": .string("given"), "type": .string("money")])
            )
            let totals = try await client.send(
                .get,
                "/v1/events/\(event)/totals?at=\(answer.json["at"].string ?? "")",
                as: ada
            )
            expectEqual(totals.json["raised"]["amount"], .int(1_250))
            let later = try await post("/v1/queries", #"{"query": "\#(query)", "from": "3000-01-01T00:00:00Z"}"#)
            expectEqual(later.json["rows"], .array([]))
        }
    }

    @Test func mistakesAreNamedAndOtherOrganizationsAreRefused() async throws {
        try await TestServer().test { client async throws in
            let ada = try await client.user("ada")
            let bob = try await client.user("bob")
            func post(_ members: String) async throws -> APIResponse {
                try await client.send(.post, "/v1/queries", as: ada, body: "{\(members)}")
            }
            let wrong = try await post(#""query": "select id,\n  emial from gifts""#)
            let error = try require(wrong.json["errors"].array?.first)
            expectEqual(wrong.status, 422)
            expectEqual(wrong.code, "invalid-query")
            expectEqual(error["pointer"], .string("/query"))
            expectEqual(error["code"], .string("unknown-column"))
            expectEqual(error["line"], .int(2))
            expectEqual(error["column"], .int(3))

            let valid = #""query": "select id from gifts""#
            let period = #""from": "2027-01-02T00:00:00Z", "to": "2027-01-01T00:00:00Z""#
            for (members, pointer) in [(#""timeZone": "Mars/Base""#, "/timeZone"), (period, "/to")] {
                let answer = try await post("\(valid), \(members)")
                expectEqual(answer.status, 422)
                expectEqual(answer.json["errors"].array?.first?["pointer"], .string(pointer))
            }
            for (organization, status) in [(ada.id, 200), (bob.id, 403), ("123456", 403)] {
                try await expectEqual(post(#"\#(valid), "organizationId": "\#(organization)""#).status, status)
            }
        }
    }
}
