import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// The donation pages, in a browser without scripts.
@Suite struct GivingPageTests {
    /// A server with an organizer and a cause.
    static func browse(
        _ event: String = #"{"name": "A well", "currency": "USD", "goal": 10000}"#,
        _ script: @Sendable (TestServer, Browser, _ cause: String) async throws -> Void
    ) async throws {
        let server = try await TestServer(sandbox: SandboxWorld())
        try await server.test { client async throws in
            let organizer = try await client.user("organizer")
            let made = try await client.send(.post, "/v1/events", as: organizer, body: event)
            expectEqual(made.status, 201, "\(made.text)")
            try await script(server, Browser(client.client), "/causes/\(try require(made.json["id"].string))")
        }
    }

    /// Puts dollars into the wallet.
    static func fill(_ browser: Browser, _ amount: String) async throws {
        let wallet = try await browser.open("/me/wallet")
        let choice = try await browser.send(wallet.form("/me/wallet"), ["amount": amount, "currency": "USD"])
        let ready = try await card("tok_ok", browser, choice)
        let done = try await browser.send(ready.form("/me/wallet"))
        expectContains(done.text, "$\(amount) is in your wallet")
    }

    static func raised(_ server: TestServer, _ cause: String) async throws -> Int64 {
        let id = try require(EventID(String(cause.dropFirst("/causes/".count))))
        return try await server.platform.causes.totals(of: id).raised.amount
    }

    @Test func aResubmittedWalletGiftCountsOnce() async throws {
        try await Self.browse { server, browser, cause in
            try await browser.signUp("ada")
            try await Self.fill(browser, "100")
            let page = try await browser.open(cause)
            expectContains(page.text, "You have $100.00")
            let form = try page.form()
            let thanks = try await browser.send(form, ["amount": "own", "own": "12,50", "source": "wallet"])
            expectContains(thanks.text, "Thank you. Your $12.50 has arrived.")
            expectContains(thanks.text, "A well now has $12.50 of $100.")
            // A double click, a reload, and the back button with the same choice.
            for _ in 0..<3 {
                let again = try await browser.send(form, ["amount": "own", "own": "12,50", "source": "wallet"])
                expectEqual(again.address, thanks.address)
            }
            try await expectEqual(Self.raised(server, cause), 1_250)
            // Reusing the form with another amount needs a confirmation.
            let other = try await browser.send(form, ["amount": "15", "own": "", "source": "wallet"])
            expectContains(other.text, "You have given with this form already")
            try await expectEqual(Self.raised(server, cause), 1_250)
            expect(try await browser.send(other.form()).text.contains("Your $15 has arrived"))
            try await expectEqual(Self.raised(server, cause), 2_750)
            let mine = try await browser.open("/me")
            expectContains(mine.text, "$12.50")
            expectContains(mine.text, "$72.50")
            let receipt = try await browser.open(String(thanks.address.prefix { $0 != "#" }) + "/receipt")
            expectContains(receipt.text, "From Ada")
            expectContains(receipt.text, "Total $12.50")
        }
    }

    @Test func theGiftFormSurvivesSigningUp() async throws {
        try await Self.browse { _, browser, cause in
            let page = try await browser.open(cause)
            let fields = ["amount": "own", "own": "33", "message": "For you & \"me\"", "anonymous": "on"]
            let gate = try await browser.send(page.form(), fields.merging(["sign-in": "1"]) { $1 })
            expectPrefix(gate.address, "/sign-in")
            let link = try require(gate.html.firstMatch(of: #/href="(/sign-up[^"]*)"/#)?.1)
            let form = try await browser.open(Browser.unescaped(String(link))).form()
            let new = ["name": "Ada", "email": "a@example.org", "username": "ada", "password": "correct horse"]
            let back = try await browser.send(form, new)
            expectPrefix(back.address, cause)
            let typed = try back.form().fields
            for (name, value) in fields { expectEqual(typed[name], value) }
        }
    }

    @Test func insufficientFundsAreShownInTheForm() async throws {
        try await Self.browse { server, browser, cause in
            try await browser.signUp("ada")
            let refused = try await browser.send(browser.open(cause).form(), ["amount": "15", "source": "wallet"])
            expectEqual(refused.status, 409)
            expectContains(refused.text, "Your wallet does not have $15")
            let wrong = try await browser.send(refused.form(), ["amount": "own", "own": "a lot"])
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "Please enter an amount")
            try expectEqual(wrong.form().fields["own"], "a lot")
            try await expectEqual(Self.raised(server, cause), 0)
        }
    }

    /// Chooses a card on the provider's page, and comes back with it.
    static func card(_ token: String, _ browser: Browser, _ page: Browser.Window) async throws -> Browser.Window {
        let provider = try require(
            page.html.firstMatch(of: #/href="(https://pay.example/card[^"]*)"/#)?.1,
            "\(page.text)"
        )
        let query = Browser.unescaped(String(provider)).drop { $0 != "?" }.dropFirst()
        let back = try require(URLText.fields(query)["return"])
        return try await browser.open(
            String(back.drop { $0 != "/" }.dropFirst(2).drop { $0 != "/" }) + "&card=\(token)"
        )
    }

    @Test func aCardIsChargedOnceAfterConfirmation() async throws {
        try await Self.browse { server, browser, cause in
            try await browser.signUp("ada")
            let choice = try await browser.send(browser.open(cause).form(), ["amount": "40", "source": "card"])
            expectPrefix(choice.address, cause + "/card")
            let ready = try await Self.card("tok_ok", browser, choice)
            expectContains(ready.text, "Pay $40")
            try await expectEqual(Self.raised(server, cause), 0)
            let thanks = try await browser.send(ready.form())
            expectContains(thanks.text, "Your $40 has arrived")
            try await expectEqual(browser.send(ready.form()).address, thanks.address)
            try await expectEqual(Self.raised(server, cause), 4_000)
        }
    }

    @Test func personalFieldsSurviveSignInAndTheCardPageOutsideURLs() async throws {
        try await Self.browse { _, browser, cause in
            try await browser.signUp("ada")
            browser.session = nil
            var personal = ["message": String(repeating: "𠮷", count: 500), "tribute": "Grandma"]
            for name in TaxDetails.fieldNames { personal[name] = name + String(repeating: "𠮷", count: 80) }
            let typed = personal.merging(["sign-in": "1"]) { $1 }
            let gate = try await browser.send(browser.open(cause).form(), typed)
            let back = try await browser.send(gate.form(), ["username": "ada", "password": "password of ada"])
            let choice = try await browser.send(back.form(), ["amount": "40", "source": "card"])
            let refused = try await browser.send(Self.card("tok_declined", browser, choice).form())
            let ready = try await Self.card("tok_ok", browser, refused)
            let fields = try ready.form().fields
            for (name, value) in personal {
                expectEqual(fields[name], value)
                for page in [gate, back, choice, ready] { expectNotContains(page.address, name) }
            }
            expect(try await browser.send(ready.form()).text.contains("Your $40 has arrived"))

            // The gift has deleted the draft, and the card page offers no payment without it.
            let late = try await browser.open(ready.address)
            expectPrefix(late.address, cause + "?")
            expectContains(late.text, "Please check the form and send it again")
            expectNotContains(late.html, "Grandma")
        }
    }

    @Test func anotherCardCanPayAfterADecline() async throws {
        try await Self.browse { server, browser, cause in
            try await browser.signUp("ada")
            let choice = try await browser.send(browser.open(cause).form(), ["amount": "40", "source": "card"])
            let refused = try await browser.send(Self.card("tok_declined", browser, choice).form())
            expectEqual(refused.status, 402)
            expectContains(refused.text, "Your card was declined. You have not been charged")
            let thanks = try await browser.send(Self.card("tok_ok", browser, refused).form())
            expectContains(thanks.text, "Your $40 has arrived")
            try await expectEqual(Self.raised(server, cause), 4_000)
        }
    }

    /// After a refusal, the back link leads to a form with a new attempt.
    @Test func theWalletCanPayAfterADecline() async throws {
        try await Self.browse { _, browser, cause in
            try await browser.signUp("ada")
            try await Self.fill(browser, "100")
            let choice = try await browser.send(browser.open(cause).form(), ["amount": "40", "source": "card"])
            let refused = try await browser.send(Self.card("tok_declined", browser, choice).form())
            let back = try require(refused.html.firstMatch(of: #/href="([^"]*)">Change the gift/#)?.1)
            let form = try await browser.open(Browser.unescaped(String(back))).form()
            let thanks = try await browser.send(form, ["source": "wallet"])
            expectContains(thanks.text, "Your $40 has arrived")
        }
    }

    @Test func aSlowPaymentIsShownAsPendingNotFailed() async throws {
        try await Self.browse { server, browser, cause in
            try await browser.signUp("ada")
            let choice = try await browser.send(browser.open(cause).form(), ["amount": "40", "source": "card"])
            let waiting = try await browser.send(Self.card("tok_late", browser, choice).form())
            expectContains(waiting.text, "We are still confirming your payment")
            expectNotContains(waiting.text.lowercased(), "fail")
            expectContains(waiting.html, "updates itself")
            expect(try await browser.open("/me").text.contains("Pending"))
            server.backend.advance(by: .seconds(10))
            expect(try await browser.open(waiting.address).text.contains("Your $40 has arrived"))
        }
    }

    @Test func bankAuthenticationLinksOutAndReturns() async throws {
        try await Self.browse { _, browser, cause in
            try await browser.signUp("ada")
            let choice = try await browser.send(browser.open(cause).form(), ["amount": "40", "source": "card"])
            let ready = try await Self.card("tok_action", browser, choice).form()
            let asked = try await browser.send(ready)
            expectContains(asked.text, "Your bank wants you to confirm")
            expect(asked.html.contains(#/href="https://bank.example/[^"]*" data-go/#))
            let back = try await browser.open("/me/gifts/by/\(ready.fields["attempt"] ?? "")?redirect_status=succeeded")
            expectEqual(back.address, String(asked.address.prefix { $0 != "#" }))
        }
    }

    /// After lost responses or a missing leader, the page resolves the outcome or reports it as unknown.
    @Test func lostResponsesPayOnce() async throws {
        try await Self.browse { server, browser, cause in
            try await browser.signUp("ada")
            try await Self.fill(browser, "100")
            let form = try await browser.open(cause).form()
            server.backend.failures = .init(noLeader: 200, unknownWithEffect: 300, unknownWithoutEffect: 200)
            let answer = try await browser.send(form, ["amount": "15", "source": "wallet"])
            expectNotContains(answer.text.lowercased(), "fail")
            server.backend.failures = .none
            let thanks = try await browser.send(form, ["amount": "15", "source": "wallet"])
            expectContains(thanks.text, "Your $15 has arrived")
            try await expectEqual(Self.raised(server, cause), 1_500)
        }
    }

    @Test func withoutALeaderTheLastFiguresAreShownWithTheirAge() async throws {
        try await Self.browse { server, browser, cause in
            expect(try await browser.open(cause).text.contains("$0 raised of $100"))
            expect(try await browser.open("/").text.contains("A well"))
            server.backend.failures = .init(noLeader: 1_000)
            let old = try await browser.open(cause)
            expectEqual(old.status, 200)
            expectContains(old.text, "These figures are from")
            expectContains(old.text, "$0 raised of $100")
            let unknown = try await browser.open("/causes/5")
            expectEqual(unknown.status, 503)
            expectContains(unknown.text, "This site is temporarily unavailable")
            server.backend.failures = .none
        }
    }

    @Test(arguments: Samples.oddTexts)
    func causeTextsAreEscaped(text: String) async throws {
        let name = String(buffer: JSON.string(text).text)
        let event = #"{"name": \#(name), "description": \#(name), "location": \#(name), "currency": "USD"}"#
        try await Self.browse(event) { _, browser, cause in
            for page in [try await browser.open("/"), try await browser.open(cause), try await browser.open("/?q=zzz")]
            {
                expectEqual(page.status, 200)
                expectNotContains(page.html, "<script>")
                expect(!page.html.contains(#/ on[a-z]+="/#))
            }
            expect(try await browser.open(cause).html.contains(EscapedText().escapeText(text)))
        }
    }

    @Test func searchIgnoresCaseAndAccents() async throws {
        let event = #"{"name": "Das Café am Markt", "currency": "EUR", "location": "Łódź"}"#
        try await Self.browse(event) { _, browser, _ in
            for words in ["cafe", "CAFÉ markt", "cafe\u{301}", "lodz", "ŁÓDŹ am"] {
                let found = try await browser.open("/?q=" + URLText.encoded(words))
                expectContains(found.text, "Das Café am Markt", "\(words)")
            }
            expect(try await browser.open("/?q=garden").text.contains("No results match all these words"))
        }
    }

    @Test func theFeedRendersThePagesGiftList() async throws {
        try await Self.browse { server, _, cause in
            let id = try require(EventID(String(cause.dropFirst("/causes/".count))))
            let feed = CauseFeed(server.platform, CauseStates(server.platform))
            var viewer = FeedViewer(try await feed.follow(id, for: nil))
            defer { viewer.leave() }
            await expectEqual(viewer.next()?.contains("No gifts yet"), true)
        }
    }
}
