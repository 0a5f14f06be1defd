import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

@Suite struct WebPushRouteTests {
    @Test func aSubscriptionIsRegisteredOnceListedExportedAndRemoved() async throws {
        try await TestServer().test { client async throws in
            let ada = try await client.user("ada")
            let key = try await client.send(.get, "/v1/push-key", as: ada).json["publicKey"].string
            expectEqual(key?.count, 87)
            let body = SamplePush.subscription("https://push.example.org/a")
            let headers: HTTPFields = [.authorization: ada.authorization, .idempotencyKey: "k"]
            let made = try await client.send(.post, SamplePush.path, headers, body: body)
            let location = try require(made.headers[.location])
            try await expectEqual(client.send(.post, SamplePush.path, as: ada, body: body).json["id"], made.json["id"])
            try await expectEqual(client.send(.get, SamplePush.path, as: ada).json["items"].array, [made.json])
            try await expectEqual(client.send(.get, "/v1/push-key", as: ada).json["publicKey"].string, key)
            let export = try await client.send(.get, "/v1/users/me/export", as: ada).text
            expectContains(export, "https://push.example.org/a")
            expectNotContains(export, SamplePush.secret)

            try await expectEqual(client.send(.delete, location, as: ada).status, 204)
            try await expectEqual(
                client.send(.post, SamplePush.path, headers, body: body).headers[.idempotentReplayed],
                "true"
            )
            try await expectEqual(client.send(.get, location, as: ada).status, 404)
        }
    }

    @Test func badSubscriptionsNameTheFieldAndChangeNothing() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let ada = try await client.user("ada")
            let before = server.backend.contents
            let cases = [
                (SamplePush.subscription("https://127.0.0.1/a"), "/endpoint"),
                (SamplePush.subscription("http://push.example.org/a"), "/endpoint"),
                (SamplePush.subscription("https://push.example.org/a", p256dh: "AAAA"), "/keys/p256dh"),
                (SamplePush.subscription("https://push.example.org/a", auth: "not base64"), "/keys/auth"),
            ]
            for (body, pointer) in cases {
                let answer = try await client.send(.post, SamplePush.path, as: ada, body: body)
                expectEqual(answer.status, 422)
                expectEqual(answer.json["errors"].array?.map { $0["pointer"].string }, [pointer])
            }
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func theSettingsPageTurnsPushOnAndOffAndLinksLeadToTheSubject() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("ada")
            let fields = [
                "endpoint": "https://push.example.org/a", "p256dh": SamplePush.point, "auth": SamplePush.secret,
            ]
            let on = try await browser.send(browser.open("/me/settings").form("/me/push"), fields)
            expectContains(on.text, "On in this browser")
            let ticks = try on.form().fields
            expectEqual(ticks["orders-push"], "on")
            expectEqual(ticks["account-push"], "on")
            expectNil(ticks["orders-sms"])
            let action = try require(on.html.firstMatch(of: #/action="(/me/push/[0-9]+)"/#)?.1)
            expect(try await !browser.send(on.form(String(action))).text.contains("On in this browser"))

            try await server.runJobs()
            let welcome = try require(try await browser.open("/me/inbox").form().fields["upTo"])
            try await expectEqual(browser.open("/me/inbox/\(welcome)").address, "/me/settings")
            expect(try await browser.open("/push-worker.js").html.contains("showNotification"))
            expect(try await browser.open("/manifest.webmanifest").html.contains("standalone"))
            browser.session = nil
            try await browser.signUp("bob")
            try await expectEqual(browser.open("/me/inbox/\(welcome)").status, 404)
        }
    }
}
