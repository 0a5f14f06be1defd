import DomainHarness
import PaymentSandbox
import TestAssertions
import Testing

@testable import APITestSupport

/// A guest holds three places at $12, and adds a gift.
@Suite struct PurchaseTotalTests {
    private static func run(_ script: @Sendable (GuestScene, Browser, Browser.Window) async throws -> Void) async throws
    {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let typed = ["name": "Vera", "email": GuestScene.address, "places1": "3"]
            try await script(scene, browser, browser.send(browser.open("/events/\(scene.event)").form(), typed))
        }
    }

    @Test func noPaymentBeginsBeforeTheWholeAmountIsShown() async throws {
        try await Self.run { scene, browser, held in
            let review = try await browser.send(held.form(), ["gift": "50"])
            expectContains(review.text, "Your gift $50.00 To pay $86.00")
            expectContains(review.text, "Pay $86")
            expectEmpty(scene.world.sessions(at: scene.now))
            expect(try await browser.send(review.form()).text.contains("$86 for A well"))
            expectEqual(
                scene.world.sessions(at: scene.now).map(\.parameters.item),
                ["3 tickets for A well, and a gift of 50.00 USD"]
            )
        }
    }

    @Test func theCardThePageAndTheMailHaveTheAmountOfTheButton() async throws {
        try await Self.run { scene, browser, held in
            _ = try await browser.send(held.form(), ["gift": "50", "total": "8600"])
            let paid = try await scene.payByCard(browser)
            expectContains(paid.text, "You paid $86 in total, including your gift of $50.")
            let mails = try await scene.mails()
            expect(mails.contains { $0.contains("Your gift: $50") && $0.contains("Total: $86") }, "\(mails)")
            expectEqual(scene.world.charges(at: scene.now).map(\.amount), [8_600])
        }
    }

    @Test func aTotalThatTheScriptHasShownNeedsNoReview() async throws {
        try await Self.run { scene, browser, held in
            let sums = ReadJSON(Array(try await browser.open(held.address + "/total?gift=12,50").html.utf8))
            expectEqual(sums["sum"].string, "$48.50")
            expectEqual(sums["button"].string, "Pay $48.50")
            _ = try await browser.send(held.form(), ["gift": "12,50", "total": sums["minorUnits"].string ?? ""])
            expectEqual(scene.world.sessions(at: scene.now).count, 1)
        }
    }

    @Test func goingBackToRemoveTheGiftClosesTheCardPageThatWouldChargeIt() async throws {
        try await Self.run { scene, browser, held in
            _ = try await browser.send(held.form(), ["gift": "50", "total": "8600"])
            let review = try await browser.send(held.form())
            expectContains(review.text, "The total is $36")
            _ = try await browser.send(review.form())
            expectEqual(scene.world.sessions(at: scene.now).map(\.status), [.expired, .open])
            let paid = try await scene.payByCard(browser)
            expectContains(paid.text, "You have three tickets")
            expectNotContains(paid.text, "including your gift")
        }
    }
}
