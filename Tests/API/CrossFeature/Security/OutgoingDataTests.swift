import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Covers the ways other than downloads by which data or a role leaves a strict site.
@Suite struct OutgoingDataTests {
    @Test func anOldLoginCanStopButNotRedirectSchedulesAndWebhooks() async throws {
        try await StaffScene.run { scene in
            let olga = try await scene.client.user("olga")
            let ids = try await RouteAccessTests.resources(of: olga, scene.client, isEventPersonal: false).ids
            let webhook = "/webhooks/\(ids["webhooks"] ?? "")"
            let schedule = "/report-schedules/\(ids["report-schedules"] ?? "")"
            scene.wait(minutes: 15)
            try await scene.must(#"PATCH \#(webhook) {"status": "disabled"}"#, as: olga)
            try await scene.must(#"PATCH \#(schedule) {"status": "paused"}"#, as: olga)
            for request in [
                #"PATCH \#(webhook) {"status": "active"}"#, #"PATCH \#(webhook) {"url": "https://example.org/new"}"#,
                "POST \(webhook)/secret", #"PATCH \#(schedule) {"status": "active"}"#,
                #"PATCH \#(schedule) {"report": "sales", "format": "pdf"}"#,
            ] {
                try await expectEqual(scene.send(request, as: olga).code, "recent-login-needed", "\(request)")
            }
        }
    }

    @Test func aTokenNeedsTheSameLoginAsInviting() async throws {
        try await StaffScene.run { scene in
            let old = try await scene.signIn(scene.client.user("olga"))
            let home = try await "/organizations/" + scene.must(#"POST /organizations {"name": "A"}"#, as: old.user)
            let client = scene.client
            let path = "/v1\(home)/invitations"
            let headers: HTTPFields = [.authorization: old.user.authorization, .idempotencyKey: "once"]
            let body = #"{"email": "new@example.org", "role": "owner"}"#
            let token = try require(try await client.send(.post, path, headers, body: body).json["token"].string)
            scene.wait(minutes: 15)

            let owner = try require(UserID(old.user.id))
            let outcome = OutcomeURL.path(
                RequestKey(caller: owner, route: "POST " + path, key: "once", fingerprint: [])
            )
            try await expectEqual(client.send(.get, path, as: old.user).code, "recent-login-needed")
            let stored = try await client.send(.get, outcome, as: old.user).json["response"]["body"]
            expectEqual(stored["token"].string, "[withheld]")
            try await expectEqual(client.send(.post, path, headers, body: body).json["token"].string, "[withheld]")
            let team = try await old.browser.open(home + "/team")
            expectContains(team.text, "new@example.org")
            expectNotContains(team.html, token)

            let question = try await old.browser.open(home + "/team?links=1")
            _ = try await old.browser.send(question.form("/sign-in/confirm"), ["password": old.user.password])
            expect(try await old.browser.open(home + "/team?links=1").html.contains(token))
            try await expectEqual(scene.log().first?["action"].string, "invitations-read")
            let recent = try await client.again("olga", id: old.user.id)
            try await expectContains(client.send(.get, outcome, as: recent).text, token)
        }
    }

    @Test func aReplayedInvitationIsLoggedAsAReadOfItsLink() async throws {
        try await StaffScene.run { scene in
            let olga = try await scene.client.user("olga")
            let id = try await scene.must(#"POST /organizations {"name": "A"}"#, as: olga)
            let path = "/v1/organizations/\(id)/invitations"
            let headers: HTTPFields = [.authorization: olga.authorization, .idempotencyKey: "once"]
            let body = #"{"email": "new@example.org", "role": "owner"}"#
            // The first request is no read, and the second replay is within the same hour.
            for count in [0, 1, 1] {
                try await expectEqual(scene.client.send(.post, path, headers, body: body).status, 201)
                let reads = try await scene.log().filter { $0["action"].string == "invitations-read" }
                expectEqual(reads.count, count)
            }
        }
    }

    @Test func theLedgersExportNeedsARecentLogin() async throws {
        try await StaffScene.run { scene in
            let old = try await scene.oldAdmin().user
            for request in ["GET /ledger/journal", "GET /ledger/transfers"] {
                try await expectEqual(scene.send(request, as: old).code, "recent-login-needed")
                try await scene.must(request)
            }
            try await expectEqual(scene.log().count { $0["action"].string == "ledger-exported" }, 1)
        }
    }

    @Test func aNewAddressSurvivesTheLoginConfirmation() async throws {
        try await StaffScene.run { scene in
            let old = try await scene.signIn(scene.client.user("olga"))
            scene.wait(minutes: 15)
            let browser = old.browser
            var page = try await browser.send(browser.open("/me/settings").form(), ["email": "new@example.org"])
            page = try await browser.send(page.form("/sign-in/confirm"), ["password": old.user.password])
            _ = try await browser.send(page.form("/me/settings"), [:])
            try await expectEqual(scene.send("GET /users/me", as: old.user).json["email"].string, "new@example.org")
        }
    }
}
