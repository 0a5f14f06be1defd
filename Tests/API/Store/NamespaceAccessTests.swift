import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Every route of a namespace, with every kind of API key.
@Suite struct NamespaceAccessTests {
    /// A request about the key and the lock `a/secret`, which succeeds for a caller with the needed scopes.
    private struct Case {
        let line: String
        /// Any scope will do if it is empty, and none if it is nil.
        let needs: Set<String>?
        /// The response to a key with the prefix `b/`. If it succeeds, it must show and change nothing.
        let outside: Int
    }

    private static func cases(_ scene: NamespaceScene) async throws -> [Case] {
        let at = try await scene.text("at", "GET /kv")
        let cursor = try await scene.text("watchCursor", "GET /kv")
        let lease = try await scene.lease()
        for path in ["a/secret", "a/secret2", "a/secret3?lease=\(lease)"] { try await scene.send("PUT /kv/\(path) 1") }
        let page = try await scene.text("nextCursor", "GET /kv?limit=1")
        let lock = #"POST /locks/a/secret {"lease": "\#(lease)"}"#
        let token = try await scene.text("token", lock)
        try await scene.send(#"POST /transactions {"id": "t", "reads": ["a/secret"]}"#)
        func transaction(_ members: String) -> String { "POST /transactions {\(members)}" }
        let read: Set = ["read"]
        let write: Set = ["write"]
        let rows: [(String, Set<String>?, Int)] = [
            ("GET ", [], 200), ("PATCH  {}", nil, 403), ("POST /resumption", nil, 403), ("DELETE ", nil, 403),
            ("GET /kv/a/secret", read, 403), ("HEAD /kv/a/secret", read, 403), ("GET /kv?prefix=a/", read, 200),
            ("GET /kv?cursor=\(page)", read, 200), ("GET /kv?reverse&end=z&cursor=\(page)", read, 200),
            ("GET /export?cursor=\(page)", read, 200), ("GET /watch?waitSeconds=0&cursor=\(cursor)", read, 200),
            ("GET /watch?waitSeconds=0&key=a/secret&cursor=\(cursor)", read, 403), ("GET /transactions/t", [], 404),
            ("GET /leases", read, 200), ("GET /leases/\(lease)", read, 404), ("GET /locks", read, 200),
            ("GET /locks/a/secret", read, 403), (transaction(#""reads": ["a/secret"]"#), read, 403),
            (transaction(#""ranges": [{"prefix": ""}]"#), read, 200),
            (transaction(#""checks": [{"prefix": "a/none", "empty": true}]"#), read, 403),
            (transaction(#""checks": [{"start": "b/", "empty": true}]"#), read, 403),
            (transaction(#""checks": [{"prefix": "b/", "empty": true}]"#), read, 200),
            ("GET /watch?waitSeconds=0&prefix=a/", read, 403),
            (transaction(#""checks": [{"key": "a/secret", "exists": true}]"#), [], 403),
            (transaction(#""checks": [{"lock": "a/secret", "token": "\#(token)"}]"#), [], 403),
            (transaction(#""adds": [{"key": "a/n", "delta": 1}]"#), write, 403),
            (transaction(#""writes": [{"key": "b/1", "value": "", "lease": "\#(lease)"}]"#), write, 404),
            (transaction(#""writes": [{"prefix": "a/", "delete": true}]"#), write, 200),
            ("PUT /kv/a/secret 2", write, 403), ("PUT /kv/b/1?lease=\(lease) 2", write, 404),
            (#"POST /imports {"items": [{"key": "a/secret", "value": ""}]}"#, write, 403),
            (#"POST /reverts {"at": "\#(at)"}"#, ["read", "write"], 200), ("DELETE /kv/a/secret", write, 403),
            ("DELETE /kv?prefix=", write, 200), (#"POST /leases {"ttlSeconds": 9}"#, write, 201),
            ("POST /leases/\(lease)/renewals", write, 404), (lock, write, 403),
            (#"POST /locks/b/1 {"lease": "\#(lease)"}"#, write, 404),
            ("DELETE /locks/a/secret?token=\(token)", write, 403), ("DELETE /leases/\(lease)", write, 404),
        ]
        return rows.map { Case(line: $0, needs: $1, outside: $2) }
    }

    @Test func theCasesCoverEveryRoute() async throws {
        try await NamespaceScene.run { scene in
            var covered: Set<String?> = []
            for words in try await Self.cases(scene).map({ ($0.line + " ").split(separator: " ") }) {
                let path = "/v1/namespaces/shop" + (words.dropFirst().first { $0.hasPrefix("/") } ?? "")
                let method = try require(HTTPRequest.Method(String(words[0])))
                covered.insert(scene.client.contract?.operation(method, path)?["operationId"].string)
            }
            let all = scene.server.service.chapters.flatMap(\.operations).filter {
                $0.path.hasPrefix("/v1/namespaces/")
            }
            expectEqual(covered, Set(all.map(\.id)))
        }
    }

    @Test(arguments: [["read"], ["write"], ["read", "write"]])
    func aKeyCanDoExactlyWhatItsScopesAllow(scopes: [String]) async throws {
        try await NamespaceScene.run { scene in
            let key = try await scopes.count == 1 ? scene.key(scopes[0]) : scene.key("read", "write")
            for request in try await Self.cases(scene) {
                let before = scene.server.backend.contents
                let response = try await scene.send(request.line, as: key)
                let isAllowed = request.needs?.isSubset(of: scopes) == true
                expect(isAllowed ? response.status < 300 : response.status == 403, "\(request.line): \(response.text)")
                if !isAllowed || scopes == ["read"] {
                    expectEqual(scene.server.backend.contents, before, "\(request.line)")
                }
            }
        }
    }

    @Test func aKeyNeitherSeesNorChangesAnythingOutsideItsPrefix() async throws {
        try await NamespaceScene.run { scene in
            let key = try await scene.key("read", "write", prefix: "b/")
            let cases = try await Self.cases(scene)
            let lease = try await scene.send("GET /leases").json["items"][0]["id"].string ?? ""
            // Its own lease changes the count.
            let before = scene.server.backend.contents.filter { $0.entry.content != .counter(1) }
            for request in cases {
                let response = try await scene.send(request.line, as: key)
                expectEqual(response.status, request.outside, "\(request.line): \(response.text)")
                expectNotContains(response.text, "secret", "\(request.line)")
                expectNotContains(response.text, lease, "\(request.line)")
            }
            expect(before.allSatisfy(scene.server.backend.contents.contains))
        }
    }

    @Test func foreignRevokedAndExpiredKeysAreRefusedEverywhere() async throws {
        try await NamespaceScene.run { scene in
            let client = scene.client
            let server = scene.server
            let former = try await scene.key("read", "write")
            try await scene.send("DELETE ")
            _ = try await client.send(.post, "/v1/namespaces", body: #"{"name": "shop"}"#)
            let olga = try await client.user("olga")
            let made = try await client.send(.post, "/v1/organizations", as: olga, body: #"{"name": "Water"}"#)
            let scopes = #"["gifts:read", "tickets:read", "gifts:record", "tickets:check-in"]"#
            let body = #"{"name": "A", "organizationId": "\#(made.json["id"].string ?? "")", "scopes": \#(scopes)}"#
            let organization = try NamespaceScene.key(await client.send(.post, "/v1/api-keys", as: olga, body: body))
            // Keys expire by the node's clock, which is ahead of the store's here.
            let end = Instant(milliseconds: UInt64(server.now + 5) * 1_000)
            let expired = try await scene.key("read", "write", more: #", "expiresAt": "\#(end)""#)
            let revoked = try await scene.key("read", "write")
            let other = try await scene.key("read", "write", of: "other")
            for key in [revoked, expired] { try await expectEqual(scene.send("GET /kv", as: key).status, 200) }
            server.advance(seconds: 6)
            try await scene.revoke(revoked)
            let cases = try await Self.cases(scene)
            let before = server.backend.contents
            let keys = [
                (former, [401, 403]), (organization, [403]), (other, [403]), (revoked, [401]), (expired, [401]),
            ]
            for (key, statuses) in keys {
                for request in cases {
                    let response = try await scene.send(request.line, as: key)
                    expectContains(statuses, response.status, "\(request.line): \(response.text)")
                }
            }
            for path in ["/v1/namespaces", "/v1/namespaces/none", "/v1/kv", "/v1/kv/a", "/v1/cluster", "/v1/api-keys"] {
                try await expectEqual(client.send(.get, path, [.authorization: "Bearer \(other.secret)"]).status, 403)
            }
            expectEqual(server.backend.contents, before)
        }
    }
}
