import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct GuestPageTests {
    private static let vera = ["name": "Vera Verity", "email": GuestScene.address]

    private static func typed(_ more: [String: String]) -> [String: String] { vera.merging(more) { $1 } }

    @Test func aStrangerGivesOnceHoweverOftenTheFormIsSent() async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/causes/\(scene.event)").form()
            // The first response is lost, and with it the cookie.
            _ = try await Browser(scene.client.client).send(form, Self.typed(["amount": "40"]))
            _ = try await browser.send(form, Self.typed(["amount": "40"]))
            let thanks = try await scene.payByCard(browser)
            expectContains(thanks.text, "Your $40 has arrived")
            expectEqual(scene.world.sessions(at: scene.now).count, 1)
            expect(try await browser.open(thanks.address + "/receipt").text.contains("Vera Verity"))
            try await expectEqual(browser.open("/me/gifts").address, "/guest")
        }
    }

    @Test(arguments: ["once", "monthly"])
    func theButtonNamesWhatTheCardIsCharged(interval: String) async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let cause = "/causes/\(scene.event)"
            let label = interval == "once" ? "Give $41.51" : "Give $41.51 every month"
            let query = "?amount=40&fee=on&interval=\(interval)"
            expect(try await browser.open(cause + "/total" + query).html.hasPrefix(label + "\n"))
            // The form has neither of these fields.
            let page = try await browser.open(cause + query + "&source=wallet&to-7=5")
            expectContains(page.html, "data-label=\"\(label)\"")
            _ = try await browser.send(page.form(), Self.vera)
            let thanks = try await scene.payByCard(browser)
            expectContains(thanks.text, "$41.51")
        }
    }

    @Test func onlyTheWrongFieldIsMarkedAndSigningInRemainsPossible() async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/causes/\(scene.event)").form()
            let wrong = try await browser.send(form, Self.typed(["email": "vera@", "amount": "40"]))
            expectEqual(wrong.status, 422)
            expectEqual(wrong.html.matches(of: #/aria-invalid="true"/#).count, 1)
            try expectEqual(wrong.form().fields["name"], "Vera Verity")
            expect(try await browser.send(form, ["sign-in": "1"]).address.hasPrefix("/sign-in?next="))
        }
    }

    @Test func signingOutOfAnAccountDropsTheGuestPassesToo() async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/causes/\(scene.event)").form()
            _ = try await browser.send(form, Self.typed(["amount": "40"]))
            let thanks = try await scene.payByCard(browser)
            expectContains(thanks.text, "Your $40 has arrived")

            let login = ["username": scene.organizer.username, "password": scene.organizer.password]
            let home = try await browser.send(browser.open("/sign-in").form(), login)
            _ = try await browser.send(home.form("/sign-out"))
            let closed = try await browser.open(thanks.address)
            expectPrefix(closed.address, "/sign-in", "\(closed.text)")
        }
    }

    @Test func aMonthlyGiftIsEndedFromItsMailInAnotherBrowser() async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/causes/\(scene.event)").form()
            _ = try await browser.send(form, Self.typed(["amount": "40", "interval": "monthly"]))
            _ = try await scene.payByCard(browser)

            let other = Browser(scene.client.client)
            let link = try require(try await scene.links("/guest/open").first)
            expect(try await other.open("/guest/open?token=\(link)").address.hasPrefix("/me/gifts/"))
            let list = try await other.open("/me/recurring")
            let end = try require(list.html.firstMatch(of: #/href="([^"]*/end)"/#)?.1, "\(list.text)")
            let ended = try await other.send(other.open(String(end)).form())
            expectContains(ended.text, "Your recurring gift has ended")
            try await expectEqual(other.open("/guest/open?token=\(link.dropLast())").status, 410)
        }
    }

    @Test func aStrangerBuysThreeTickets() async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/events/\(scene.event)").form()
            let held = try await browser.send(form, Self.typed(["places1": "3"]))
            expectNotContains(held.html, #"value="wallet""#)
            _ = try await browser.send(held.form())
            try await expectEqual(scene.payByCard(browser).address, held.address + "?returned")
            expectEqual(scene.world.charges(at: scene.now).map(\.amount), [3_600])
            let token = try await scene.token(of: scene.signInLink())
            try await expectEqual(scene.send(.get, "/v1/users/me/tickets", token).json["items"].array?.count, 3)
        }
    }

    @Test func freePlacesWaitForTheMailedLink() async throws {
        try await GuestScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/events/\(scene.event)").form()
            let waiting = try await browser.send(form, Self.typed(["places2": "2"]))
            expectContains(waiting.text, "open the link that we have sent")
            try await expectEqual(browser.send(waiting.form()).status, 403)

            let link = try require(try await scene.links("/guest/open").first)
            let done = try await browser.send(browser.open("/guest/open?token=\(link)").form())
            expectEqual(done.address + "/confirm", waiting.address, "\(done.text)")
        }
    }

    @Test func aSignInLinkIsUsedByItsButtonAndOpensTheLists() async throws {
        try await GuestScene.run { scene in
            _ = try await scene.history(scene.visit())
            let browser = Browser(scene.client.client)
            let sent = try await browser.send(browser.open("/guest").form(), ["email": "Vera@Example.org"])
            expectContains(sent.text, "a link is on its way")
            let path = "/guest/sign-in?token=" + (try require(try await scene.links("/guest/sign-in").first))
            // A mail filter opens it first.
            let filtered = try await Browser(scene.client.client).open(path).form()
            let gifts = try await browser.send(browser.open(path).form())
            expectEqual(gifts.address, "/me/gifts", "\(gifts.text)")
            expectContains(gifts.text, "A well")
            try await expectEqual(Browser(scene.client.client).send(filtered).status, 410)
            expect(try await browser.open("/me/tickets").text.contains("Seat"))
            try await expectEqual(browser.open("/me/wallet").address, "/guest")
            _ = try await browser.send(gifts.form("/guest/sign-out"))
            expect(try await browser.open("/me/gifts").address.hasPrefix("/sign-in"))
        }
    }

    @Test(arguments: [false, true]) func anEventWithDatesShowsItsTotalAndLeadsToAGift(hasTickets: Bool) async throws {
        try await GuestScene.run { scene in
            let body = """
                {"name": "Annual Campaign", "currency": "USD", "goal": 50000, \
                "startsAt": "2025-06-01T00:00:00Z", "endsAt": "2025-12-31T00:00:00Z"}
                """
            let token = scene.organizer.accessToken
            let path = "/events/" + (try await scene.make("/v1/events", body, token))
            if hasTickets {
                _ = try await scene.make("/v1\(path)/ticket-types", #"{"name": "Seat", "price": 900}"#, token)
            }
            let browser = Browser(scene.client.client)
            let button = #/href="([^"#]*)#give">Give</#
            let link = try require(try await browser.open(path).html.firstMatch(of: button)?.1)
            _ = try await browser.send(browser.open(String(link)).form(), Self.typed(["amount": "40"]))
            expect(try await scene.payByCard(browser).text.contains("Your $40 has arrived"))

            try await expectEqual(scene.send(.post, "/v1\(path)/close", token).status, 200)
            let closed = try await browser.open(path)
            expectContains(closed.text, "$40 raised of $500")
            expect(!closed.html.contains(button), "\(closed.text)")
        }
    }

    /// The limiter's clock is frozen, so all of them arrive at the same instant.
    @Test func aHallBehindOneAddressIsAdmitted() async throws {
        try await GuestScene.run { scene in
            for _ in 0..<1_200 { _ = try await scene.visit() }
            let browser = Browser(scene.client.client)
            _ = try await browser.send(browser.open("/causes/\(scene.event)").form(), Self.typed(["amount": "40"]))
            expect(try await scene.payByCard(browser).text.contains("Your $40 has arrived"))
        }
    }

    @Test func aGuestBeyondTheLimitKeepsTheFormAndGivesOnce() async throws {
        try await GuestScene.run { scene in
            try await scene.client.configure("http.guestsPerMinute", "1")
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/causes/\(scene.event)").form()
            // The first response is lost.
            _ = try await Browser(scene.client.client).send(form, Self.typed(["own": "17"]))
            let limited = try await browser.send(form, Self.typed(["own": "17"]))
            expectEqual(limited.status, 429)
            expectEqual(limited.headers[.retryAfter], "60")
            expectContains(limited.text, "from your network. Please wait 60 seconds")
            scene.server.advance(seconds: 60)
            expect(try await browser.send(limited.form()).text.contains("$17 for A well"))
            expectEqual(scene.world.sessions(at: scene.now).count, 1)
        }
    }

    @Test func theFormOfASignInLinkSharesTheLimitOfItsRoute() async throws {
        try await GuestScene.run { scene in
            try await scene.client.configure("http.guestsPerMinute", "1")
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/guest/sign-in?token=unknown").form("/guest/sign-in")
            try await expectEqual(browser.send(form).status, 410)
            let limited = try await browser.send(form)
            expectEqual(limited.status, 429)
            try expectEqual(limited.form("/guest/sign-in").fields["link"], "unknown")
            try await expectEqual(scene.send(.post, "/v1/guests/sessions", "", "{}").status, 429)
        }
    }
}
