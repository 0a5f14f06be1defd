import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct PromoCodeChangeTests {
    /// An event with tickets at 1,000 and one code.
    private struct Sale {
        let world: CharityScene
        let type: String
        let uri: String

        init(_ world: CharityScene, code: String) async throws {
            self.world = world
            uri = "/v1/events/\(world.event)/promo-codes"
            type = try await world.create("/v1/events/\(world.event)/ticket-types", #"{"name": "A", "price": 1000}"#)
            let made = try await world.post(uri, code)
            try requireComparison(made.status, ==, 201)
        }

        func reserve(_ code: String) async throws -> APIResponse {
            let items = #""items": [{"ticketTypeId": "\#(type)", "quantity": 1}]"#
            return try await world.post(
                "/v1/reservations",
                #"{"eventId": "\#(world.event)", \#(items), "promoCode": "\#(code)"}"#
            )
        }

        func price(_ code: String) async throws -> String? {
            let answer = try await reserve(code)
            return answer.json["total"]["amount"].int.map { "\($0)" } ?? answer.code
        }
    }

    @Test(arguments: [("İZMİR", "izmir"), ("ΦΙΛΟΣ", "φιλος"), ("straße", "STRASSE"), ("STRASSE", "straße")])
    func aCodeMatchesHoweverItIsTyped(stored: String, typed: String) async throws {
        try await CharityScene.run { world in
            let sale = try await Sale(world, code: #"{"code": "\#(stored)", "percentOff": 10, "maxTickets": 2}"#)
            try await expectEqual(sale.price(typed), "900")
            try await expectEqual(sale.price(stored), "900")
            try await expectEqual(sale.price(typed), "promo-exhausted")
            try await expectEqual(
                world.post(sale.uri, #"{"code": "\#(typed)", "percentOff": 5}"#).code,
                "promo-code-taken"
            )
        }
    }

    @Test func changesApplyToLaterReservationsAndKeepTheUsage() async throws {
        try await CharityScene.run { world in
            let sale = try await Sale(world, code: #"{"code": "VIP", "percentOff": 50}"#)
            let held = try require(try await sale.reserve("VIP").json["id"].string)
            let changed = try await world.post(
                sale.uri + "/replace",
                #"{"code": "vip", "amountOff": 100, "maxTickets": 2}"#
            )
            expectEqual(changed.json["code"].string, "VIP")
            expectEqual(changed.json["tickets"].int, 1)
            try await expectEqual(sale.price("VIP"), "900")
            try await expectEqual(sale.price("VIP"), "promo-exhausted")

            let end = sale.uri + "/end"
            let code = #"{"code": "vip"}"#
            try await expectEqual(world.post(end, code, as: world.client.user("berta")).status, 404)
            try await expectEqual(world.post(end, #"{"code": "other"}"#).status, 404)
            let ended = try require(try await world.post(end, code).json["endsAt"].string)
            try await expectEqual(sale.price("VIP"), "invalid")
            try await world.runJobs(after: .seconds(5))
            try await expectEqual(world.post(end, code).json["endsAt"].string, ended)
            try await expectEqual(world.get("/v1/reservations/\(held)").json["total"]["amount"].int, 500)
            let log = try await world.get(world.uri + "/activity").json["items"].array ?? []
            expectEqual(log.prefix(2).map { $0["action"].string }, ["promo-code-ended", "promo-code-changed"])
        }
    }

    @Test func thePageCapsACodesTotalDiscount() async throws {
        try await CharityScene.run { world in
            let sale = try await Sale(world, code: #"{"code": "OTHER", "percentOff": 5}"#)
            let browser = try await world.browser(world.owner)
            let path = "/organize/\(world.event)/codes"
            let typed = ["code": "HALF", "percent": "50", "budget": "plenty"]
            let wrong = try await browser.send(browser.open(path).form(), typed)
            expectEqual(wrong.status, 422)
            expect(try await browser.send(wrong.form(), ["budget": "7.50"]).text.contains("$7.50 off in total"))
            try await expectEqual(sale.price("HALF"), "500")
            try await expectEqual(sale.price("HALF"), "promo-exhausted")
            _ = try await browser.send(browser.open(path + "/edit?code=HALF").form(), ["budget": ""])
            try await expectEqual(sale.price("HALF"), "500")
        }
    }

    @Test(arguments: [("percent", "20"), ("amount", "2.00")])
    func thePageChangesEndsAndRevivesACode(field: String, value: String) async throws {
        try await CharityScene.run { world in
            let sale = try await Sale(world, code: #"{"code": "A/B&C", "\#(field)Off": 50, "budget": 9000}"#)
            let browser = try await world.browser(world.owner)
            let path = "/organize/\(world.event)/codes"
            let address = path + "/edit?code=A%2FB%26C"
            expect(try await browser.open(path).html.contains(address))
            try await expectEqual(browser.send(browser.open(address).form(), [field: ""]).status, 422)
            _ = try await browser.send(browser.open(address).form(), [field: value])
            try await expectEqual(sale.price("a/b&c"), "800")
            try await expectEqual(world.get(sale.uri).json["items"][0]["budget"]["amount"].int, 9_000)

            let stale = try await browser.open(address).form()
            expect(try await browser.send(browser.open(address).form(path + "/end")).text.contains("Ended"))
            expect(try await browser.send(stale, ["limit": "5"]).text.contains("1 of 5 used"))
            try await expectEqual(sale.price("a/b&c"), "invalid")
            _ = try await browser.send(browser.open(address).form(), ["endsAt": ""])
            try await expectEqual(sale.price("a/b&c"), "800")
        }
    }
}
