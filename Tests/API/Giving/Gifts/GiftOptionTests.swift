import Domain
import DomainHarness
import HTTPTypes
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

@Suite struct GiftOptionTests {
    @Test func optionsAreStoredAndOnlyAChosenNameIsPublic() async throws {
        try await CheckoutScene.run { scene in
            try await scene.donate(1_000, key: "plain")
            let options = #", "coverFee": true, "inHonorOf": "Grandma", "showName": true, "allowContact": true"#
            let made = try await scene.donate(4_000, options, key: "a")
            expectEqual(made.json["amount"].int, 4_151, "\(made.text)")
            expectEqual(made.json["options"]["coveredFee"].int, 151, "\(made.text)")
            try await expectEqual(scene.donate(4_000, options, key: "a").bytes, made.bytes)
            expectEqual(scene.charges.sorted(), [1_000, 4_151])
            let path = "/v1/events/\(scene.event)/supporters"
            let seen = try await scene.client.send(.get, path, as: scene.client.user("stranger"))
            expectEqual(seen.json["items"].array?.map { $0["name"].string != nil }, [true, false])
            expectNotContains(seen.text, "Grandma")
            expect(try await scene.client.send(.get, path, as: scene.organizer).text.contains("Grandma"))
        }
    }

    @Test func aBlockedDonorIsNotNamedInPublic() async throws {
        try await CheckoutScene.run { scene in
            try await scene.donate(1_000, #", "showName": true"#, key: "a")
            let stranger = try await scene.client.user("stranger")
            for (step, isNamed) in [("block", false), ("unblock", true)] {
                try await expectComparison(
                    scene.client.send(.post, "/v1/users/\(scene.payer.id)/\(step)").status,
                    <,
                    300
                )
                let seen = try await scene.client.send(.get, "/v1/events/\(scene.event)/supporters", as: stranger)
                expectEqual(seen.json["items"].array?.map { $0["name"].string != nil }, [isNamed])
            }
        }
    }

    /// Without a step, 2.9% and 30 minor units on top of 4,000 make 4,151.
    @Test(arguments: [("KWD", 10, 4_160), ("MGA", 100, 4_200)])
    func aCoveredFeeIsRoundedUpToAChargeableAmount(currency: String, step: Int, total: Int) async throws {
        try await CheckoutScene.run(currency: currency) { scene in
            scene.world.limits = AmountLimits(step: Int64(step))
            let made = try await scene.donate(4_000, #", "coverFee": true"#, key: "a")
            let fee = total - 4_000
            expectEqual(made.json["amount"].int, total, "\(made.text)")
            expectEqual(made.json["options"]["coveredFee"].int, fee)
            expectEqual(scene.charges, [Int64(total)])
        }
    }

    @Test func contradictoryOptionsAreRefused() async throws {
        try await CheckoutScene.run { scene in
            let card = CheckoutScene.card("tok_ok")
            let cases = [
                (card + #", "anonymous": true, "showName": true"#, "/showName"),
                (card + #", "anonymous": true, "allowContact": true"#, "/allowContact"),
                (#"{"type": "wallet"}, "coverFee": true"#, "/coverFee"),
            ]
            for (members, pointer) in cases {
                let answer = try await scene.give(1_000, members, key: pointer)
                expectEqual(answer.status, 422, "\(answer.text)")
                expectContains(answer.text, pointer)
            }
            expectEqual(scene.charges, [])
        }
    }

    @Test func aRecurringGiftKeepsItsOptions() async throws {
        try await CheckoutScene.run { scene in
            let source = CheckoutScene.card("tok_ok") + #", "coverFee": true, "inHonorOf": "Grandma""#
            let made = try await scene.give(4_000, source, interval: "weekly")
            try await expectEqual(scene.patch(made, #"{"amount": 2000}"#).json["options"]["coveredFee"].int, 88)
            try await scene.runJobs(after: .seconds(8 * 86_400), steps: 8)
            try await scene.runJobs(after: .seconds(60), steps: 3)
            let last = try require(try await scene.get("/v1/users/me/donations")["items"].array?.first)
            expectEqual(last["amount"].int, 2_000)
            expectEqual(last["options"]["inHonorOf"].string, "Grandma")
        }
    }

    @Test func theButtonShowsTheAmountToBeCharged() async throws {
        try await GivingPageTests.browse { server, browser, cause in
            let labels = [
                ("own=0.500", "Give $0.50"), ("own=25,-", "Give $25"), ("own=12%2050", "Give"), ("own=12.345", "Give"),
                ("amount=40&fee=on&source=card&interval=monthly", "Give $41.51 every month"),
                ("amount=40&fee=on&source=wallet", "Give $40"),
            ]
            for (query, label) in labels {
                expect(try await browser.open("\(cause)/total?\(query)").html.hasPrefix(label + "\n"))
            }
            try await browser.signUp("ada")
            try await GivingPageTests.fill(browser, "100")
            let form = try await browser.open(cause).form()
            for (typed, text) in [
                ("12.345", "Do you mean $12,345?"), ("€50", "in USD"), ("12 50", "for example 12.50"),
            ] {
                let refused = try await browser.send(form, ["own": typed, "source": "wallet"])
                expectEqual(refused.status, 422, "\(refused.text)")
                expectContains(refused.text, text)
            }
            try await expectEqual(GivingPageTests.raised(server, cause), 0)
            let thanks = try await browser.send(
                form,
                ["own": "0.500", "source": "wallet", "tribute": "<b>Gran", "public": "on"]
            )
            expectContains(thanks.text, "Your $0.50 has arrived")
            expectContains(thanks.html, "&lt;b&gt;Gran")
            try await expectEqual(browser.open(cause).text.split(separator: "Latest gifts").last?.contains("Ada"), true)
        }
    }

    @Test(arguments: [SandboxCard.ok, .customerFails])
    func aGiftAddedToTicketsIsASecondChargeOfTheSameCard(card: SandboxCard) async throws {
        try await CheckoutScene.run { scene in
            let held = try await scene.hold()
            let added = try await scene.client.send(.put, held + "/gift", as: scene.payer, body: #"{"amount": 500}"#)
            expectEqual(added.status, 204, "\(added.text)")
            try scene.pay(
                try await scene.post(held + "/payment", #"{"source": \#(CheckoutScene.checkout)}"#),
                with: card
            )
            try await scene.runJobs(after: .seconds(600), steps: 10)
            let reservation = try await scene.get(held)
            let raised = try await scene.get("/v1/events/\(scene.event)/totals")["raised"]["amount"].int
            let isTold = try await scene.client.send(.get, "/v1/notifications", as: scene.payer).text
                .contains("added-gift-failed")
            expectEqual(reservation["status"].string, "paid")
            expectEqual(scene.charges.sorted(), card == .ok ? [500, 1_200] : [1_200])
            expectEqual(raised, card == .ok ? 500 : 0)
            expectEqual(isTold, card != .ok)
            expectEqual(reservation["giftDonationId"].string != nil, card == .ok)
            try await expectEqual(
                scene.client.send(.delete, held + "/gift", as: scene.payer).status,
                card == .ok ? 409 : 204
            )
        }
    }

    @Test func aGiftIsAddedToTicketsOnThePayPage() async throws {
        try await TicketScene.run { scene, browser in
            try await scene.guest(browser)
            let page = try await browser.open("/events/\(scene.event)")
            let form = try await browser.send(page.form(), ["places1": "1"]).form()
            let refused = try await browser.send(form, ["gift": "40", "source": "wallet"])
            expectEqual(refused.status, 422)
            expectContains(refused.text, "not have enough for the tickets and this gift")
            let review = try await browser.send(form, ["gift": "7,50", "source": "wallet"])
            for _ in 0..<2 {
                let paid = try await browser.send(review.form())
                expectContains(paid.text, "including your gift of $7.50")
            }
            try await scene.server.runJobs()
            try await expectEqual(GivingPageTests.raised(scene.server, "/causes/\(scene.event)"), 750)
        }
    }
}
