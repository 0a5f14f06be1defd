import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct OperatorAccessTests {
    @Test func aProxyHidesOnlyOperators() async throws {
        try await TestServer().test { client async throws in
            func logIn(_ name: String, _ password: String, _ headers: HTTPFields) async throws -> Int {
                let body = #"{"username": "\#(name)", "password": "\#(password)"}"#
                return try await client.send(.post, "/v1/sessions", headers, body: body).status
            }
            let user = try await client.user("amelie")
            for headers: HTTPFields in [[.forwardedAddresses: "192.0.2.1"], [.forwardedElements: "for=192.0.2.1"]] {
                try await expectEqual(logIn("admin", "secret", headers), 401)
                try await expectEqual(logIn("amelie", user.password, headers), 201)
            }
            try await expectEqual(logIn("admin", "secret", [:]), 201)
        }
    }

    @Test func aClustersKeyNeedsAnAdminAndABackupKeyAnOperator() async throws {
        try await CharityScene.run { scene in
            func create(_ scopes: String, as user: TestUser) async throws -> Int {
                try await scene.post("/v1/api-keys", #"{"name": "A", "scopes": \#(scopes)}"#, as: user).status
            }
            let carl = try await scene.client.user("carl")
            try await expectEqual(create(#"["metrics"]"#, as: carl), 403)
            try await scene.client.setRoles("admin", of: carl.id)
            let admin = try await scene.client.again("carl", id: carl.id)
            try await expectEqual(create(#"["metrics", "cluster"]"#, as: admin), 201)
            try await expectEqual(create(#"["metrics", "backup"]"#, as: admin), 403)
            for invalid in [#"["metrics", "read"]"#, #"["metrics"], "prefix": "a""#] {
                try await expectEqual(create(invalid, as: admin), 422, "\(invalid)")
            }
            try await expectEqual(
                create(#"["metrics"], "organizationId": "\#(scene.organization)""#, as: scene.owner),
                422
            )
        }
    }

    @Test func onlyAMetricsKeyInUseNeedsNoStoreWhileTheRevocationLogIsStale() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let scraping = try await client.clusterKey(.metrics)
            let idle = try await client.clusterKey(.metrics)
            let wider = try await client.clusterKey(.metrics, .cluster)
            for key in [scraping, idle, wider] {
                try await expectEqual(client.send(.get, "/metrics", key.headers).status, 200)
                let id = try require(APIKeyID(key.id))
                _ = try await server.platform.apiKeys.revoke(id, Actor(user: UserID(1), roles: .admin))
            }
            for _ in 0..<4 {
                server.advance(seconds: 200)
                try await expectEqual(client.send(.get, "/metrics", scraping.headers).status, 200)
                try await expectEqual(client.send(.get, "/metrics", wider.headers).status, 401)
            }
            try await expectEqual(client.send(.get, "/metrics", idle.headers).status, 401)
            try await server.readRevocations()
            try await expectEqual(client.send(.get, "/metrics", scraping.headers).status, 401)
        }
    }

    @Test func theConsoleCreatesAndRevokesTheClustersKeys() async throws {
        try await SiteScene.run { site async throws in
            let admin = try await site.browser("admin", "secret")
            let path = "/console/cluster/api-keys"
            let shown = try await admin.send(admin.open(path).form(), ["name": "Ansible", "access": "cluster"])
            let key = TestAPIKey(id: "", secret: String(try require(shown.html.firstMatch(of: #/gala_[\w-]+/#)).0))
            try await expectEqual(site.client.send(.get, "/v1/cluster", key.headers).status, 200)
            try await site.server.users.keyUsage.flush()
            let list = try await admin.open(path)
            expectContains(list.text, "Ansible For cluster")
            expectContains(list.text, "Last used around")
            expectContains(list.html, "Read metrics")
            expectNotContains(list.html, "Read only")
            let action = try require(list.html.firstMatch(of: #/action="([^"]*/revoke)"/#)).1
            _ = try await admin.send(list.form(String(action)))
            try await expectEqual(site.client.send(.get, "/v1/cluster", key.headers).status, 401)
        }
    }
}
