import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct WebhookPageTests {
    private static let url = "https://example.org/hook"

    @Test func aNewWebhookShowsItsSecretOnce() async throws {
        try await CharityScene.run { scene in
            let browser = try await scene.browser(scene.owner)
            let home = "/organizations/\(scene.organization)"
            expect(try await browser.open(home + "/notifications").html.contains(home + "/webhooks"))
            var form = try await browser.open(home + "/webhooks").form()
            expectEqual(form.fields["event.updated"], "on")
            expectEqual(form.fields["donation.refunded"], "on")
            form.fields = form.fields.filter { $0.value != "on" }
            let wrong = try await browser.send(form, ["url": "example", "payout.paid": "on"])
            expectEqual(wrong.status, 422)
            expectContains(wrong.html, "url-error")
            let added = try await browser.send(wrong.form(), ["url": Self.url])
            expectContains(added.text, "whsec_")
            expectEqual(added.headers[.cacheControl], "no-store")
            let reloaded = try await browser.send(wrong.form(), ["url": Self.url])
            expectEqual(reloaded.status, 409)
            expectNotContains(reloaded.html, "whsec_")
            let stored = try await scene.get(scene.uri + "/webhooks").json["items"].array ?? []
            expectEqual(stored.map { $0["events"].array?.compactMap(\.string) }, [["payout.paid"]])
        }
    }

    @Test func anOwnerSeesThatARecoveryHasEndedAWebhookAndEnablesIt() async throws {
        try await CharityScene.run { scene in
            let id = try await scene.create(scene.uri + "/webhooks", #"{"url": "\#(Self.url)"}"#)
            _ = try await scene.client.send(.delete, "/v1/users/\(scene.owner.id)/sessions")
            try await scene.give(100, as: scene.client.user("berta"))
            try await scene.runJobs(after: .seconds(1))
            expectEqual(scene.webhookRequests, 0)

            let owner = try await scene.client.again(scene.owner.username, id: scene.owner.id)
            let listed = try await scene.get(scene.uri + "/webhooks", as: owner).json["items"][0]
            expectEqual(listed["status"].string, "disabled")
            expect(listed["endedAt"].string != nil)
            let browser = try await scene.browser(owner)
            let page = try await browser.open("/organizations/\(scene.organization)/webhooks/\(id)")
            expectContains(page.text, "was recovered")
            let enabled = try await browser.send(page.form(), ["step": "enable"])
            expectContains(enabled.text, "Webhook Enabled")
            try await scene.runJobs(after: .seconds(301))
            expectEqual(scene.webhookRequests, 1)
            try await expectNotContains(browser.open(page.address).text, "was recovered")
        }
    }

    @Test func removingTheAuthorOfAnEndedWebhookKeepsWhatItHasMissed() async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.client.user("carl")
            try await scene.put("/members/\(carl.id)", #"{"role": "manager"}"#)
            let id = try await scene.create(scene.uri + "/webhooks", #"{"url": "\#(Self.url)"}"#, as: carl)
            _ = try await scene.client.send(.delete, "/v1/users/\(carl.id)/sessions")
            try await scene.give(100, as: scene.client.user("berta"))
            try await scene.put("/members/\(carl.id)", #"{"role": "member"}"#)
            try await scene.runJobs(after: .seconds(1_200), steps: 2)
            expectEqual(scene.webhookRequests, 0)

            try await scene.edit("/v1/webhooks/\(id)", #"{"status": "active"}"#)
            try await scene.runJobs(after: .seconds(301))
            expectEqual(scene.webhookRequests, 1)
        }
    }

    @Test func aManagerTestsChangesAndDeletesAWebhook() async throws {
        try await CharityScene.run { scene in
            let id = try await scene.create(
                scene.uri + "/webhooks",
                #"{"url": "\#(Self.url)", "events": ["event.updated"]}"#
            )
            let browser = try await scene.browser(scene.owner)
            let path = "/organizations/\(scene.organization)/webhooks/\(id)"
            let uri = "/v1/webhooks/\(id)"
            func press(_ step: String, delivery: String = "") async throws -> String {
                try await browser.send(browser.open(path).form(), ["step": step, "delivery": delivery]).text
            }
            try await expectEqual(browser.open("/organizations/\(scene.owner.id)/webhooks/\(id)").status, 404)
            expect(try await press("test").contains("webhook.test"))
            try await scene.runJobs()
            let delivery = try require(try await scene.get(uri + "/deliveries").json["items"][0]["id"].string)
            expect(try await browser.open(path).text.contains("Send again"))
            expect(try await press("resend", delivery: delivery).contains("Next attempt"))

            var form = try await browser.open(path).form()
            let ticked = form.fields.removeValue(forKey: "event.updated")
            expectEqual(ticked, "on")
            form = try await browser.send(form, ["url": Self.url + "2"]).form()
            let changed = try await scene.get(uri).json
            expectEqual(changed["url"].string, Self.url + "2")
            expectNil(changed["events"].array)
            expect(try await browser.send(form, ["step": "secret"]).text.contains("whsec_"))
            try await expectEqual(browser.send(form, ["step": "secret"]).status, 412)
            expect(try await press("disable").contains("Webhook Disabled"))
            expect(try await press("enable").contains("Webhook Enabled"))
            expect(try await press("delete").contains("You have no webhooks."))
        }
    }
}
