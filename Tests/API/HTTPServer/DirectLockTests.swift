import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import KVService

/// Uncontended locks on the fast path.
@Suite(.timeLimit(.minutes(1))) struct DirectLockTests {
    /// An explicit request id bypasses the fast path.
    private static let routed: HTTPFields = [.requestID: "named"]

    @Test func aLockAndItsReleaseAreTwoCommitsWithTheRoutersResponses() async throws {
        try await Self.run { scene, key, request in
            let backend = scene.server.backend
            var responses: [[String]] = []
            var tokens: [UInt64] = []
            let direct = backend.directCommits
            for headers in [Self.routed, [:]] {
                let grant = try await scene.send(request, as: key, headers)
                let token = try require(grant.json["token"].string)
                let release = try await scene.send("DELETE /locks/a%2Fjob?token=\(token)", as: key, headers)
                tokens.append(try require(UInt64(token)))
                responses.append([grant, release].map { Self.describe($0).replacing(token, with: "") })
            }
            expectEqual(backend.directCommits, direct + 2)
            expectEqual(responses[0], responses[1])
            expectComparison(tokens[0], <, tokens[1])
            try await expectEqual(scene.send("GET /locks/a/job").status, 404)
        }
    }

    @Test func theRouterServesARequestWhoseGuessWasWrong() async throws {
        try await Self.run { scene, key, request in
            let service = scene.server.platform.namespaces
            let otherNode = NamespaceService(service.database, options: service.options, sleep: service.sleep)
            let view = try await otherNode.open("shop")
            let lease = try await view.grantLease(ttlSeconds: 60)
            let grant = try await view.lock(Array("a/job".utf8), lease: lease.id, value: [], wait: .zero)
            let direct = scene.server.backend.directCommits
            try await expectEqual(scene.send(request, as: key).code, "lock-held")
            expectEqual(scene.server.backend.directCommits, direct + 1)
            try await expectEqual(scene.text("token", "GET /locks/a/job"), "\(grant.token)")
        }
    }

    @Test func anUnknownOutcomeIsReportedAndNotRepeated() async throws {
        try await Self.run { scene, key, request in
            let backend = scene.server.backend
            let commits = backend.commits
            backend.failures.unknownWithEffect = 1_000
            let response = try await scene.send(request, as: key)
            expectEqual(response.status, 504)
            expectEqual(response.headers[.location], "/v1/namespaces/shop/locks/a/job")
            expectEqual(backend.commits, commits + 1)
        }
    }

    @Test func aReleaseNeedsTheScopeThePrefixAndTheToken() async throws {
        try await Self.run { scene, key, request in
            let refused = [
                try await scene.key("read"), try await scene.key("write", prefix: "b/"),
                try await scene.key("write", of: "other"),
            ]
            for key in refused { try await scene.send("GET ", as: key) }
            try await scene.server.readRevocations()
            for key in refused { try await expectEqual(scene.send(request, as: key).status, 403) }
            let token = try await scene.text("token", request, as: key)
            for key in refused {
                try await expectEqual(scene.send("DELETE /locks/a/job?token=\(token)", as: key).status, 403)
            }
            for (query, status) in [("token=1", 204), ("token=\(token)&lease=1", 422), ("", 422)] {
                try await expectEqual(scene.send("DELETE /locks/a/job?\(query)", as: key).status, status, "\(query)")
            }
            try await expectEqual(scene.text("token", "GET /locks/a/job"), token)
        }
    }

    /// Runs a script with a key, and its request for a lock that it has just taken and released.
    private static func run(_ script: @Sendable (NamespaceScene, TestAPIKey, String) async throws -> Void) async throws
    {
        try await NamespaceScene.run(.live) { scene in
            let key = try await scene.key("read", "write", prefix: "a/")
            let request = #"POST /locks/a/job {"lease": "\#(try await scene.lease(as: key))", "value": "YQ=="}"#
            let token = try await scene.text("token", request, as: key)
            try await scene.send("DELETE /locks/a/job?token=\(token)", as: key, routed)
            try await scene.server.readRevocations()
            try await script(scene, key, request)
        }
    }

    private static func describe(_ response: APIResponse) -> String {
        let fields = response.headers.filter { ![.requestID, .date, .rateLimit].contains($0.name) }
        return "\(response.status) \(fields.map { "\($0.name): \($0.value)" }) \(response.text)"
    }
}
