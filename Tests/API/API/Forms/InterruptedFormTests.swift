import ModelStore
import NIOConcurrencyHelpers
import Testing

@testable import API
@testable import APIFrame
@testable import APITestSupport

/// What happens between opening an edit form and its commit.
@Suite struct InterruptedFormTests {
    /// Signs up, and returns the address of a new organization.
    private static func organization(_ browser: Browser) async throws -> String {
        try await browser.signUp("ada")
        return try await browser.send(browser.open("/organizations/new").form(), ["name": "Wells"]).address
    }

    @Test(arguments: [("/books/codes", "gifts", "tickets"), ("/profile", "terms", "legalName")])
    func aChangeAtAnyPointOfTheRequestIsKept(page: String, theirs: String, mine: String) async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.userRequestsPerSecond = 1_000_000
        try await TestServer(options).browse { browser async throws in
            let address = try await Self.organization(browser) + page
            var point = 0
            while true {
                point += 1
                let (form, value) = (try await browser.open(address).editForm(), "\(point)")
                let remaining = NIOLockedValueBox(point)
                let interrupt: @Sendable () async -> Void = {
                    let isDue = remaining.withLockedValue { count in
                        count -= 1
                        return count == 0
                    }
                    if isDue { _ = try? await browser.send(form, [theirs: value]) }
                }
                _ = try await ModelBackend.$beforeTimestamp.withValue(interrupt) {
                    try await browser.send(form, [mine: value])
                }
                if remaining.withLockedValue({ $0 > 0 }) { break }
                let stored = try await browser.open(address).editForm().fields
                #expect(stored[theirs] == value && stored[mine] == value)
            }
            #expect(point > 3, "the request was hardly interrupted")
        }
    }

    @Test func aSignInKeepsALongTextAndTheBaseline() async throws {
        try await TestServer().browse { browser async throws in
            let address = try await Self.organization(browser) + "/profile"
            let (form, terms) = (try await browser.open(address).editForm(), String(repeating: "条", count: 8_000))
            _ = try await browser.send(form, ["legalName": "Wells Trust"])
            browser.session = nil
            let signIn = try await browser.send(form, ["terms": terms])
            let next = try await browser.send(
                signIn.form("/sign-in"),
                ["username": "ada", "password": "password of ada"]
            )
            let stored = try await browser.send(next.editForm()).editForm().fields
            #expect(stored["terms"] == terms && stored["legalName"] == "Wells Trust")
        }
    }

    @Test func anErrorPageShowsTheTypedTextButNoPassword() async throws {
        try await TestServer().browse { browser async throws in
            let form = try await browser.open(Self.organization(browser) + "/profile").editForm()
            var gone = Browser.WebForm(head: "", body: "", on: "/organizations/5/profile")
            gone.fields = form.fields
            let page = try await browser.send(gone, ["terms": "Our <new> terms", "password": "a secret"])
            #expect(page.status == 404 && page.text.contains("Our <new> terms") && !page.html.contains("a secret"))
        }
    }
}
