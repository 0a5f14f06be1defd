import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct GuestCheckoutTests {
    @Test(arguments: [("de", "Monatliche Spende für A well"), ("fr", "Don mensuel pour A well")])
    func theCardPageNamesTheGiftInThePayersLanguage(language: String, item: String) async throws {
        try await GuestScene.run { scene in
            let token = try await scene.visit(more: #", "language": "\#(language)""#)
            let body = scene.gift(500, CheckoutScene.checkout, more: #", "interval": "monthly""#)
            _ = try await scene.send(.post, "/v1/recurring-gifts", token, body)
            let page = try require(scene.world.sessions().first).parameters
            expectEqual(page.item, item)
            expectEqual(page.locale, language)
            expectEqual(page.statementSuffix, "A well")
        }
    }

    @Test(arguments: [false, true]) func returningInAnotherBrowserPointsToTheEmail(buysTickets: Bool) async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open((buysTickets ? "/events/" : "/causes/") + scene.event).form()
            let typed = ["name": "Vera Verity", "email": GuestScene.address, buysTickets ? "places1" : "amount": "3"]
            let sent = try await browser.send(form, typed)
            if buysTickets { _ = try await browser.send(sent.form()) }
            let page = try await scene.payByCard(Browser(scene.client.client))
            expectEqual(page.status, 200, "\(page.text)")
            expectContains(page.text, "Your receipt comes by email")
            expectNotContains(page.html, "Vera")
            expectNotContains(page.html, "A well")
        }
    }
}
