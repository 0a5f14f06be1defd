import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct YearlyStatementTests {
    private struct YearTotal: Equatable {
        let year: Int?
        let total: Int?
    }

    private static func statements(of donor: TestUser, _ world: CharityWorld) async throws -> [YearTotal] {
        let items = try await world.get("/v1/users/me/statements", as: donor).json["items"].array ?? []
        return items.map { YearTotal(year: $0["year"].int, total: $0["totals"].array?.first?["amount"].int) }
    }

    @Test func aGiftBelongsToTheTaxYearOfItsLocalDate() async throws {
        try await CharityWorld.run { world in
            let donor = try await world.client.user("berta")
            try await world.put("/profile", CharityWorld.profile)
            try await world.advance(to: "2025-12-31T20:30:00-05:00")
            let first = try await world.give(1_000, as: donor)
            try await world.advance(to: "2026-01-01T00:00:01-05:00")
            try await world.give(70, as: donor)
            let part = #"{"allocations": [{"eventId": "\#(world.event)", "amount": 200}]}"#
            try await world.create("/v1/donations/\(first)/refunds", part)
            try await expectEqual(
                Self.statements(of: donor, world),
                [YearTotal(year: 2026, total: 70), YearTotal(year: 2025, total: 800)]
            )

            try await world.put("/profile", #"{"timeZone": "Europe/London", "taxYearStart": "04-06"}"#)
            try await expectEqual(Self.statements(of: donor, world), [YearTotal(year: 2025, total: 870)])
            let pdf = try await world.get("/v1/users/me/statements/\(world.organization)", as: donor)
            expectPrefix(pdf.text, "%PDF-")
            expectContains(pdf.text, "Your gifts in 2025/26")
        }
    }

    @Test func anApprovedOrganizationMailsEachDonorOnce() async throws {
        try await CharityWorld.run { world in
            let berta = try await world.client.user("berta")
            let carl = try await world.client.user("carl")
            let dora = try await world.client.user("dora")
            let emil = try await world.client.user("emil")
            for amount in [100, 250] { try await world.give(amount, as: berta) }
            try await world.give(500, as: carl, anonymous: true)
            try await world.create("/v1/donations/\(world.give(700, as: dora))/refunds", "{}")
            let cheque = """
                {"eventId": "\(world.event)", "amount": 1200, "date": "2025-03-01", "method": "cheque", \
                "donor": {"name": "Grace", "email": "grace@example.org"}}
                """
            try await world.create(world.uri + "/offline-gifts", cheque)
            try await world.advance(to: "2026-01-10T12:00:00Z")
            try await world.give(900, as: emil)

            let uri = world.uri + "/statement-mailings"
            let year = #"{"year": 2025}"#
            try await expectEqual(world.post(uri, year).code, "organization-not-approved")
            try await expectComparison(world.client.send(.post, world.uri + "/approve").status, <, 300)
            try await expectEqual(world.post(uri, #"{"year": 2027}"#).status, 422)
            try await expectEqual(world.post(uri, year).status, 202)
            try await expectEqual(world.post(uri, year).code, "mailed-recently")
            for _ in 0..<2 { try await world.runJobs(after: .seconds(2)) }

            let expected: [(String, [String])] = [
                ("berta", ["$3.50"]), ("carl", ["$5"]), ("dora", []), ("emil", []), ("grace", ["$12"]),
            ]
            for (name, totals) in expected {
                let mails = try await world.mails("yearly-statement", to: name)
                expectEqual(mails.count, totals.count, "\(name)")
                for (mail, total) in zip(mails, totals) {
                    expectContains(mail.firstText, total, "\(name)")
                    expectEqual(mail.attachedFiles.map(\.isPDF), [true], "\(name)")
                }
            }
            expect(try await world.get("/v1/users/me/export", as: carl).text.contains("yearly-statement"))
            expect(try await !world.client.send(.get, "/v1/users/\(carl.id)/export").text.contains("yearly-statement"))
            let mailing = try require(try await world.get(uri).json["items"].array?.first)
            expectEqual(mailing["status"].string, "finished")
            expectEqual(mailing["sent"].int, 2)
        }
    }
}
