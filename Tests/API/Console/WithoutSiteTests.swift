import HTTPTypes
import HummingbirdTesting
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct WithoutSiteTests {
    private static func server() async throws -> TestServer {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.hasSite = false
        return try await TestServer(options)
    }

    @Test func onlyAdminsCreateUsersAndTheFastPathTakesNoGift() async throws {
        try await Self.server().test(.live) { client async throws in
            let user = #"{"username": "ada", "password": "a long password", "name": "Ada", "email": "a@example.org"}"#
            try await expectEqual(client.send(.post, "/v1/users", [.authorization: ""], body: user).status, 401)
            try await expectEqual(client.send(.post, "/v1/users", body: user).status, 201)
            try await expectEqual(client.send(.post, "/v1/namespaces", body: #"{"name": "shop"}"#).status, 201)

            var unchecked = client
            unchecked.contract = nil
            let gift =
                #"{"allocations": [{"eventId": "5", "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}"#
            let headers: HTTPFields = [.idempotencyKey: "gift", .contentType: "application/json"]
            try await expectEqual(unchecked.send(.post, "/v1/donations", headers, body: gift).status, 404)
            let position = #"{"latitude": 1, "longitude": 1}"#
            try await expectEqual(unchecked.send(.put, "/v1/users/me/position", headers, body: position).status, 404)
            for path in ["/v1/events", "/sign-up", "/support", "/console/payouts"] {
                try await expectEqual(unchecked.send(.get, path).status, 404, "\(path)")
            }
        }
    }

    @Test func everyRouteOfTheStoreStays() async throws {
        let full = try await TestServer().service
        let reduced = try await Self.server().service
        let lost = Set(full.routes.map(\.path)).subtracting(reduced.routes.map(\.path))
        let pattern = #/^/v1/(kv|namespaces|api-keys|cluster|backup|restore|config|sessions|verify)/#
        expectEqual(lost.filter { $0.contains(pattern) }, [])
    }

    @Test func theChecksAskForNoMailAndNoGateway() async throws {
        try await Self.server().test { client async throws in
            let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array ?? []
            let names = Set(checks.compactMap { $0["name"].string })
            expect(names.isSuperset(of: ["site", "backup"]), "\(names)")
            expectEqual(names.filter { $0.contains(#/mail|gateway|mode|owner|listing|reconcil/#) }, [])
        }
    }

    @Test func noPageLinksToTheSite() async throws {
        try await Self.server().test { client async throws in
            let user = #"{"username": "ada", "password": "a long password", "name": "Ada", "email": "a@example.org"}"#
            let id = try require(await client.send(.post, "/v1/users", body: user).json["id"].string)
            let roles = #"{"roles": ["donor", "admin"]}"#
            let tag = try await client.send(.get, "/v1/users/\(id)").response.headers[.eTag] ?? ""
            try await expectEqual(client.send(.put, "/v1/users/\(id)/roles", [.ifMatch: tag], body: roles).status, 200)

            let browser = Browser(client.client)
            let signIn = try await browser.open("/")
            let console = try await browser.send(signIn.form(), ["username": "ada", "password": "a long password"])
            let entries = [
                "Overview", "Namespaces", "Settings", "History", "Checks", "Security log", "Cluster", "Nodes",
                "Failed jobs", "Cluster keys", "API reference",
            ]
            expectEqual(console.entries(of: "Sections"), entries)
            var pages = [signIn, console]
            var seen = Set(["/docs"])
            while let page = pages.popLast() {
                expectEqual(page.status, 200, "\(page.address)")
                for link in page.html.matches(of: #/<a [^>]*href="(/[^"#?]*)/#) where seen.insert("\(link.1)").inserted
                {
                    pages.append(try await browser.open("\(link.1)"))
                }
            }
            expect(seen.isSuperset(of: ["/me/password", "/me/second-factor", "/console/jobs"]), "\(seen)")
        }
    }
}
