import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// The routes of notifications, webhooks and password resets.
@Suite struct NotificationRouteTests {
    private static let settings = "/v1/users/me/notification-settings"

    @Test func notificationsAreLocalizedAndMarkedAsRead() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let before = try await client.send(.get, Self.settings, as: user)
            expectEqual(before.json["topics"]["events"].array?.count, 2)
            let version = try require(before.headers[.eTag])
            let german = #"{"language": "de", "phone": "+49 30 901820", "topics": {"events": []}}"#
            let changed = try await client.send(.patch, Self.settings, as: user, ifMatch: version, body: german)
            expectEqual(changed.json["phone"].string, "+4930901820")
            try await expectEqual(
                client.send(.patch, Self.settings, as: user, ifMatch: version, body: german).status,
                412
            )
            try await server.runJobs()
            let list = try await client.send(.get, "/v1/notifications?unread=true", as: user).json["items"]
            expectEqual(list[0]["kind"].string, "welcome")
            expectEqual(list[0]["title"].string, "Willkommen, Name of amelie")
            let read = #"{"upTo": "\#(list[0]["id"].string ?? "")"}"#
            try await expectEqual(client.send(.put, "/v1/notifications/read", as: user, body: read).status, 204)
            let unread = try await client.send(.get, "/v1/notifications?unread=true", as: user).json["items"]
            expectEqual(unread.array?.isEmpty, true)
        }
    }

    @Test func mailAboutTheAccountCannotBeSwitchedOff() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let version = try require(try await client.send(.get, Self.settings, as: user).headers[.eTag])
            let change = #"{"topics": {"account": ["inbox"]}}"#
            let answer = try await client.send(.patch, Self.settings, as: user, ifMatch: version, body: change)
            expectEqual(answer.status, 422)
            expectEqual(answer.json["errors"][0]["pointer"].string, "/topics/account")
        }
    }

    @Test func aWebhookShowsItsKeyOnceAndRefusesPrivateAddresses() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let path = "/v1/organizations/\(user.id)/webhooks"
            let made = try await client.send(.post, path, as: user, body: #"{"url": "https://example.org/a"}"#)
            expectEqual(made.status, 201)
            expectEqual(made.json["secret"].string?.hasPrefix("whsec_"), true)
            let id = made.json["id"].string ?? ""
            let seen = try await client.send(.get, "/v1/webhooks/\(id)", as: user)
            expectEqual(seen.status, 200)
            expectNotContains(seen.text, "secret")
            for (url, code) in [("https://10.0.0.1/", "private-address"), ("ftp://example.org", "invalid-url")] {
                let refused = try await client.send(.post, path, as: user, body: #"{"url": "\#(url)"}"#)
                expectEqual(refused.status, 422)
                expectEqual(refused.json["errors"][0]["code"].string, code)
            }
            let test = try await client.send(.post, "/v1/webhooks/\(id)/test", as: user)
            expectEqual(test.status, 202)
            let deliveries = try await client.send(.get, "/v1/webhooks/\(id)/deliveries?status=waiting", as: user)
            expectEqual(deliveries.json["items"].array?.count, 1)
        }
    }

    @Test func aResetDoesNotRevealWhetherAUserExists() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            _ = try await client.user("amelie")
            for name in ["amelie", "AMELIE", "nobody", "no such name, ever"] {
                let body = #"{"username": "\#(name)"}"#
                let answer = try await client.send(.post, "/v1/password-resets", [.authorization: ""], body: body)
                expectEqual(answer.status, 202, "\(name)")
                expectEqual(answer.text, "{}", "\(name)")
            }
            let token = String(repeating: "A", count: 43)
            let body = #"{"token": "\#(token)", "password": "a new password"}"#
            let over = try await client.send(.post, "/v1/password-resets/complete", [.authorization: ""], body: body)
            expectEqual(over.status, 410)
            expectEqual(over.code, "reset-expired")
        }
    }

    @Test func anAdministratorSeesAndRemovesJobs() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            _ = try await client.user("amelie")
            let jobs = try await client.send(.get, "/v1/jobs?kind=user-signed-up").json["items"]
            expectEqual(jobs.array?.count, 1)
            let id = jobs[0]["id"].string ?? ""
            try await expectEqual(client.send(.post, "/v1/jobs/\(id)/replay").status, 204)
            try await expectEqual(client.send(.delete, "/v1/jobs/17").status, 404)
            try await expectEqual(client.send(.get, "/v1/jobs?kind=nonsense").status, 422)
            try await expectEqual(client.send(.get, "/v1/jobs?status=dead").json["items"].array?.isEmpty, true)
        }
    }
}
