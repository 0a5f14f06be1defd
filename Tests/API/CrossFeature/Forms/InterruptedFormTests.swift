import HTTPTypes
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

/// What happens between opening an edit form and its commit.
@Suite struct InterruptedFormTests {
    /// Signs up, and returns the address of a new organization.
    private static func organization(_ browser: Browser) async throws -> String {
        try await browser.signUp("ada")
        return try await browser.send(browser.open("/organizations/new").form(), ["name": "Wells"]).address
    }

    /// Sends a form without opening the next page, whose header would wait for a read that the test has interrupted.
    private static func post(
        _ form: Browser.WebForm,
        _ typed: [String: String],
        _ browser: Browser,
        _ client: TestServer.Client
    ) async throws {
        let fields = form.fields.merging(typed) { $1 }.map { "\(URLText.encoded($0))=\(URLText.encoded($1))" }
        let headers: HTTPFields = [
            .cookie: "gala=\(browser.session ?? "")", .contentType: "application/x-www-form-urlencoded",
        ]
        let response = try await TestServer.Client(client: client.client, token: "").send(
            .post,
            form.action,
            headers,
            body: fields.joined(separator: "&")
        )
        expectEqual(response.status, 303)
    }

    @Test(arguments: [("/books/codes", "gifts", "tickets"), ("/profile", "terms", "legalName")])
    func aChangeAtAnyPointOfTheRequestIsKept(page: String, theirs: String, mine: String) async throws {
        try await TestServer(.unthrottled).test { client async throws in
            let browser = Browser(client.client)
            let address = try await Self.organization(browser) + page
            var point = 0
            while true {
                point += 1
                let form = try await browser.open(address).editForm()
                let value = "\(point)"
                let remaining = NIOLockedValueBox(point)
                let interrupt: @Sendable () async -> Void = {
                    let isDue = remaining.withLockedValue { count in
                        count -= 1
                        return count == 0
                    }
                    // Detached, so that it shares no task-local state with the interrupted request.
                    if isDue {
                        _ = await Task.detached { try await Self.post(form, [theirs: value], browser, client) }.result
                    }
                }
                try await ModelBackend.$beforeTimestamp.withValue(interrupt) {
                    try await Self.post(form, [mine: value], browser, client)
                }
                if remaining.withLockedValue({ $0 > 0 }) { break }
                let stored = try await browser.open(address).editForm().fields
                expectEqual(stored[theirs], value)
                expectEqual(stored[mine], value)
            }
            expectComparison(point, >, 3, "the request was hardly interrupted")
        }
    }

    @Test func aGuestIsReplacedOnceAndNeverUnseen() async throws {
        try await TestServer().test { client async throws in
            let olga = try await client.user("olga")
            let browser = Browser(client.client)
            func make(_ uri: String, _ body: String) async throws -> String {
                try await client.postOnce(uri, body, as: olga).requiredID()
            }
            let event = try await make("/v1/events", #"{"name": "Supper", "currency": "USD"}"#)
            let type = try await make(
                "/v1/events/\(event)/ticket-types",
                #"{"name": "Table", "price": 0, "admits": 2}"#
            )
            let sale = try await make(
                "/v1/reservations",
                #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            )
            _ = try await browser.send(
                browser.open("/sign-in").form(),
                ["username": "olga", "password": olga.password]
            )
            let blank = try await browser.open("/reservations/\(sale)/guests").editForm()
            let form = try await browser.send(blank, ["guest2-last": "Lee"]).editForm()
            for (name, status) in [("Lee", 422), ("Kim", 200), ("Kim", 200), ("Fox", 409)] {
                let page = try await browser.send(form, ["guest2-last": name, "guest2-replace": "yes"])
                expectEqual(page.status, status)
                try expectEqual(page.editForm().fields["guest2-last"], name)
            }
        }
    }

    @Test func aSignInKeepsALongTextAndTheBaseline() async throws {
        try await TestServer().browse { browser async throws in
            let address = try await Self.organization(browser) + "/profile"
            let form = try await browser.open(address).editForm()
            let terms = String(repeating: "条", count: 8_000)
            _ = try await browser.send(form, ["legalName": "Wells Trust"])
            browser.session = nil
            let signIn = try await browser.send(form, ["terms": terms])
            let next = try await browser.send(
                signIn.form("/sign-in"),
                ["username": "ada", "password": "password of ada"]
            )
            let stored = try await browser.send(next.editForm()).editForm().fields
            expectEqual(stored["terms"], terms)
            expectEqual(stored["legalName"], "Wells Trust")
        }
    }

    @Test func anErrorPageShowsSingleWordsButNoSecretsOrChoices() async throws {
        // A server installs the features, and with them their templates.
        _ = try await TestServer()
        let typed = [
            "name": "Wells", "email": "jo@example.org", "amount": "12.50", "minutes": "Agreed", "guest2-last": "Lee",
        ]
        var others = ["step": "message", "to": "note", "priority": "high", "name-id": "7 Jo Lee", "select-7": "yes"]
        for name in ["password", "current", "new", "code", "link", "token", "guest", "card", "auth", "fields", "next"] {
            others[name] = "secret"
        }
        let texts = TypedEntries.builtIn.texts(of: Form(for: .nobody, typed.merging(others) { $1 }))
        expectEqual(texts.sorted(), typed.values.sorted())
    }

    @Test func anErrorPageShowsTheTypedTextButNoPassword() async throws {
        try await TestServer().browse { browser async throws in
            let form = try await browser.open(Self.organization(browser) + "/profile").editForm()
            var gone = Browser.WebForm(head: "", body: "", on: "/organizations/5/profile")
            gone.fields = form.fields
            let page = try await browser.send(gone, ["terms": "Our <new> terms", "password": "a secret"])
            expectEqual(page.status, 404)
            expectContains(page.text, "Our <new> terms")
            expectNotContains(page.html, "a secret")
        }
    }
}
