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

    private static func statements(of donor: TestUser, _ scene: CharityScene) async throws -> [YearTotal] {
        let items = try await scene.get("/v1/users/me/statements", as: donor).json["items"].array ?? []
        return items.map { YearTotal(year: $0["year"].int, total: $0["totals"].array?.first?["amount"].int) }
    }

    @Test func aGiftBelongsToTheTaxYearOfItsLocalDate() async throws {
        try await CharityScene.run { scene in
            let donor = try await scene.client.user("berta")
            try await scene.put("/profile", CharityScene.profile)
            try await scene.advance(to: "2025-12-31T20:30:00-05:00")
            let first = try await scene.give(1_000, as: donor)
            try await scene.advance(to: "2026-01-01T00:00:01-05:00")
            try await scene.give(70, as: donor)
            let part = #"{"allocations": [{"eventId": "\#(scene.event)", "amount": 200}]}"#
            try await scene.create("/v1/donations/\(first)/refunds", part)
            try await expectEqual(
                Self.statements(of: donor, scene),
                [YearTotal(year: 2026, total: 70), YearTotal(year: 2025, total: 800)]
            )

            try await scene.put("/profile", #"{"timeZone": "Europe/London", "taxYearStart": "04-06"}"#)
            try await expectEqual(Self.statements(of: donor, scene), [YearTotal(year: 2025, total: 870)])
            let pdf = try await scene.get("/v1/users/me/statements/\(scene.organization)", as: donor)
            expectPrefix(pdf.text, "%PDF-")
            expectContains(pdf.text, "Your gifts in 2025/26")
        }
    }

    @Test func anApprovedOrganizationMailsEachDonorOnce() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            let dora = try await scene.client.user("dora")
            let emil = try await scene.client.user("emil")
            for amount in [100, 250] { try await scene.give(amount, as: berta) }
            try await scene.give(500, as: carl, anonymous: true)
            try await scene.create("/v1/donations/\(scene.give(700, as: dora))/refunds", "{}")
            let cheque = """
                {"eventId": "\(scene.event)", "amount": 1200, "date": "2025-03-01", "method": "cheque", \
                "donor": {"name": "Grace", "email": "grace@example.org"}}
                """
            try await scene.create(scene.uri + "/offline-gifts", cheque)
            try await scene.advance(to: "2026-01-10T12:00:00Z")
            try await scene.give(900, as: emil)

            let uri = scene.uri + "/statement-mailings"
            let year = #"{"year": 2025}"#
            try await expectEqual(scene.post(uri, year).code, "organization-not-approved")
            try await expectComparison(scene.client.send(.post, scene.uri + "/approve").status, <, 300)
            try await expectEqual(scene.post(uri, #"{"year": 2027}"#).status, 422)
            try await expectEqual(scene.post(uri, year).status, 202)
            try await expectEqual(scene.post(uri, year).code, "mailed-recently")
            for _ in 0..<2 { try await scene.runJobs(after: .seconds(2)) }

            let expected: [(String, [String])] = [
                ("berta", ["$3.50"]), ("carl", ["$5"]), ("dora", []), ("emil", []), ("grace", ["$12"]),
            ]
            for (name, totals) in expected {
                let mails = try await scene.mails("yearly-statement", to: name)
                expectEqual(mails.count, totals.count, "\(name)")
                for (mail, total) in zip(mails, totals) {
                    expectContains(mail.firstText, total, "\(name)")
                    expectEqual(mail.attachedFiles.map(\.isPDF), [true], "\(name)")
                }
            }
            expect(try await scene.get("/v1/users/me/export", as: carl).text.contains("yearly-statement"))
            expect(try await !scene.client.send(.get, "/v1/users/\(carl.id)/export").text.contains("yearly-statement"))
            let mailing = try require(try await scene.get(uri).json["items"].array?.first)
            expectEqual(mailing["status"].string, "finished")
            expectEqual(mailing["sent"].int, 2)
        }
    }
}
