import ArgumentParser
import Foundation
import NIOHTTP1
import Synchronization
import Testing

@testable import GalactlKit

@Suite(.timeLimit(.minutes(1))) struct CredentialsTests {
    private final class Flag: Sendable {
        let isSet = Atomic(false)
    }

    private static let problem =
        #"{"type": "urn:gala:problem:unauthenticated", "code": "unauthenticated", "title": "No."}"#

    private func credentials(_ text: String) throws -> Credentials {
        try JSONDecoder().decode(Credentials.self, from: Data(text.utf8))
    }

    /// Runs a command with an expired token and returns the node's requests.
    private func request(
        _ credentials: Credentials?,
        loginStatus: Int = 201
    ) async throws -> (status: Int, received: [String]) {
        let hasLoggedIn = Flag()
        let node = try ScriptedNode { request in
            if request == "POST /v1/sessions" {
                hasLoggedIn.isSet.store(loginStatus == 201, ordering: .relaxed)
                return (loginStatus, #"{"accessToken": "new", "tokenType": "Bearer", "expiresIn": 900}"#)
            }
            return hasLoggedIn.isSet.load(ordering: .relaxed) ? (200, "{}") : (401, Self.problem)
        }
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
        #expect(renewed.status == 200)
        #expect(renewed.received == ["GET /v1/cluster", "POST /v1/sessions", "GET /v1/cluster", "GET /v1/jobs"])
        let refused = try await request(known, loginStatus: 401)
        #expect(refused.status == 401)
        #expect(refused.received == ["GET /v1/cluster", "POST /v1/sessions", "GET /v1/jobs"], "one try is enough")
    }

    @Test func anExplicitTokenIsNotReplaced() async throws {
        let response = try await request(nil)
        #expect(response.status == 401)
        #expect(response.received == ["GET /v1/cluster", "GET /v1/jobs"])
    }

    @Test func theFirstFileTakesPrecedence() throws {
        let directory = FileManager.default.temporaryDirectory.path + "/" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let places = ["/missing", "/broken", "/one", "/two"].map { directory + $0 }
        for (place, text) in zip(places.dropFirst(), ["{", #"{"token": "1", "endpoint": "http://a:1"}"#, "{}"]) {
            try Data(text.utf8).write(to: URL(filePath: place))
        }
        let found = try #require(Credentials.find(in: places))
        #expect(found.token == "1" && found.endpoint == "http://a:1" && found.password == nil)
        #expect(Credentials.find(in: [places[0]]) == nil)
        #expect(Credentials.hidden(in: [places[0]]) == nil)
    }

    @Test func theFileProvidesTheEndpoints() throws {
        let file = try credentials(#"{"token": "t", "endpoint": "http://a:1/,http://b:2"}"#)
        #expect(try ConnectionOptions.parse([]).endpoints(file) == ["http://a:1", "http://b:2"])
        #expect(try ConnectionOptions.parse(["--endpoint", "http://c:3"]).endpoints(file) == ["http://c:3"])
        #expect(try ConnectionOptions.parse([]).endpoints(nil).count == 3)
    }
}
