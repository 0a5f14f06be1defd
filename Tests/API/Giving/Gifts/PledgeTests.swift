import Domain
import DomainHarness
import HTTPTypes
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APISiteServices
@testable import APITestSupport

extension CheckoutScene {
    @discardableResult
    fileprivate func pledge(_ limit: Int) async throws -> String {
        let body = #"{"sponsor": "The bakery", "limit": \#(limit)}"#
        let made = try await client.send(.post, "/v1/events/\(event)/pledges", as: organizer, body: body)
        try await runJobs(after: .seconds(2))
        return try require(made.headers[.location], "\(made.text)")
    }

    fileprivate func refund(_ amount: Int, of donation: APIResponse) async throws {
        let transaction = try require(donation.json["transactions"].array?.first?["id"].string)
        let headers: HTTPFields = [.authorization: organizer.authorization, .idempotencyKey: "refund-\(amount)"]
        let path = "/v1/transactions/\(transaction)/refunds"
        let answer = try await client.send(.post, path, headers, body: #"{"amount": \#(amount)}"#)
        expectComparison(answer.status, <, 300, "\(answer.text)")
        try await runJobs(after: .seconds(4), steps: 2)
    }

    fileprivate func matched() async throws -> Int? {
        try await get("/v1/events/\(event)/totals")["matched"]["amount"].int.map { Int($0) }
    }
}

@Suite struct PledgeTests {
    @Test func giftsUseAPledgeUpToItsLimitAndRefundsGiveItBack() async throws {
        try await CheckoutScene.run { scene in
            try await scene.donate(700, key: "before")
            try await expectNil(scene.matched())
            let pledge = try await scene.pledge(1_500)
            let first = try await scene.donate(1_000, key: "a")
            _ = try await scene.give(900, CheckoutScene.card("tok_declined"), key: "declined")
            try await scene.donate(800, #", "fulfillsPledge": true"#, key: "sponsor")
            try await expectEqual(scene.matched(), 1_000)
            let second = try await scene.donate(1_000, key: "b")
            try await expectEqual(scene.matched(), 1_500)
            // The second gift is matched with 500, which the 700 that remain of it still cover.
            try await scene.refund(300, of: second)
            try await expectEqual(scene.matched(), 1_500)
            try await scene.refund(400, of: first)
            try await expectEqual(scene.matched(), 1_100)
            try await scene.donate(100, key: "c")
            try await expectEqual(scene.get(pledge)["matched"].int, 1_200)
            try await expectEqual(scene.get("/v1/events/\(scene.event)/totals")["raised"]["amount"].int, 2_900)

            for _ in 0..<2 {
                try await expectEqual(scene.client.send(.delete, pledge, as: scene.organizer).status, 204)
            }
            try await scene.runJobs(after: .seconds(2))
            try await scene.donate(100, key: "after")
            try await expectEqual(scene.matched(), 1_200)
            try await scene.refund(600, of: first)
            try await expectEqual(scene.matched(), 600)
        }
    }

    @Test func aPaidPledgeIsNoLongerShownAsExtra() async throws {
        try await CheckoutScene.run { scene in
            let older = try await scene.pledge(3_000)
            let newer = try await scene.pledge(50_000)
            try await scene.donate(10_000, key: "a")
            let id = try require(try await scene.get(newer)["id"].string)
            let payment = try await scene.donate(7_000, #", "pledgeId": "\#(id)""#, key: "sponsor")
            try await expectEqual([scene.get(older)["due"].int, scene.get(newer)["due"].int], [3_000, 0])

            let browser = try await scene.browser(scene.organizer)
            let page = try await browser.open("/organize/\(scene.event)/matching")
            expectContains(page.text, "$70 paid")
            expectContains(page.text, "link to pay $30")
            expectContains(page.html, #"name="paid" value="3000""#)
            let marked = try await browser.send(
                page.form(),
                ["end": "", "mark": scene.get(older)["id"].string ?? "", "paid": "3000"]
            )
            expectContains(marked.text, "$30 paid")
            expectNotContains(marked.text, "link to pay")
            let cause = try await browser.open("/causes/\(scene.event)").text
            expectContains(cause, "$170")
            expectNotContains(cause, "matched by sponsors")

            try await scene.refund(500, of: payment)
            try await expectEqual(scene.get(newer)["due"].int, 500)
            try await expectEqual(scene.matched(), 10_000)
            for (amount, status) in [(3_001, 422), (0, 200)] {
                let body = #"{"amount": \#(amount)}"#
                try await expectEqual(
                    scene.client.send(.put, older + "/marked-paid", as: scene.organizer, body: body).status,
                    status
                )
            }
            try await expectEqual(scene.get(older)["due"].int, 3_000)
        }
    }

    @Test func aSponsorsPaymentGoesOnlyToThePledgeThatItNames() async throws {
        try await CheckoutScene.run { scene in
            let older = try await scene.pledge(2_000)
            let newer = try await scene.pledge(2_000)
            try await scene.donate(4_000, key: "a")
            for (key, more) in [("none", #", "fulfillsPledge": true"#), ("unknown", #", "pledgeId": "5""#)] {
                let share = #""allocations": [{"eventId": "\#(scene.event)", "amount": 2000}], "currency": "USD""#
                let body = #"{\#(share), "source": \#(CheckoutScene.card("tok_ok"))\#(more)}"#
                let refused = try await scene.post("/v1/donations", body, key: key)
                expectEqual(refused.status, 422, "\(refused.text)")
                expectContains(refused.text, "/pledgeId")
                let monthly = #"{"interval": "monthly", "# + body.dropFirst()
                let series = try await scene.post("/v1/recurring-gifts", monthly, key: key)
                expectContains(series.text, "/pledgeId")
            }
            let id = try require(try await scene.get(newer)["id"].string)
            let browser = try await scene.browser(scene.organizer)
            try await expectContains(browser.open("/organize/\(scene.event)/matching").html, "pledge=\(id)#give")
            try await expectContains(browser.open("/organize/\(scene.event)/end").text, "Unpaid matching pledges")
            let form = try await browser.open("/causes/\(scene.event)?amount=5&pledge=\(id)").form()
            expectEqual(form.fields["pledge"], id)
            let old = try await browser.open("/causes/\(scene.event)?amount=5&pledge=on").form()
            try await expectContains(browser.send(old, ["source": "card"]).text, "does not name your pledge")

            for (amount, due) in [(500, 1_500), (3_000, 0)] {
                try await scene.donate(amount, #", "pledgeId": "\#(id)""#, key: "sponsor-\(amount)")
                try await expectEqual([scene.get(older)["due"].int, scene.get(newer)["due"].int], [2_000, due])
            }
        }
    }

    @Test func aCauseWithAPledgeCannotMoveToAnotherOrganization() async throws {
        try await CheckoutScene.run { scene in
            try await scene.pledge(2_000)
            let client = scene.client
            let other = try await client.send(.post, "/v1/organizations", as: scene.organizer, body: #"{"name": "B"}"#)
            let body = #"{"organizationId": "\#(try require(other.json["id"].string))"}"#
            let moved = try await client.send(
                .put,
                "/v1/events/\(scene.event)/organization",
                as: scene.organizer,
                body: body
            )
            expectEqual(moved.code, "event-in-use", "\(moved.text)")
        }
    }

    @Test func aGiftSpansTwoPledgesAndOnlyALostDisputeReleasesIt() async throws {
        try await CheckoutScene.run { scene in
            let older = try await scene.pledge(600)
            let newer = try await scene.pledge(5_000)
            let gift = try await scene.donate(1_000, key: "a")
            try await expectEqual(scene.get(older)["matched"].int, 600)
            try await expectEqual(scene.get(newer)["matched"].int, 400)
            let payments = scene.server.platform.payments
            let payer = try require(UserID(scene.payer.id))
            let intent = try require(try await payments.history(of: payer, PageRequest()).items.first?.record.intent)
            let dispute = try require(scene.world.dispute(intent, amount: nil))
            let disputes = scene.server.platform.registry[Disputes.self]
            try await disputes.heard(ofDispute: dispute)
            try await scene.runJobs(after: .seconds(4), steps: 2)
            try await expectEqual(scene.follow(gift)["disputed"].int, 1_000)
            try await expectEqual(scene.matched(), 1_000)
            scene.world.lose(dispute: dispute)
            for _ in 0..<2 { try await disputes.heard(ofDispute: dispute) }
            try await scene.runJobs(after: .seconds(4), steps: 2)
            try await expectEqual(scene.matched(), 0)

            // Another gift has used the older pledge by the time that the bank reverses its decision.
            try await scene.donate(600, key: "b")
            scene.world.win(dispute: dispute)
            for _ in 0..<2 { try await disputes.heard(ofDispute: dispute) }
            try await scene.runJobs(after: .seconds(4), steps: 2)
            try await expectEqual([scene.get(older)["matched"].int, scene.get(newer)["matched"].int], [600, 1_000])
        }
    }

    @Test func anOrganizerAddsAPledgeOnItsPageAndDonorsSeeIt() async throws {
        try await GivingPageTests.browse { server, browser, _ in
            try await browser.signUp("fay")
            try await GivingPageTests.fill(browser, "100")
            let made = try await browser.send(
                browser.open("/organize/new").form(),
                ["name": "A roof", "currency": "USD"]
            )
            let id = try require(made.address.split { !$0.isNumber }.first, "\(made.text)")
            let form = try await browser.open("/organize/\(id)/matching").form()
            let asked = try await browser.send(form, ["sponsor": "The bakery", "limit": "1.000"])
            expectEqual(asked.status, 422, "\(asked.text)")
            expectContains(asked.text, "Do you mean $1 or $1,000?")
            for _ in 0..<2 { _ = try await browser.send(form, ["sponsor": "The bakery", "limit": "1,000"]) }
            try await expectEqual(server.platform.pledges.pledges(of: require(EventID(String(id)))).count, 1)
            let cause = try await browser.open("/causes/\(id)")
            expectContains(cause.text, "The next $1,000 are matched by The bakery")
        }
    }
}
