import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct PasswordResetPageTests {
    @Test func withoutAMailServerNoLinkIsAnnounced() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            let page = try await browser.open("/forgot-password")
            expectEqual(page.status, 200)
            expectContains(page.text, "Password reset is not available")
            expectNotContains(page.text, "Send the link")

            // A form that was opened before the mail server was removed.
            var form = Browser.WebForm(head: "method=\"post\"", body: "", on: "/forgot-password")
            form.fields = try await browser.open("/sign-in").form().fields
            let sent = try await browser.send(form, ["username": "ada"])
            expectContains(sent.text, "Password reset is not available")
            expectNotContains(sent.text, "on its way")
        }
    }

    @Test func withAMailServerALinkIsSent() async throws {
        let server = try await TestServer(hasMail: true)
        try await server.browse { browser async throws in
            let form = try await browser.open("/forgot-password").form()
            let sent = try await browser.send(form, ["username": "ada"])
            expectContains(sent.text, "a link is on its way")
        }
    }
}
