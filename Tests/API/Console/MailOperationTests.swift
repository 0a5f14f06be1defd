import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIAccounts
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

@Suite(.timeLimit(.minutes(5))) struct MailOperationTests {
    private static func mailCheck(_ client: TestServer.Client) async throws -> ReadJSON {
        let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array ?? []
        return try require(checks.first { $0["name"].string == "mail" })
    }

    @Test func doctorAndMetricsSayWhyMailWaitsOnEveryNode() async throws {
        let outside = RecordingTransport()
        try await SiteScene.run(outside: outside) { site async throws in
            try await site.runJobs()
            try await expectEqual(Self.mailCheck(site.client)["status"].string, "ok")
            let reply = "554 5.7.1 <dora@example.org>: Relay access denied"
            outside.mailResult.withLockedValue { $0 = .refusedForNow(reason: reply) }
            try await expectEqual(site.give().status, 201)
            try await site.runJobs()
            let check = try await Self.mailCheck(site.client)
            let shown = "554 5.7.1 [hidden] Relay access denied"
            expectEqual(check["status"].string, "failed")
            expectEqual(check["detail"].string?.contains(shown), true)
            let metrics = try await site.client.send(.get, "/metrics").text
            expectContains(metrics, #"gala_mail_waiting{reply="554 5.7.1"} 1"#)
            expectNotContains(metrics, "dora@")
            let otherNode = MailMonitor(site.server.platform.notifications.mailDiagnostics)
            expect(await otherNode.check().detail.contains(shown))

            outside.mailResult.withLockedValue { $0 = .done }
            outside.accepted.withLockedValue { $0 = [] }
            site.server.backend.advance(by: .seconds(60))
            try await site.runJobs()
            expectEqual(outside.accepted.withLockedValue { $0.map(\.recipient) }, ["dora@example.org"])
            try await expectEqual(Self.mailCheck(site.client)["status"].string, "ok")
            expect(try await !site.client.send(.get, "/metrics").text.contains("gala_mail_waiting{"))
        }
    }

    @Test func aMistypedAddressDoesNotFailDoctor() async throws {
        let outside = RecordingTransport()
        try await SiteScene.run(outside: outside) { site async throws in
            try await site.runJobs()
            let reason = MailDeferral.recipientPrefix + "450 4.1.2 Domain not found"
            outside.mailResult.withLockedValue { $0 = .refusedForNow(reason: reason) }
            try await expectEqual(site.give().status, 201)
            try await site.runJobs()
            let check = try await Self.mailCheck(site.client)
            expectEqual(check["status"].string, "ok")
            expectEqual(check["detail"].string?.contains(reason), true)
        }
    }

    @Test func withoutAMailServerDoctorWarnsAndNoTestIsSent() async throws {
        try await TestServer().test { client async throws in
            try await expectEqual(Self.mailCheck(client)["status"].string, "warning")
            try await expectEqual(
                client.send(.post, "/v1/mail/test", body: #"{"address": "a@example.org"}"#).code,
                "no-mail-server"
            )
        }
    }

    @Test func aTestMailReportsItsResultAndMarksNobody() async throws {
        let outside = RecordingTransport()
        try await SiteScene.run(outside: outside) { site async throws in
            let body = #"{"address": "dora@example.org"}"#
            try await expectEqual(site.post("/v1/mail/test", body, as: nil).json["result"].string, "accepted")
            outside.mailResult.withLockedValue { $0 = .refusedForGood(reason: "550 5.1.1 unknown", isRecipient: true) }
            let before = site.server.backend.contents
            try await expectEqual(site.post("/v1/mail/test", body, as: nil).json["reason"].string, "550 5.1.1 unknown")
            expectEqual(site.server.backend.contents, before)
            try await expectEqual(site.post("/v1/mail/test", #"{"address": "a@b.org\r\nRSET"}"#, as: nil).status, 422)
        }
    }

    @Test(arguments: ["user", "admin", "settings", "console"]) func aBounceMarkCanBeCleared(by way: String) async throws
    {
        let outside = RecordingTransport()
        outside.mailResult.withLockedValue { $0 = .refusedForGood(reason: "550 5.1.1 unknown", isRecipient: true) }
        try await SiteScene.run(outside: outside) { site async throws in
            let client = site.client
            let dora = site.dora
            let settings = "/v1/users/me/notification-settings"
            try await site.runJobs()
            try await expectEqual(client.send(.get, settings, as: dora).json["emailStatus"].string, "bounced")
            outside.mailResult.withLockedValue { $0 = .done }
            switch way {
            case "user": try await expectEqual(client.send(.delete, "/v1/users/me/bounce", as: dora).status, 204)
            case "admin": try await expectEqual(client.send(.delete, "/v1/users/\(dora.id)/bounce").status, 204)
            case "settings":
                let browser = try await site.browser(dora)
                try await expectEqual(browser.send(browser.open("/me/settings").form("/me/bounce")).status, 200)
            default:
                let browser = try await site.browser("admin", "secret")
                let form = try await browser.open("/console/moderation/users/\(dora.id)").form()
                try await expectEqual(browser.send(form, ["step": "clear-bounce"]).status, 200)
            }
            try await expectEqual(client.send(.get, settings, as: dora).json["emailStatus"].string, "active")
            try await expectEqual(client.send(.get, settings, as: site.olga).json["emailStatus"].string, "bounced")
            _ = try await site.give()
            try await site.runJobs()
            expectEqual(outside.accepted.withLockedValue { $0.map(\.recipient) }, ["dora@example.org"])
        }
    }
}
