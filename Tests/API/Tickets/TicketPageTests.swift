import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct TicketPageTests {
    @Test func placesAreHeldPaidAndShownOnce() async throws {
        try await TicketScene.run { scene, browser in
            // The selection survives signing in.
            let gate = try await browser.send(browser.open("/events/\(scene.event)").form(), ["places1": "2"])
            expectPrefix(gate.address, "/sign-in")
            try await scene.guest(browser)
            let form = try await browser.open("/events/\(scene.event)?places1=2").form()
            expectEqual(form.fields["places1"], "2")
            let held = try await browser.send(form)
            expectContains(held.text, "Two tickets are held for you")
            expectContains(held.text, "$24.00")
            try await expectEqual(browser.send(form).address, held.address)
            try await expectEqual(scene.places().held, 2)

            let pay = try held.form()
            for _ in 0..<3 {
                let paid = try await browser.send(pay)
                expectEqual(paid.address, held.address, "\(paid.text)")
                expectContains(paid.text, "You have two tickets")
            }
            let tickets = try await browser.open("/me/tickets")
            expectEqual(tickets.html.matches(of: #/aria-label="Ticket code"/#).count, 2)
            try await expectEqual(scene.places().sold, 2)
        }
    }

    @Test func freePlacesNeedNoPayment() async throws {
        try await TicketScene.run(price: 0) { scene, browser in
            try await browser.signUp("ada")
            let page = try await browser.open("/events/\(scene.event)")
            expectContains(page.text, "Runner , free")
            expectContains(page.text, "Register")
            expect(try await browser.send(page.form()).text.contains("You have one ticket"))
        }
    }

    @Test func anEventWithTicketsShowsItsTotalFromTheFirstGiftOn() async throws {
        try await TicketScene.run { scene, browser in
            try await scene.guest(browser)
            let address = "/events/\(scene.event)"
            let page = try await browser.open(address)
            expectNotContains(page.text, "raised")
            expectContains(page.html, "/causes/\(scene.event)#give")

            let form = try await browser.open("/causes/\(scene.event)").form()
            let thanks = try await browser.send(form, ["amount": "15", "source": "wallet"])
            expectContains(thanks.text, "Your $15 has arrived")
            expect(try await browser.open(address).text.contains("$15 raised"))
        }
    }

    @Test func errorsAreShownAndTheSelectionIsKept() async throws {
        try await TicketScene.run { scene, browser in
            try await scene.guest(browser, cents: 100)
            let address = "/events/\(scene.event)"
            let none = try await browser.send(browser.open(address).form(), ["places1": "0"])
            expectEqual(none.status, 422)
            expectContains(none.text, "Please choose at least one ticket.")
            let code = try await browser.send(none.form(), ["places1": "2", "code": "WINTER"])
            expectEqual(code.status, 422)
            expectContains(code.text, "This code is not valid for these tickets.")
            let form = try code.form()
            expectEqual(form.fields["places1"], "2")
            expectEqual(form.fields["code"], "WINTER")
            let held = try await browser.send(form, ["code": ""])
            expectContains(held.text, "You have $1.00. Add at least $23")
            expect(try await browser.send(held.form()).text.contains("Your wallet balance is too low"))
            try await expectEqual(scene.places().held, 2)
            scene.server.advance(seconds: 700)
            let over = try await browser.open(held.address)
            expectContains(over.text, "Your tickets are no longer held")
            expectContains(over.html, "places1=2")
        }
    }

    @Test func soldOutPlacesOfferAWaitlist() async throws {
        try await TicketScene.run { scene, browser in
            try await scene.guest(browser, cents: 50_000)
            let held = try await browser.send(browser.open("/events/\(scene.event)").form(), ["places1": "10"])
            let eve = Browser(scene.client.client)
            try await eve.signUp("eva")
            let page = try await eve.open("/events/\(scene.event)")
            expectContains(page.text, "Sold out. More tickets may become available.")
            let link = try require(page.html.firstMatch(of: #/href="([^"]*waitlist[^"]*)"/#)?.1)
            let waiting = try await eve.send(eve.open(String(link)).form(), ["places": "3"])
            expectContains(waiting.text, "You are on the waitlist For three tickets: Runner")
            expect(
                try await eve.open("/events/\(scene.event)").text.contains("You are on the waitlist for three tickets.")
            )
            let form = try require(waiting.html.firstMatch(of: #/action="(/waitlist/[0-9]+/leave)"/#)?.1)
            try await expectEqual(eve.send(waiting.form(String(form))).address, "/events/\(scene.event)")
            expectContains(held.text, "Ten tickets are held for you")
        }
    }

    @Test func ticketsAreTransferredAndReturned() async throws {
        try await TicketScene.run { scene, browser in
            try await Browser(scene.client.client).signUp("friend")
            try await scene.guest(browser)
            let held = try await browser.send(browser.open("/events/\(scene.event)").form(), ["places1": "2"])
            _ = try await browser.send(held.form())
            func link(_ what: String) async throws -> String {
                let page = try await browser.open("/me/tickets")
                let found = page.html.matches(of: #/href="(/tickets/[0-9]+/[a-z-]+)"/#).map { String($0.1) }
                return try require(found.first { $0.hasSuffix(what) }, "\(page.text)")
            }
            let form = try await browser.open(link("pass-on")).form()
            // A bare word may be a first name, even if an account has it as its username.
            for (typed, error) in [("@nobody", "There is no user named “@nobody”."), ("Friend", "one email address")] {
                try await expectContains(browser.send(form, ["username": typed]).text, error)
            }
            let passed = try await browser.send(form, ["username": "@friend"])
            expectContains(passed.text, "The ticket has been transferred")
            let back = try await browser.open(link("give-back"))
            expectContains(back.text, "You will be refunded $12.00.")
            let returned = try await browser.send(back.form())
            expectContains(returned.text, "The ticket has been returned")
            expect(try await browser.open("/me/tickets").text.contains("You have no upcoming tickets."))
            try await expectEqual(scene.places().sold, 1)
        }
    }

    @Test func reservationsAreHiddenFromOtherUsers() async throws {
        try await TicketScene.run { scene, browser in
            try await scene.guest(browser)
            let held = try await browser.send(browser.open("/events/\(scene.event)").form())
            let eve = Browser(scene.client.client)
            try await eve.signUp("eva")
            try await expectEqual(eve.open(held.address).status, 404)
            try await expectEqual(eve.open("/organize/\(scene.event)").status, 403)
            try await expectEqual(eve.open("/events/\(scene.event)/door").status, 404)
            try await expectEqual(eve.open("/console").status, 403)
        }
    }

    @Test func eventsExportAsICalendar() async throws {
        let event =
            #"{"name": "Soup, bread; and \\ more", "currency": "USD", "startsAt": "2031-09-20T16:00:00Z", "#
            + #""description": "\#(String(repeating: "Grüße ", count: 30))!"}"#
        try await TicketScene.run(event) { scene, browser in
            let file = try await browser.open("/events/\(scene.event)/calendar.ics")
            expectEqual(file.headers[.contentType], "text/calendar; charset=utf-8")
            expectContains(file.html, "DTSTART:20310920T160000Z\r\n")
            expectContains(file.html, #"SUMMARY:Soup\, bread\; and \\ more"#)
            expectAll(file.html.split(separator: "\r\n")) { $0.utf8.count <= 75 }
            expectContains(file.html.replacing("\r\n ", with: ""), "Grüße Grüße")
        }
    }
}

extension Browser.WebForm {
    /// The same fields for another address.
    func sent(to address: String) -> Self {
        var form = Self(head: #"method="post" action="\#(address)""#, body: "", on: address)
        form.fields = fields
        return form
    }
}
