import API
import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct TeamTests {
    private static func invite(_ role: String, _ scene: CharityScene, by user: TestUser? = nil) async throws -> String {
        let body = #"{"email": "berta@example.org", "role": "\#(role)"}"#
        return try require(try await scene.post(scene.uri + "/invitations", body, as: user).json["token"].string)
    }

    private static func accept(_ token: String, as user: TestUser, _ scene: CharityScene) async throws -> APIResponse {
        try await scene.post("/v1/users/me/memberships", #"{"token": "\#(token)"}"#, as: user)
    }

    @Test func aMailedLinkAdmitsOneAccountAsDoorStaff() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            let token = try await Self.invite("member", scene)
            let mail = try require(try await scene.mails("team-invitation", to: "berta").first)
            expectContains(mail.firstText, "/invitation?code=\(token)")
            expectContains(mail.firstText, "as door staff")

            let browser = try await scene.browser(berta)
            let page = try await browser.open("/invitation?code=\(token)")
            try await expectEqual(scene.get(scene.uri + "/members", as: berta).status, 403)
            expect(try await browser.send(page.form()).html.contains("/events/\(scene.event)/door"))
            try await expectEqual(browser.send(page.form()).status, 200)
            try await expectEqual(Self.accept(token, as: carl, scene).code, "invitation-ended")
            for part in ["/activity", "/bank-account", "/invitations", "/statement-mailings"] {
                try await expectEqual(scene.get(scene.uri + part, as: berta).status, 403, "\(part)")
            }
        }
    }

    @Test func anInvitationEndsWhenReplacedExpiredOrItsInviterIsRemoved() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            let replaced = try await Self.invite("owner", scene)
            let expired = try await Self.invite("manager", scene)
            for token in [replaced, String(expired.dropLast()), "\(expired.dropLast())g", "1-2-3", "x"] {
                try await expectEqual(Self.accept(token, as: berta, scene).status, 410, "\(token)")
            }
            try await scene.runJobs(after: .seconds(14 * 86_400 + 1))
            try await expectEqual(Self.accept(expired, as: berta, scene).status, 410)
            try await expectEqual(scene.get(scene.uri + "/invitations").json["items"].array?.isEmpty, true)

            try await scene.put("/members/\(carl.id)", #"{"role": "owner"}"#)
            let kept = try await Self.invite("owner", scene, by: carl)
            try await expectEqual(
                scene.client.send(.delete, scene.uri + "/members/\(carl.id)", as: scene.owner).status,
                204
            )
            try await expectEqual(Self.accept(kept, as: carl, scene).status, 410)

            let lower = try await Self.invite("member", scene)
            try await expectEqual(Self.accept(lower, as: scene.owner, scene).json["role"].string, "owner")
        }
    }

    @Test func aBlockedOwnersInvitationAdmitsNobody() async throws {
        try await CharityScene.run { scene in
            let token = try await Self.invite("owner", scene)
            try await expectEqual(scene.client.send(.post, "/v1/users/\(scene.owner.id)/block").status, 204)
            try await expectEqual(Self.accept(token, as: scene.client.user("berta"), scene).code, "invitation-ended")
        }
    }

    @Test(arguments: [true, false])
    func anAdminsInvitationEndsWithTheirRole(isOperator: Bool) async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            try await scene.client.setRoles("admin", of: carl.id)
            let login = #"{"username": "carl", "password": "\#(carl.password)"}"#
            let session = try await scene.client.send(.post, "/v1/sessions", [.authorization: ""], body: login)
            let access = try require(session.json["accessToken"].string)
            let invited = try await scene.client.send(
                .post,
                scene.uri + "/invitations",
                isOperator ? [:] : [.authorization: "Bearer \(access)"],
                body: #"{"email": "berta@example.org", "role": "owner"}"#
            )
            let token = try require(invited.json["token"].string)
            let browser = try await scene.browser(berta)
            try await expectEqual(browser.open("/invitation?code=\(token)").status, 200)
            if isOperator {
                scene.server.operators.replace(try AccountFile([]))
            } else {
                try await scene.client.setRoles("donor", of: carl.id)
            }
            try await expectEqual(browser.open("/invitation?code=\(token)").status, 410)
            try await expectEqual(Self.accept(token, as: berta, scene).code, "invitation-ended")
        }
    }

    @Test func addingAnIDDoesNotRevealItsName() async throws {
        try await CharityScene.run { scene in
            let stranger = try await scene.client.user("berta")
            try await scene.put("/members/\(stranger.id)", #"{"role": "member"}"#)
            let browser = try await scene.browser(scene.owner)
            let invited = "Invited user (ID ending in \(stranger.id.suffix(4)))"
            for (tab, placeholder) in [("team", invited), ("activity", "an invited or former member")] {
                let text = try await browser.open("/organizations/\(scene.organization)/\(tab)").text
                expectContains(text, placeholder)
                expectNotContains(text, "berta")
                expectNotContains(text.replacing(placeholder, with: ""), stranger.id, "\(text)")
            }
        }
    }

    @Test func theLogShowsWhoRefundedAndAskedForAPayout() async throws {
        try await CharityScene.run { scene in
            let donation = try await scene.give(900, as: scene.client.user("berta"))
            let part = #"{"allocations": [{"eventId": "\#(scene.event)", "amount": 200}]}"#
            try await scene.create("/v1/donations/\(donation)/refunds", part)
            try await scene.create(
                "/v1/events/\(scene.event)/payouts",
                #"{"from": "gifts", "amount": 300, "bankAccount": "A"}"#
            )
            let log = (try await scene.get(scene.uri + "/activity").json["items"].array ?? []).prefix(2)
            expectEqual(log.map { $0["action"].string }, ["payout-requested", "gift-refunded"])
            expectEqual(log.map { $0["amount"]["amount"].int }, [300, 200])
            expectAll(log) { $0["userId"].string == scene.owner.id && $0["eventId"].string == scene.event }
        }
    }

    @Test func aBusyNightIsSummedUpAtEachManagersPace() async throws {
        try await CharityScene.run { scene in
            let donor = try await scene.client.user("berta")
            let manager = try await scene.client.user("carl")
            try await scene.put("/members/\(manager.id)", #"{"role": "manager"}"#)
            try await scene.give(1, as: donor)
            try await expectEqual(scene.notifications("new-gifts", of: scene.owner), [])

            try await scene.advance(to: "2025-07-01T20:00:00-04:00")
            try await scene.put("/profile", CharityScene.profile)
            try await scene.put("/notification-settings", #"{"frequency": "daily"}"#, as: manager)
            for amount in [100, 200, 300] {
                try await scene.give(amount, as: donor)
                try await expectEqual(scene.notifications("new-gifts", of: scene.owner).count, 1)
            }
            try await scene.advance(to: "2025-07-02T06:59:00-04:00")
            let summaries = try await scene.notifications("new-gifts", of: scene.owner)
            try requireComparison(summaries.count, ==, 2)
            expectPrefix(summaries[0], "New gifts: 2")
            expectSuffix(summaries[0], "5.00 USD: Roofs")
            try await expectEqual(scene.notifications("new-gifts", of: manager), [])

            try await scene.advance(to: "2025-07-02T07:00:01-04:00")
            let daily = try await scene.notifications("new-gifts", of: manager)
            try requireComparison(daily.count, ==, 1)
            expectPrefix(daily[0], "New gifts: 3")
            expectSuffix(daily[0], "6.00 USD: Roofs")

            try await scene.put("/notification-settings", #"{"frequency": "never"}"#)
            try await scene.give(400, as: donor)
            for _ in 0..<2 { try await scene.runJobs(after: .seconds(3_600)) }
            try await expectEqual(scene.notifications("new-gifts", of: scene.owner).count, 2)
        }
    }
}
