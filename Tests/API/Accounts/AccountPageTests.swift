import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

@Suite struct AccountPageTests {
    @Test func settingsAreSavedAndValidated() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("ada")
            let form = try await browser.open("/me/settings").form()
            expectEqual(form.fields["email"], "ada@example.org")
            expectEqual(form.fields["events-email"], "on")
            var change = ["name": "Ada L.", "phone": "+49 (30) 901820", "language": "de", "location": "Łódź"]
            let saved = try await browser.send(form, change)
            expectContains(saved.text, "Your settings are saved")
            let again = try saved.form("/me/settings")
            expectEqual(again.fields["phone"], "+4930901820")
            expectEqual(again.fields["language"], "de")
            expectEqual(again.fields["location"], "Łódź")
            // A stale form changes nothing.
            let stale = try await browser.send(form, ["name": "Eva"])
            expectEqual(stale.status, 412)
            try expectEqual(stale.form("/me/settings").fields["name"], "Eva")
            change["phone"] = "seven"
            let wrong = try await browser.send(again, change)
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "Must be a phone number with a country code")
        }
    }

    @Test func thePhoneFieldHasTheWordingThatCarriersRequire() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("ada")
            let text = try await browser.open("/me/settings").text
            for words in ["text messages from Gala", "frequency varies", "data rates may apply", "STOP", "HELP"] {
                expectContains(text, words)
            }
        }
    }

    @Test func aTopicCanBeSwitchedOff() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("ada")
            var form = try await browser.open("/me/settings").form()
            form.fields["events-email"] = nil
            form.fields["events-inbox"] = nil
            let saved = try await browser.send(form).form("/me/settings")
            expectNil(saved.fields["events-email"])
            expectEqual(saved.fields["offers-email"], "on")
        }
    }

    @Test func aPasswordChangeEndsOtherSessions() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("ada")
            let first = browser.session
            browser.session = nil
            let gate = try await browser.open("/sign-in").form()
            _ = try await browser.send(gate, ["username": "ada", "password": "password of ada"])
            let page = try await browser.open("/me/password").form()
            let wrong = try await browser.send(page, ["current": "another one", "new": "a new password"])
            expectEqual(wrong.status, 403)
            expectContains(wrong.text, "This is not your current password.")
            let done = try await browser.send(page, ["current": "password of ada", "new": "a new password"])
            expectContains(done.text, "Your password has been changed")
            expect(try await browser.open("/me").text.contains("Hello"))
            browser.session = first
            expect(try await browser.open("/me").address.hasPrefix("/sign-in"))
        }
    }

    @Test func sessionsAreListedAndEnded() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("ada")
            let first = browser.session
            browser.session = nil
            let gate = try await browser.open("/sign-in").form()
            _ = try await browser.send(gate, ["username": "ada", "password": "password of ada"])
            let page = try await browser.open("/me/settings")
            expectContains(page.text, "Another browser or app")
            let other = try require(
                page.html.firstMatch(of: #/Another browser.*?action="(/me/sessions/[0-9]+)"/#.dotMatchesNewlines())?.1
            )
            let after = try await browser.send(page.form(String(other)))
            expectNotContains(after.text, "Another browser or app")
            browser.session = first
            expect(try await browser.open("/me").address.hasPrefix("/sign-in"))
        }
    }

    @Test func personalPagesRequireTheirOwner() async throws {
        try await TestServer().browse { browser async throws in
            for page in [
                "/me", "/me/gifts", "/me/gifts/5/receipt", "/me/wallet", "/me/settings", "/me/password",
            ] {
                let gate = try await browser.open(page)
                expectEqual(gate.address, "/sign-in?next=" + URLText.encoded(page))
            }
            try await browser.signUp("ada")
            try await expectEqual(browser.open("/me/gifts/5").status, 404)
            expect(try await browser.open("/me/gifts/by/none").text.contains("We are still checking your gift"))
        }
    }
}
