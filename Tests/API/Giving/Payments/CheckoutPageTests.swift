import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// The gateway's hosted page, as a browser without scripts reaches and leaves it.
@Suite struct CheckoutPageTests {
    private static func browse(_ script: @Sendable (CheckoutScene, Browser) async throws -> Void) async throws {
        try await CheckoutScene.run { scene in
            let browser = Browser(scene.client.client)
            try await browser.signUp("ada")
            try await script(scene, browser)
        }
    }

    private static func forwarded(_ page: Browser.Window) -> String? {
        let refresh = page.headers.first { $0.name.canonicalName == "refresh" }?.value ?? ""
        return refresh.hasPrefix("0; url=") ? String(refresh.dropFirst(7)) : nil
    }

    /// Follows the page to the gateway, submits a card if there is one, and returns.
    private static func visit(
        _ page: Browser.Window,
        _ card: SandboxCard?,
        _ scene: CheckoutScene,
        _ browser: Browser
    ) async throws -> Browser.Window {
        let url = try require(forwarded(page), "\(page.text)")
        if let card { scene.world.pay(session: url, with: card, at: scene.now) }
        let back = try require(scene.sessions.first { url.hasSuffix($0.id) }).parameters.successURL
        let returned = try await browser.open(String(back.drop { $0 != "/" }.dropFirst(2).drop { $0 != "/" }))
        expectNil(forwarded(returned))
        return returned
    }

    private static func cancel(_ page: Browser.Window, _ browser: Browser) async throws -> Browser.Window {
        let action = try require(page.html.firstMatch(of: #/action="(/payments/[^"]*)"/#)?.1, "\(page.text)")
        return try await browser.send(page.form(String(action)))
    }

    private static let forty = ["amount": "40", "source": "card"]

    @Test func oneSubmissionLeadsToTheCardPageAndARepeatToTheSameOne() async throws {
        try await Self.browse { scene, browser in
            let form = try await browser.open("/causes/\(scene.event)").form()
            let page = try await browser.send(form, Self.forty)
            expectEqual(Self.forwarded(try await browser.send(form, Self.forty)), Self.forwarded(page))
            let open = try await Self.visit(page, .declined, scene, browser)
            expectContains(open.text, "We have not received your payment")
            expect(try await Self.visit(page, .ok, scene, browser).text.contains("Your $40 has arrived"))
            expectEqual(scene.charges, [4_000])
            expectEqual(scene.sessions.count, 1)
        }
    }

    @Test(arguments: ["The payment was cancelled", "The payment was not finished in time"])
    func aGiftThatWasNotPaidBlamesNoBank(headline: String) async throws {
        try await Self.browse { scene, browser in
            let page = try await browser.send(browser.open("/causes/\(scene.event)").form(), Self.forty)
            var ended = try await Self.visit(page, nil, scene, browser)
            if headline.contains("cancelled") {
                ended = try await Self.cancel(ended, browser)
            } else {
                scene.world.abandon(session: scene.sessions[0].id, at: scene.now)
                ended = try await browser.open(ended.address)
            }
            expectContains(ended.text, headline + " You have not been charged. Try again")
        }
    }

    @Test func goingBackToAnotherAmountClosesTheFirstPage() async throws {
        try await Self.browse { scene, browser in
            let form = try await browser.open("/causes/\(scene.event)").form()
            _ = try await browser.send(form, Self.forty)
            let asked = try await browser.send(form, ["amount": "15", "source": "card"])
            expectContains(asked.text, "Your earlier, unpaid gift has been cancelled")
            _ = try await Self.visit(browser.send(asked.form()), .ok, scene, browser)
            expectEqual(scene.sessions.map(\.status), [.expired, .complete])
            expectEqual(scene.charges, [1_500])
        }
    }

    @Test func aBuyerCanLeaveTheCardPageAndKeepsThePlaces() async throws {
        try await Self.browse { scene, browser in
            _ = try await scene.addTicketType(price: 1_200)
            let held = try await browser.send(browser.open("/events/\(scene.event)").form(), ["places1": "1"])
            let left = try await Self.visit(browser.send(held.form(), ["source": "card"]), nil, scene, browser)
            let again = try await Self.cancel(left, browser)
            expectContains(again.text, "One ticket is held for you")
            let paid = try await Self.visit(browser.send(again.form(), ["source": "card"]), .ok, scene, browser)
            expectContains(paid.text, "You have one ticket")
            expectEqual(scene.charges, [1_200], "\(paid.text)")
        }
    }

    @Test func aWalletIsFilled() async throws {
        try await Self.browse { scene, browser in
            let page = try await browser.send(browser.open("/me/wallet").form(), ["amount": "25"])
            expect(try await Self.visit(page, .ok, scene, browser).text.contains("$25 is in your wallet"))
        }
    }

    @Test func theAmountAndTheCardOfAMonthlyGiftAreChanged() async throws {
        try await Self.browse { scene, browser in
            let wish = ["amount": "40", "source": "card", "interval": "monthly"]
            let page = try await browser.send(browser.open("/causes/\(scene.event)").form(), wish)
            expect(try await Self.visit(page, .ok, scene, browser).text.contains("You give every month"))
            let list = try await browser.open("/me/recurring")
            let path = String(try require(list.html.firstMatch(of: #/href="([^"]*/change)"/#)?.1))
            var form = try await browser.open(path).form()
            try await expectEqual(browser.send(form, ["to-\(scene.event)": "much"]).status, 422)
            for _ in 0..<2 {
                let saved = try await browser.send(form, ["to-\(scene.event)": "12.50"])
                expectContains(saved.text, "The amount is saved")
                expectContains(saved.text, "$12.50")
            }
            form.fields["step"] = "card"
            let change = try await browser.send(form)
            expect(try await Self.visit(change, nil, scene, browser).text.contains("We have not received a new card"))
            expect(try await Self.visit(change, .ok, scene, browser).text.contains("Your new card is saved"))
            expectEqual(scene.charges, [4_000])
        }
    }

    @Test func everyFormNamesTheRealCause() async throws {
        try await Self.browse { scene, browser in
            _ = try await scene.addTicketType(price: 1_200)
            let held = try await browser.send(browser.open("/events/\(scene.event)").form(), ["places1": "1"])
            let forms = [
                (try await browser.open("/causes/\(scene.event)").form(), Self.forty),
                (try await browser.open("/me/wallet").form(), ["amount": "25"]), (try held.form(), ["source": "card"]),
            ]
            scene.world.limits = AmountLimits(minimum: 5_000)
            for (form, fields) in forms {
                let page = try await browser.send(form, fields)
                expectEqual(page.status, 422, "\(page.text)")
                expectContains(page.text, "The minimum card payment is $50.00")
            }
            scene.world.limits = nil
            scene.world.expireKey()
            for (form, fields) in forms {
                let page = try await browser.send(form, fields)
                expectEqual(page.status, 503, "\(page.text)")
                expectContains(page.text, "refuses this site's account. You have not been charged")
            }
        }
    }
}
