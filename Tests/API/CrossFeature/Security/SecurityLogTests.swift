import Domain
import HTTPTypes
import HummingbirdTesting
import KVStore
import Logging
import ModelStore
import NIOConcurrencyHelpers
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct SecurityLogTests {
    private static func log(_ query: String, _ client: TestServer.Client) async throws -> [ReadJSON] {
        try require(try await client.send(.get, "/v1/security-log?" + query).json["items"].array)
    }

    @Test func theJSONLogHasEachEventOnceAndNothingThatWasTyped() async throws {
        let lines = NIOLockedValueBox<[String]>([])
        let logger = Logger(label: "test") { label in
            JSONLogHandler(label: label, level: .info) { line in
                lines.withLockedValue { $0.append(String(buffer: line)) }
            }
        }
        try await TestServer(logger: logger).test { client async throws in
            let ada = try await client.user("ada")
            _ = try await client.login("ada", "hunter2")
            _ = try await client.login("hunter2", "ada")
            let id = try await client.post("/v1/organizations", strings: ["name": "A"], as: ada).json["id"].string ?? ""
            for _ in 0..<2 {
                let headers: HTTPFields = [.authorization: ada.authorization, .idempotencyKey: "once"]
                let body = #"{"email": "hunter2@example.org", "role": "owner"}"#
                try await expectEqual(
                    client.send(.post, "/v1/organizations/\(id)/invitations", headers, body: body).status,
                    201
                )
            }
            let written = lines.withLockedValue { $0 }
            let events = written.map { ReadJSON(Array($0.utf8)) }.filter { $0["security"].string != nil }
            expectEqual(
                events.map { $0["security"].string },
                [
                    "login", "wrong-password", "unknown-account", "invitation-sent",
                    // The repeated request returns the invitation's link again.
                    "invitations-read",
                ]
            )
            expectEqual(events.map { $0["account"].string }, [ada.id, ada.id, nil, ada.id, ada.id])
            expectNotContains(written.joined(), "hunter2")
        }
    }

    @Test func aFloodOfWrongPasswordsIsOneBoundedCommit() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let ada = try await client.user("ada")
            let before = server.backend.contents
            for _ in 0..<20 { _ = try await client.login("ada", "wrong") }
            for account in 1...1_000 {
                server.users.securityLog.refused(.wrongPassword, account: "\(900_000 + account)", client: "192.0.2.1")
            }
            expectEqual(server.backend.contents, before)
            let trips = await server.backend.trips { await server.users.securityLog.flush() }
            expectEqual(trips.count { if case .commit = $0 { true } else { false } }, 1)

            let all = try await Self.log("list=refusals", client)
            expectEqual(all.count, SecurityMonitor.maxAccountsPerAction + 2)
            expectEqual(all.compactMap { $0["count"].int }.reduce(0, +), 1_020)
            let own = try await Self.log("list=refusals&userId=\(ada.id)", client)
            expectEqual(own.map { $0["count"].int }, [5])
            expectEqual(own.first?["username"].string, "ada")
            let browser = try await Browser(client.client, username: "admin", password: "secret")
            expect(
                try await browser.open("/console/security-log/refusals").text.contains(
                    "ada was refused: wrong password"
                )
            )
        }
    }

    @Test func theConsoleNamesWhatAnAdminsWriteConcerns() async throws {
        try await TestServer().test(.live) { client async throws in
            let ada = try await client.user("ada")
            try await expectComparison(client.send(.post, "/v1/users/\(ada.id)/block").status, <, 300)
            let browser = try await Browser(client.client, username: "admin", password: "secret")
            try await expectContains(browser.open("/console/security-log").text, "sent POST /v1/users/“ada”/block")
        }
    }

    @Test func entriesFollowErasureAndExpire() async throws {
        let server = try await TestServer()
        try await server.test(.live) { client async throws in
            let ada = try await client.user("ada")
            _ = try await client.login("ada", "wrong")
            expect(try await Self.log("list=refusals", client).first?["client"].string != nil)
            try await expectEqual(client.send(.get, "/v1/users/me/export", as: ada).json["securityLog"].array?.count, 1)
            // This one is still in memory at the erasure.
            _ = try await client.login("ada", "wrong")
            let body = #"{"password": "\#(ada.password)"}"#
            try await expectEqual(client.send(.delete, "/v1/users/me", as: ada, body: body).status, 204)
            await server.users.securityLog.flush()

            for (days, count) in [(29, 3), (2, 1), (370, 0)] {
                server.backend.advance(by: .seconds(86_400 * days))
                try await SecurityLog(server.platform.services).removeExpired()
                let left = try await Self.log("", client) + Self.log("list=refusals", client)
                expectEqual(left.count, count)
                expectAll(left) { $0["client"].string == nil && $0["username"].string == nil }
            }
            try await server.verify()
        }
    }
}
