import ArgumentParser
import Foundation
import GalaClient
import NIOHTTP1
import Synchronization
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct CredentialsTests {
    private final class Flag: Sendable {
        let isSet = Atomic(false)
    }

    private static let problem =
        #"{"type": "urn:gala:problem:unauthenticated", "code": "unauthenticated", "title": "No."}"#
    private static let unavailable =
        #"{"type": "urn:gala:problem:unavailable", "code": "unavailable", "title": "No quorum."}"#

    private func credentials(_ text: String) throws -> Credentials {
        try JSONDecoder().decode(Credentials.self, from: Data(text.utf8))
    }

    /// Starts a node that refuses all requests until a login has succeeded.
    private func node(loginStatus: Int) throws -> ScriptedNode {
        let hasLoggedIn = Flag()
        return try ScriptedNode { request in
            if request == "POST /v1/sessions" {
                hasLoggedIn.isSet.store(loginStatus == 201, ordering: .relaxed)
                return (loginStatus, #"{"accessToken": "new", "tokenType": "Bearer", "expiresIn": 900}"#)
            }
            return hasLoggedIn.isSet.load(ordering: .relaxed) ? (200, "{}") : (401, Self.problem)
        }
    }

    /// Runs a command with an expired token and returns the node's requests.
    private func request(
        _ credentials: Credentials?,
        loginStatus: Int = 201
    ) async throws -> (status: Int, received: [String]) {
        let node = try node(loginStatus: loginStatus)
        defer { node.end() }
        let cluster = ClusterConnection(
            endpoints: [node.endpoint],
            token: "old",
            credentials: credentials,
            timeoutSeconds: 10
        )
        _ = try await cluster.request(node.endpoint, .GET, "/v1/cluster")
        let response = try await cluster.request(node.endpoint, .GET, "/v1/jobs")
        await cluster.close()
        return (response.status, node.received)
    }

    @Test func anExpiredTokenIsReplacedByALogin() async throws {
        let known = try credentials(#"{"username": "admin", "password": "correct horse", "token": "old"}"#)
        let renewed = try await request(known)
        expectEqual(renewed.status, 200)
        expectEqual(renewed.received, ["GET /v1/cluster", "POST /v1/sessions", "GET /v1/cluster", "GET /v1/jobs"])
        let refused = try await request(known, loginStatus: 401)
        expectEqual(refused.status, 401)
        expectEqual(refused.received, ["GET /v1/cluster", "POST /v1/sessions", "GET /v1/jobs"], "one try is enough")
    }

    @Test func aWriteFailsOverIfItsNodeCannotServeTheLogin() async throws {
        let known = try credentials(#"{"username": "admin", "password": "correct horse", "token": "old"}"#)
        let isolated = try ScriptedNode { $0 == "POST /v1/sessions" ? (503, Self.unavailable) : (401, Self.problem) }
        let healthy = try node(loginStatus: 201)
        defer { for node in [isolated, healthy] { node.end() } }
        let cluster = ClusterConnection(
            endpoints: [isolated.endpoint, healthy.endpoint],
            token: "old",
            credentials: known,
            timeoutSeconds: 10
        )
        let response = try? await cluster.request(.POST, "/v1/jobs")
        await cluster.close()
        expectEqual(response?.endpoint, healthy.endpoint)
        expectEqual(healthy.received, ["POST /v1/jobs", "POST /v1/sessions", "POST /v1/jobs"])
    }

    @Test func aBackupRetriesALoginThatWasUnavailable() async throws {
        let known = try credentials(#"{"username": "admin", "password": "correct horse", "token": "old"}"#)
        let hasRecovered = Flag()
        let hasLoggedIn = Flag()
        let node = try ScriptedNode { request in
            guard request == "POST /v1/sessions" else {
                return hasLoggedIn.isSet.load(ordering: .relaxed) ? (200, "{}") : (401, Self.problem)
            }
            guard hasRecovered.isSet.exchange(true, ordering: .relaxed) else { return (503, Self.unavailable) }
            hasLoggedIn.isSet.store(true, ordering: .relaxed)
            return (201, #"{"accessToken": "new"}"#)
        }
        defer { node.end() }
        let cluster = ClusterConnection(
            endpoints: [node.endpoint],
            token: "old",
            credentials: known,
            timeoutSeconds: 10
        )
        await expectNoThrow { try await BackupClient(cluster).checkAccess() }
        await cluster.close()
        expectEqual(node.received.count { $0 == "POST /v1/sessions" }, 2)
    }

    @Test func aLoginWithoutAResponseIsNoRefusal() async throws {
        let known = try credentials(#"{"username": "admin", "password": "correct horse", "token": "old"}"#)
        let silent = try SilentNode()
        defer { silent.end() }
        let cluster = ClusterConnection(endpoints: [], token: "old", credentials: known, timeoutSeconds: 1)
        let error = await expectThrows(RenewalUnavailable.self) {
            try await cluster.renew(at: "http://127.0.0.1:\(silent.port)")
        }
        await cluster.close()
        expectEqual(error?.description.hasSuffix("in time (during the login that renews the token)"), true)
    }

    @Test func anExplicitTokenIsNotReplaced() async throws {
        let response = try await request(nil)
        expectEqual(response.status, 401)
        expectEqual(response.received, ["GET /v1/cluster", "GET /v1/jobs"])
    }

    @Test func theFirstFileTakesPrecedence() throws {
        let directory = FileManager.default.temporaryDirectory.path + "/" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let places = ["/missing", "/broken", "/one", "/two"].map { directory + $0 }
        for (place, text) in zip(places.dropFirst(), ["{", #"{"token": "1", "endpoint": "http://a:1"}"#, "{}"]) {
            try Data(text.utf8).write(to: URL(filePath: place))
        }
        let found = try require(Credentials.find(in: places))
        expectEqual(found.token, "1")
        expectEqual(found.endpoint, "http://a:1")
        expectNil(found.password)
        expectNil(Credentials.find(in: [places[0]]))
        expectNil(Credentials.hidden(in: [places[0]]))
    }

    @Test(arguments: [true, false])
    func theSavedLoginIsSentOnlyToItsOwnEndpoints(isOwn: Bool) async throws {
        let node = try ScriptedNode { _ in (401, Self.problem) }
        defer { node.end() }
        let endpoints = isOwn ? "http://a:1,\(node.endpoint)" : "http://a:1"
        let file = try credentials(
            #"{"username": "admin", "password": "correct horse", "token": "saved", "endpoint": "\#(endpoints)"}"#
        )
        let options = try ConnectionOptions.parse(["--endpoint", node.endpoint])
        let refusal = await expectThrows(Failure.self) {
            _ = try await options.withCluster(credentials: file) { try await $0.request(.GET, "/v1/cluster") }
        }
        expectEqual(node.receivedHeads.joined().contains("Bearer saved"), isOwn)
        expectEqual(node.receivedBodies.joined().contains("correct horse"), isOwn)
        expectEqual(refusal?.description.contains("it is only for http://a:1"), !isOwn)
    }

    @Test func theFileProvidesTheEndpoints() throws {
        let file = try credentials(#"{"token": "t", "endpoint": "http://a:1/,http://b:2"}"#)
        try expectEqual(ConnectionOptions.parse([]).endpoints(file), ["http://a:1", "http://b:2"])
        try expectEqual(ConnectionOptions.parse(["--endpoint", "http://c:3"]).endpoints(file), ["http://c:3"])
        try expectEqual(ConnectionOptions.parse([]).endpoints(nil).count, 3)
    }
}
