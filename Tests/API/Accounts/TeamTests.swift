import API
import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct TeamTests {
    private static func invite(_ role: String, _ world: CharityWorld, by user: TestUser? = nil) async throws -> String {
        let body = #"{"email": "berta@example.org", "role": "\#(role)"}"#
        return try require(try await world.post(world.uri + "/invitations", body, as: user).json["token"].string)
    }

    private static func accept(_ token: String, as user: TestUser, _ world: CharityWorld) async throws -> APIResponse {
        try await world.post("/v1/users/me/memberships", #"{"token": "\#(token)"}"#, as: user)
    }

    @Test func aMailedLinkAdmitsOneAccountAsDoorStaff() async throws {
        try await CharityWorld.run { world in
            let berta = try await world.client.user("berta")
            let carl = try await world.client.user("carl")
            let token = try await Self.invite("member", world)
            let mail = try require(try await world.mails("team-invitation", to: "berta").first)
            expectContains(mail.firstText, "/invitation?code=3D\(token)")
            expectContains(mail.firstText, "as door staff")

            let browser = try await world.browser(berta)
            let page = try await browser.open("/invitation?code=\(token)")
            try await expectEqual(world.get(world.uri + "/members", as: berta).status, 403)
            expect(try await browser.send(page.form()).html.contains("/events/\(world.event)/door"))
            try await expectEqual(browser.send(page.form()).status, 200)
            try await expectEqual(Self.accept(token, as: carl, world).code, "invitation-ended")
            for part in ["/activity", "/bank-account", "/invitations", "/statement-mailings"] {
                try await expectEqual(world.get(world.uri + part, as: berta).status, 403, "\(part)")
            }
        }
    }

    @Test func anInvitationEndsWhenReplacedExpiredOrItsInviterIsRemoved() async throws {
        try await CharityWorld.run { world in
            let berta = try await world.client.user("berta")
            let carl = try await world.client.user("carl")
            let replaced = try await Self.invite("owner", world)
            let expired = try await Self.invite("manager", world)
            for token in [replaced, String(expired.dropLast()), "\(expired.dropLast())g", "1-2-3", "x"] {
                try await expectEqual(Self.accept(token, as: berta, world).status, 410, "\(token)")
            }
            try await world.runJobs(after: .seconds(14 * 86_400 + 1))
            try await expectEqual(Self.accept(expired, as: berta, world).status, 410)
            try await expectEqual(world.get(world.uri + "/invitations").json["items"].array?.isEmpty, true)

            try await world.put("/members/\(carl.id)", #"{"role": "owner"}"#)
            let kept = try await Self.invite("owner", world, by: carl)
            try await expectEqual(
                world.client.send(.delete, world.uri + "/members/\(carl.id)", as: world.owner).status,
                204
            )
            try await expectEqual(Self.accept(kept, as: carl, world).status, 410)

            let lower = try await Self.invite("member", world)
            try await expectEqual(Self.accept(lower, as: world.owner, world).json["role"].string, "owner")
        }
    }

    @Test func aBlockedOwnersInvitationAdmitsNobody() async throws {
        try await CharityWorld.run { world in
            let token = try await Self.invite("owner", world)
            try await expectEqual(world.client.send(.post, "/v1/users/\(world.owner.id)/block").status, 204)
            try await expectEqual(Self.accept(token, as: world.client.user("berta"), world).code, "invitation-ended")
        }
    }

    @Test(arguments: [true, false])
    func anAdminsInvitationEndsWithTheirRole(isOperator: Bool) async throws {
        try await CharityWorld.run { world in
            let berta = try await world.client.user("berta")
            let carl = try await world.client.user("carl")
            try await world.client.setRoles("admin", of: carl.id)
            let login = #"{"username": "carl", "password": "\#(carl.password)"}"#
            let session = try await world.client.send(.post, "/v1/sessions", [.authorization: ""], body: login)
            let access = try require(session.json["accessToken"].string)
            let invited = try await world.client.send(
                .post,
                world.uri + "/invitations",
                isOperator ? [:] : [.authorization: "Bearer \(access)"],
                body: #"{"email": "berta@example.org", "role": "owner"}"#
            )
            let token = try require(invited.json["token"].string)
            let browser = try await world.browser(berta)
            try await expectEqual(browser.open("/invitation?code=\(token)").status, 200)
            if isOperator {
                world.server.operators.replace(try AccountFile([]))
            } else {
                try await world.client.setRoles("donor", of: carl.id)
            }
            try await expectEqual(browser.open("/invitation?code=\(token)").status, 410)
            try await expectEqual(Self.accept(token, as: berta, world).code, "invitation-ended")
        }
    }

    @Test func addingAnIDDoesNotRevealItsName() async throws {
        try await CharityWorld.run { world in
            let stranger = try await world.client.user("berta")
            try await world.put("/members/\(stranger.id)", #"{"role": "member"}"#)
            let browser = try await world.browser(world.owner)
            let invited = "Invited user (ID ending in \(stranger.id.suffix(4)))"
            for (tab, placeholder) in [("team", invited), ("activity", "an invited or former member")] {
                let text = try await browser.open("/organizations/\(world.organization)/\(tab)").text
                expectContains(text, placeholder)
                expectNotContains(text, "berta")
                expectNotContains(text.replacing(placeholder, with: ""), stranger.id, "\(text)")
            }
        }
    }

    @Test func theLogShowsWhoRefundedAndAskedForAPayout() async throws {
        try await CharityWorld.run { world in
            let donation = try await world.give(900, as: world.client.user("berta"))
            let part = #"{"allocations": [{"eventId": "\#(world.event)", "amount": 200}]}"#
            try await world.create("/v1/donations/\(donation)/refunds", part)
            try await world.create(
                "/v1/events/\(world.event)/payouts",
                #"{"from": "gifts", "amount": 300, "bankAccount": "A"}"#
            )
            let log = (try await world.get(world.uri + "/activity").json["items"].array ?? []).prefix(2)
            expectEqual(log.map { $0["action"].string }, ["payout-requested", "gift-refunded"])
            expectEqual(log.map { $0["amount"]["amount"].int }, [300, 200])
            expectAll(log) { $0["userId"].string == world.owner.id && $0["eventId"].string == world.event }
        }
    }

    @Test func aBusyNightIsSummedUpAtEachManagersPace() async throws {
        try await CharityWorld.run { world in
            let donor = try await world.client.user("berta")
            let manager = try await world.client.user("carl")
            try await world.put("/members/\(manager.id)", #"{"role": "manager"}"#)
            try await world.give(1, as: donor)
            try await expectEqual(world.notifications("new-gifts", of: world.owner), [])

            try await world.advance(to: "2025-07-01T20:00:00-04:00")
            try await world.put("/profile", CharityWorld.profile)
            try await world.put("/notification-settings", #"{"frequency": "daily"}"#, as: manager)
            for amount in [100, 200, 300] {
                try await world.give(amount, as: donor)
                try await expectEqual(world.notifications("new-gifts", of: world.owner).count, 1)
            }
            try await world.advance(to: "2025-07-02T06:59:00-04:00")
            let summaries = try await world.notifications("new-gifts", of: world.owner)
            try requireComparison(summaries.count, ==, 2)
            expectPrefix(summaries[0], "New gifts: 2")
            expectSuffix(summaries[0], "5.00 USD: Roofs")
            try await expectEqual(world.notifications("new-gifts", of: manager), [])

            try await world.advance(to: "2025-07-02T07:00:01-04:00")
            let daily = try await world.notifications("new-gifts", of: manager)
            try requireComparison(daily.count, ==, 1)
            expectPrefix(daily[0], "New gifts: 3")
            expectSuffix(daily[0], "6.00 USD: Roofs")

            try await world.put("/notification-settings", #"{"frequency": "never"}"#)
            try await world.give(400, as: donor)
            for _ in 0..<2 { try await world.runJobs(after: .seconds(3_600)) }
            try await expectEqual(world.notifications("new-gifts", of: world.owner).count, 2)
        }
    }
}
