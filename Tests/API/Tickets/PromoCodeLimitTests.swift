import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct PromoCodeLimitTests {
    /// An event with the code `SPRING`.
    private struct Sale: Sendable {
        let scene: TicketScene
        let type: String

        init(_ scene: TicketScene) async throws {
            self.scene = scene
            let client = scene.client
            let event = "/v1/events/\(scene.event)"
            let code = #"{"code": "SPRING", "percentOff": 10}"#
            let made = try await client.send(.post, event + "/promo-codes", as: scene.organizer, body: code)
            try requireComparison(made.status, ==, 201)
            let types = try await client.send(.get, event + "/ticket-types", as: scene.organizer)
            type = try require(types.json["items"].array?.first?["id"].string)
        }

        func reserve(code: String?, key: String, as user: TestUser) async throws -> APIResponse {
            let items = #""items": [{"ticketTypeId": "\#(type)", "quantity": 1}]"#
            let promoCode = code.map { #", "promoCode": "\#($0)""# } ?? ""
            return try await scene.client.send(
                .post,
                "/v1/reservations",
                [.authorization: user.authorization, .idempotencyKey: key],
                body: #"{"eventId": "\#(scene.event)", \#(items)\#(promoCode)}"#
            )
        }

        /// Reserves with all codes concurrently, and counts the responses by status.
        func statuses(of codes: [String], as user: TestUser) async throws -> [Int: Int] {
            try await withThrowingTaskGroup(of: Int.self) { group in
                for (index, code) in codes.enumerated() {
                    group.addTask { try await reserve(code: code, key: "\(code)-\(index)", as: user).status }
                }
                var counts: [Int: Int] = [:]
                for try await status in group { counts[status, default: 0] += 1 }
                return counts
            }
        }
    }

    @Test func wrongCodesAreLimitedOnlyForTheUserWhoTriedThem() async throws {
        try await TicketScene.run { scene, _ in
            let sale = try await Sale(scene)
            let eva = try await scene.client.user("eva")
            let ada = try await scene.client.user("ada")
            let statuses = try await sale.statuses(of: (0..<150).map { "WRONG\($0)" }, as: eva)
            expectEqual(statuses, [422: 10, 429: 140])
            for code in ["WRONG", "SPRING"] {
                let limited = try await sale.reserve(code: code, key: code, as: eva)
                expectEqual(limited.status, 429)
                expectEqual(limited.code, "rate-limited")
                expectEqual(limited.headers[.retryAfter], "60")
            }
            try await expectEqual(sale.reserve(code: nil, key: "none", as: eva).status, 201)
            try await expectEqual(sale.reserve(code: "WRONG", key: "a", as: ada).status, 422)
            try await expectEqual(sale.reserve(code: "SPRING", key: "b", as: ada).status, 201)
            scene.server.advance(seconds: 60)
            try await expectEqual(sale.reserve(code: "SPRING", key: "later", as: eva).status, 201)
        }
    }

    @Test func correctCodesNeitherUseNorRestoreTheQuota() async throws {
        try await TicketScene.run { scene, _ in
            let sale = try await Sale(scene)
            let ada = try await scene.client.user("ada")
            try await expectEqual(sale.statuses(of: (0..<9).map { "WRONG\($0)" }, as: ada), [422: 9])
            let statuses = try await sale.statuses(of: Array(repeating: "spring", count: 30), as: ada)
            expectEqual(statuses, [201: 10, 409: 20])
            try await expectEqual(sale.statuses(of: ["WINTER", "SUMMER"], as: ada), [422: 1, 429: 1])
        }
    }

    @Test func theEventPageSharesTheLimitWithTheAPI() async throws {
        try await TicketScene.run { scene, browser in
            let sale = try await Sale(scene)
            let eva = try await scene.client.user("eva")
            let signIn = try await browser.open("/sign-in").form()
            _ = try await browser.send(signIn, ["username": eva.username, "password": eva.password])
            let form = try await browser.open("/events/\(scene.event)?places1=1").form()
            for number in 0..<10 { try await expectEqual(browser.send(form, ["code": "WRONG\(number)"]).status, 422) }
            let limited = try await browser.send(form, ["code": "WRONG"])
            expectEqual(limited.status, 429)
            expect(limited.headers[.retryAfter] != nil)
            expectContains(limited.text, "Too many attempts")
            try await expectEqual(sale.reserve(code: "WRONG", key: "a", as: eva).status, 429)
            expect(try await browser.send(form).text.contains("held for you"))
        }
    }
}
