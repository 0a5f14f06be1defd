import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// The pages of recurring gifts, in a browser without scripts.
@Suite struct RecurringPageTests {
    private static let monthly = ["amount": "40", "source": "wallet", "interval": "monthly"]

    /// A donor with 100 dollars in the wallet, and a cause.
    private static func browse(
        _ script: @Sendable (TestServer, Browser, _ cause: String) async throws -> Void
    ) async throws {
        try await GivingPageTests.browse { server, browser, cause in
            try await browser.signUp("ada")
            try await GivingPageTests.fill(browser, "100")
            try await script(server, browser, cause)
        }
    }

    // MARK: Creation

    @Test func aResubmittedMonthlyGiftIsCreatedOnce() async throws {
        try await Self.browse { server, browser, cause in
            let form = try await browser.open(cause).form()
            expectEqual(form.fields["interval"], "once")
            let thanks = try await browser.send(form, Self.monthly)
            expectContains(thanks.text, "Your $40 has arrived")
            expectContains(thanks.text, "You give every month, next on 15 July")
            for _ in 0..<3 {
                let again = try await browser.send(form, Self.monthly)
                expectEqual(again.address, thanks.address)
            }
            // Reusing the form with another choice needs a confirmation.
            let other = try await browser.send(form, ["amount": "40", "source": "wallet"])
            expectContains(other.text, "You have given with this form already. To give $40 as well, send it again")
            try await expectEqual(GivingPageTests.raised(server, cause), 4_000)
            let list = try await browser.open("/me/recurring")
            expectContains(list.text, "A well Active Next on 15 July")
            expectEqual(list.html.matches(of: #/\/end"/#).count, 1)
            expect(try await browser.open("/me").text.contains("wallet, recurring"))
        }
    }

    @Test func aCardGiftIsCreatedOnceAfterConfirmingItsSchedule() async throws {
        try await GivingPageTests.browse { server, browser, cause in
            try await browser.signUp("ada")
            let wish = ["amount": "40", "source": "card", "interval": "yearly"]
            let choice = try await browser.send(browser.open(cause).form(), wish)
            let refused = try await browser.send(GivingPageTests.card("tok_declined", browser, choice).form())
            expectEqual(refused.status, 402)
            expect(try await browser.open("/me/recurring").text.contains("You have no recurring gifts"))
            let ready = try await GivingPageTests.card("tok_ok", browser, refused)
            expectContains(ready.text, "$40 every year for A well")
            expectContains(ready.text, "You pay $40 when you press the button, and then every year until you end it.")
            let thanks = try await browser.send(ready.form())
            expectContains(thanks.text, "Your $40 has arrived")
            try await expectEqual(browser.send(ready.form()).address, thanks.address)
            try await expectEqual(GivingPageTests.raised(server, cause), 4_000)
            expect(try await browser.open("/me/recurring").text.contains("from your card"))
        }
    }

    @Test func aSlowPaymentIsShownAsPendingNotFailed() async throws {
        try await GivingPageTests.browse { server, browser, cause in
            try await browser.signUp("ada")
            let wish = ["amount": "40", "source": "card", "interval": "monthly"]
            let choice = try await browser.send(browser.open(cause).form(), wish)
            let waiting = try await browser.send(GivingPageTests.card("tok_late", browser, choice).form())
            expectContains(waiting.text, "We are still confirming your payment")
            expectContains(waiting.text, "It is part of a recurring gift")
            let list = try await browser.open("/me/recurring")
            expectContains(list.text, "Pending The first gift has not been paid yet.")
            expectNotContains(list.text.lowercased(), "fail")
            server.backend.advance(by: .seconds(10))
            expect(try await browser.open(waiting.address).text.contains("Your $40 has arrived"))
            expect(try await browser.open("/me/recurring").text.contains("Active Next on 15 July"))
        }
    }

    @Test func intervalErrorsAreShownInTheForm() async throws {
        try await Self.browse { server, browser, cause in
            let form = try await browser.open(cause + "?amount=15&interval=monthly").form()
            expectEqual(form.fields["interval"], "monthly")
            let wrong = try await browser.send(form, ["source": "wallet", "interval": "daily"])
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "Must be one of once, weekly, monthly, yearly.")
            try await expectEqual(GivingPageTests.raised(server, cause), 0)
        }
    }

    // MARK: Changing

    @Test func aGiftIsPausedResumedAndEnded() async throws {
        try await Self.browse { _, browser, cause in
            _ = try await browser.send(browser.open(cause).form(), Self.monthly)
            let pause = try await browser.open("/me/recurring").form()
            for _ in 0..<2 {
                let paused = try await browser.send(pause)
                expectEqual(paused.status, 200)
                expectContains(paused.text, "Paused You paused it.")
            }
            let resumed = try await browser.send(browser.open("/me/recurring").form())
            expectContains(resumed.text, "Active Next on 15 July")
            // A stale form undoes nothing.
            let late = try await browser.send(pause)
            expectEqual(late.status, 412)
            expectContains(late.text, "This gift has changed since you opened the page")
            expectContains(late.text, "Active Next on 15 July")

            let link = try require(late.html.firstMatch(of: #/href="(/me/recurring/[0-9]+/end)"/#)?.1)
            let end = try await browser.open(String(link))
            expectContains(end.text, "$40 every month for A well")
            for _ in 0..<2 {
                let ended = try await browser.send(end.form())
                expectContains(ended.text, "Your recurring gift has ended")
                expectContains(ended.text, "You have no recurring gifts")
            }
            let over = try await browser.send(pause)
            expectEqual(over.status, 404)
            expectContains(over.text, "This gift has already ended")
        }
    }

    @Test(arguments: [("wallet", "Your wallet balance was too low"), ("card", "The card payment failed")])
    func aFailedPaymentIsShownWithItsNextRetry(source: String, words: String) async throws {
        try await Self.browse { server, browser, cause in
            let wish = ["amount": "own", "own": "60", "source": source, "interval": "weekly"]
            var page = try await browser.send(browser.open(cause).form(), wish)
            if source == "card" {
                let ready = try await GivingPageTests.card("tok_chargeCustomerFail", browser, page)
                page = try await browser.send(ready.form())
            }
            expectContains(page.text, "Your $60 has arrived")
            server.backend.advance(by: .seconds(7 * 86_400))
            for _ in 0..<3 {
                try await server.runJobs(after: .seconds(20))
            }
            let list = try await browser.open("/me/recurring")
            expectContains(list.text, "Not paid yet \(words), and no money was taken.")
            expectContains(list.text, "We will try again on 23 June")
            try await expectEqual(GivingPageTests.raised(server, cause), 6_000)
        }
    }

    @Test func giftsToAClosedCauseCanOnlyBeEnded() async throws {
        try await Self.browse { server, browser, cause in
            _ = try await browser.send(browser.open(cause).form(), Self.monthly)
            _ = try await browser.send(browser.open(cause).form(), Self.monthly)
            // The newest is paused by its donor, the other one by the closing.
            let paused = try await browser.send(browser.open("/me/recurring").form())
            let username = try require(Username("organizer"))
            let organizer = try require(try await server.users.accounts.user(named: username)).record.id
            let event = try require(EventID(String(cause.dropFirst("/causes/".count))))
            _ = try await server.platform.events.bring(event, to: .closed, by: organizer, once: nil) { _ in
                RecordedResponse(status: 200, content: [])
            }
            try await server.runJobs()
            let refused = try await browser.send(paused.form())
            expectEqual(refused.status, 409)
            expectContains(refused.text, "Its causes do not accept this gift now")
            expectContains(refused.text, "Paused The cause does not accept gifts now")
            expectNotContains(refused.html, ">Resume<")
        }
    }

    @Test func pagesRequireTheirOwner() async throws {
        try await TestServer().browse { browser async throws in
            for page in ["/me/recurring", "/me/recurring/5/end"] {
                let gate = try await browser.open(page)
                expectEqual(gate.address, "/sign-in?next=" + URLText.encoded(page))
            }
            try await browser.signUp("ada")
            try await expectEqual(browser.open("/me/recurring/5/end").status, 404)
        }
    }

    @Test func accountNavigationLinksToRecurringGifts() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("ada")
            let links = [
                #"<a href="/me/gifts">Gifts</a>"#,
                #"<a href="/me/recurring" aria-current="page">Recurring gifts</a>"#,
                #"<a href="/me/statements">Annual statements</a>"#,
            ]
            expect(try await browser.open("/me/recurring").html.contains(links.joined(separator: " ")))
        }
    }
}
