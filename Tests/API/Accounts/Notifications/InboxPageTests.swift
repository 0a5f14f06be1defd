import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

@Suite struct InboxPageTests {
    @Test func notificationsAreCountedLinkedAndMarkedAsRead() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("ada")
            expect(try await browser.open("/me/inbox").text.contains("No messages yet"))
            try await server.runJobs()
            expect(try await browser.open("/me/wallet").html.contains("(1<span class=\"hidden\"> unread"))
            let inbox = try await browser.open("/me/inbox")
            expectContains(inbox.html, "<a href=\"/me/settings\">Welcome")
            expectContains(inbox.html, ">New<")

            // Notifications that arrive after the page was shown stay unread.
            let change = ["current": "password of ada", "new": "a new password"]
            _ = try await browser.send(browser.open("/me/password").form(), change)
            try await server.runJobs()
            let marked = try await browser.send(inbox.form())
            expectEqual(marked.html.ranges(of: ">New<").count, 1)
            expectContains(marked.html, "(1<span")
            let read = try await browser.send(marked.form())
            expectNotContains(read.html, ">New<")
            expectNotContains(read.html, " unread")
            try await expectEqual(browser.send(inbox.form(), ["upTo": "5"]).status, 422)
        }
    }
}
