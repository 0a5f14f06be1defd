import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite(.timeLimit(.minutes(5))) struct ModerationTests {
    @Test func aHiddenEventIsOnNoRouteListOrPage() async throws {
        try await SiteScene.run { site async throws in
            let client = site.client
            let path = "/v1/events/\(site.event)"
            let before = try require(try await client.send(.get, path + "/totals").json["at"].string)
            for _ in 0..<2 { try await expectEqual(client.send(.post, path + "/hide").json["hidden"], .bool(true)) }
            let parts = [
                "", "/totals", "/totals?at=\(before)", "/donations", "/ticket-types",
                "/ticket-types/\(site.ticketType)", "/availability",
            ]
            for part in parts {
                try await expectEqual(client.send(.get, path + part, as: site.dora).status, 404, "\(part)")
                try await expectEqual(client.send(.get, path + part, as: site.olga).status, 200, "\(part)")
                try await expectEqual(client.send(.get, path + part).status, 200, "\(part)")
            }
            try await expectEqual(client.send(.get, path, [.authorization: ""]).status, 404)
            try await expectEqual(client.send(.get, path + "/feed", as: site.dora).status, 404)
            for query in ["", "?search=well", "?status=open", "?ownerId=\(site.olga.id)"] {
                try await expectEqual(client.send(.get, "/v1/events" + query, as: site.dora).json["items"].array, [])
            }
            let browser = try await site.browser(site.dora)
            for page in [
                "/causes/%", "/causes/%/live", "/causes/%/card", "/events/%", "/events/%/calendar.ics",
                "/events/%/waitlist?type=\(site.ticketType)",
            ] {
                try await expectEqual(browser.open(page.replacing("%", with: site.event)).status, 404, "\(page)")
            }
            for page in ["/", "/?q=well", "/?all"] { expect(try await !browser.open(page).text.contains("Tamale")) }
            let organizer = try await site.browser(site.olga)
            expect(try await organizer.open("/organize/\(site.event)").text.contains("An administrator has hidden it"))
            expect(try await organizer.open("/organize").text.contains("Hidden"))
            try await expectEqual(site.notifications(of: site.olga).count { $0 == "event-hidden" }, 1)
        }
    }

    /// Grant `open-causes` ends with: hiding.
    /// Grant `ticket-sales` ends with: hiding.
    @Test func aHiddenEventTakesNoMoneyUntilItIsShown() async throws {
        try await SiteScene.run { site async throws in
            try await expectEqual(site.reserve(as: site.dora).status, 201)
            try await expectEqual(site.admin("/v1/events/\(site.event)/hide"), 200)
            let card = #"{"type": "card", "token": "tok_ok"}"#
            for answer in [
                try await site.give(), try await site.give(source: card), try await site.reserve(as: site.dora),
            ] {
                expectEqual(answer.status, 422)
                expectEqual(answer.json["errors"][0]["code"].string, "unknown-event")
            }
            try await expectEqual(site.client.send(.post, "/v1/verify").json["holds"], .bool(true))
            try await expectEqual(site.admin("/v1/events/\(site.event)/show"), 200)
            try await expectEqual(site.give().status, 201)
            try await expectEqual(site.reserve(as: site.dora).status, 201)
        }
    }

    @Test func adminsCloseAndCancelAnyEventAndShowingDoesNotReopenIt() async throws {
        try await SiteScene.run { site async throws in
            for step in ["hide", "close", "show"] {
                try await expectEqual(site.admin("/v1/events/\(site.event)/\(step)"), 200)
            }
            try await expectEqual(site.give().code, "event-closed")
            try await expectEqual(
                site.client.send(.post, "/v1/events/\(site.event)/cancel").json["status"].string,
                "cancelled"
            )
        }
    }

    /// Grant `recurring-gifts` ends with: block, hiding.
    @Test(arguments: [#"{"type": "wallet"}"#, #"{"type": "card", "token": "tok_ok"}"#], [true, false])
    func recurringGiftsSkipTheDatesOfAHiddenEventOrBlockedDonor(source: String, hides: Bool) async throws {
        try await SiteScene.run { site async throws in
            try await expectEqual(
                site.give(to: "/v1/recurring-gifts", source: source, more: #", "interval": "monthly""#).status,
                201
            )
            try await site.runJobs()
            let steps =
                hides
                ? ["hide", "show"].map { "/v1/events/\(site.event)/\($0)" }
                : ["block", "unblock"].map { "/v1/users/\(site.dora.id)/\($0)" }
            for (step, count) in zip(steps, [1, 2]) {
                try await expectComparison(site.admin(step), <, 300)
                site.server.backend.advance(by: .seconds(32 * 86_400))
                try await site.runJobs()
                try await expectEqual(
                    site.client.send(.get, "/v1/events/\(site.event)/totals").json["count"].int,
                    count
                )
            }
        }
    }

    /// The list must not show an admin which anonymous gift is that of the user whom they have just blocked.
    @Test(arguments: [
        (false, ["donor-blocked", "donor-blocked", "active", "active"]),
        (true, ["active", "donor", "donor", "active"]),
    ])
    func staffSeeThatABlockedDonorsGiftIsNotCharged(isAnonymous: Bool, states: [String]) async throws {
        try await SiteScene.run { site async throws in
            let more = #", "interval": "monthly", "anonymous": \#(isAnonymous)"#
            let made = try await site.give(to: "/v1/recurring-gifts", source: #"{"type": "wallet"}"#, more: more)
            expectEqual(made.status, 201)
            func state() async throws -> String? {
                let list = try await site.client.send(
                    .get,
                    "/v1/organizations/\(site.olga.id)/recurring-gifts",
                    as: site.olga
                )
                let gift = try require(list.json["items"].array?.first, "\(list.text)")
                return gift["reason"].string ?? gift["status"].string
            }
            var seen: [String?] = []
            for step in ["block", "unblock"] {
                try await expectComparison(site.admin("/v1/users/\(site.dora.id)/\(step)"), <, 300)
                seen.append(try await state())
                site.server.backend.advance(by: .seconds(32 * 86_400))
                try await site.runJobs()
                seen.append(try await state())
            }
            expectEqual(seen, states)
        }
    }

    @Test func thePagesThatCloseOrHideAnEventNameItsRecurringGifts() async throws {
        try await SiteScene.run { site async throws in
            for more in [#", "interval": "monthly""#, #", "interval": "yearly", "anonymous": true"#] {
                let made = try await site.give(to: "/v1/recurring-gifts", source: #"{"type": "wallet"}"#, more: more)
                expectEqual(made.status, 201)
            }
            let organizer = try await site.browser(site.olga)
            let closing = "/organize/\(site.event)/end"
            let list = "/organizations/\(site.olga.id)/recurring-gifts?event=\(site.event)"
            let page = try await organizer.open(closing)
            page.text.expect(has: "If you close it", ": 2, $65.00 in all.", "stop for good")
            expectContains(page.html, list)
            try await organizer.open(list).text.expect(has: "Anonymous Active")

            let admin = try await site.browser("admin", "secret")
            let moderation = try await admin.open("/console/moderation/events/\(site.event)")
            moderation.text.expect(has: ": 2, $65.00 in all.", "are skipped while it is hidden.")
            expectNotContains(moderation.html, list)
            _ = try await admin.send(moderation.form(), ["step": "hide"])
            try await organizer.open(list).text.expect(has: "The cause is hidden.", lacks: "Anonymous Active")
            try await organizer.open(closing).text.expect(has: "Recurring gifts", ": 2, ")

            _ = try await organizer.send(page.form(), ["step": "close"])
            try await organizer.open(list).text.expect(has: "The cause is closed.", lacks: "The cause is hidden.")
        }
    }

    @Test func onlyApprovedOrganizersAreListedAndOthersSeeTheReason() async throws {
        try await SiteScene.run(listing: "approved") { site async throws in
            let visitor = Browser(site.client.client)
            let organizer = try await site.browser(site.olga)
            for page in ["/", "/?q=well"] { expect(try await !visitor.open(page).text.contains("Tamale")) }
            expect(try await visitor.open("/causes/\(site.event)").text.contains("Tamale"))
            expect(try await organizer.open("/organize/\(site.event)").text.contains("approved organizers only"))
            let listing = "/v1/events/\(site.event)/listing"
            try await expectEqual(
                site.client.send(.get, listing, as: site.olga).json["listing"].string,
                "awaiting-approval"
            )
            let waiting = try await site.client.send(.get, "/v1/moderation/events?listing=awaiting-approval").json[
                "items"
            ]
            expectEqual(waiting[0]["organizer"].string, "olga")
            expectEqual(waiting[0]["organizationId"].string, site.olga.id)
            try await expectEqual(site.admin("/v1/organizations/77/approve"), 404)
            for _ in 0..<2 { try await expectEqual(site.admin("/v1/organizations/\(site.olga.id)/approve"), 204) }
            expect(try await visitor.open("/?q=well").text.contains("Tamale"))
            try await expectEqual(site.client.send(.get, listing, as: site.olga).json["listing"].string, "listed")
            try await expectEqual(site.notifications(of: site.olga).count { $0 == "organizer-approved" }, 1)
            try await expectEqual(site.admin("/v1/organizations/\(site.olga.id)/unapprove"), 204)
            expect(try await !visitor.open("/?q=well").text.contains("Tamale"))
        }
    }

    /// Grant `sessions` ends with: block.
    @Test func aBlockedUsersSessionsEndAndTheyCannotSignIn() async throws {
        try await SiteScene.run { site async throws in
            let client = site.client
            let dora = site.dora
            let browser = try await site.browser(dora)
            for _ in 0..<2 { try await expectEqual(site.admin("/v1/users/\(dora.id)/block"), 204) }
            try await expectEqual(client.send(.get, "/v1/users/me", as: dora).status, 401)
            try await expectEqual(client.refresh(dora.refreshToken).status, 401)
            try await expectEqual(client.login("dora", dora.password).code, "user-blocked")
            try await expectEqual(client.login("dora", "a wrong guess").code, "unauthenticated")
            let signIn = try await browser.open("/me")
            expectPrefix(signIn.address, "/sign-in")
            let refused = try await browser.send(signIn.form(), ["username": "dora", "password": dora.password])
            expectEqual(refused.status, 403)
            expectContains(refused.text, "This account is blocked")
            try await expectEqual(
                client.send(.get, "/v1/moderation/blocked-users").json["items"][0]["userId"].string,
                dora.id
            )
            try await expectEqual(client.send(.post, "/v1/verify").json["holds"], .bool(true))
            try await expectEqual(client.send(.post, "/v1/users/1/block").code, "own-role")
            try await expectEqual(site.admin("/v1/users/\(dora.id)/unblock"), 204)
            try await expectEqual(client.login("dora", dora.password).status, 201)
            try await expectEqual(client.send(.get, "/v1/users/me", as: dora).status, 401)
        }
    }

    @Test func theConsoleApprovesHidesClosesAndBlocks() async throws {
        try await SiteScene.run(listing: "approved") { site async throws in
            try await expectEqual(site.browser(site.olga).open("/console/moderation").status, 403)
            let admin = try await site.browser("admin", "secret")
            expect(try await admin.open("/console/moderation?only=awaiting-approval").text.contains("Tamale by olga"))
            var page = try await admin.open("/console/moderation/events/\(site.event)")
            for (step, result) in [("approve", "is approved"), ("hide", "Show it again"), ("close", "Closed")] {
                page = try await admin.send(page.form(), ["step": step])
                expectEqual(page.status, 200, "\(page.text)")
                expectContains(page.text, result)
            }
            expect(try await admin.open("/console/moderation?only=hidden&q=well").text.contains("Tamale"))
            expect(try await admin.open("/console/moderation/users?q=nobody").text.contains("There is no user nobody"))
            page = try await admin.send(admin.open("/console/moderation/users?q=Dora").form(), ["step": "block"])
            expectContains(page.text, "Unblock")
            try await expectEqual(site.client.send(.get, "/v1/users/me", as: site.dora).status, 401)
            expect(try await admin.open("/console/moderation/users").text.contains("dora"))
        }
    }

    @Test func metricsRequireAnOperatorsToken() async throws {
        try await SiteScene.run { site async throws in
            try await expectEqual(site.client.send(.get, "/metrics", [.authorization: ""]).status, 401)
            try await expectEqual(site.client.send(.get, "/metrics", as: site.dora).status, 403)
            expect(try await site.client.send(.get, "/metrics").text.contains("gala_http_connections"))
            try await expectEqual(site.client.send(.get, "/readyz", [.authorization: ""]).status, 200)
        }
    }
}
