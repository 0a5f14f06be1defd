import Domain
import DomainHarness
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

/// A feed shows only what its caller may see, and ends with their rights.
@Suite(.timeLimit(.minutes(5))) struct FeedAccessTests {
    /// Grant `dashboard-feeds` ends with: removal.
    @Test func theFeedSendsChangesUntilTheCallerIsNoOrganizer() async throws {
        try await TestServer().test(.live) { client async throws in
            let olga = try await client.user("olga")
            let max = try await client.user("max")
            let made = try await client.send(.post, "/v1/organizations", as: olga, body: #"{"name": "Water"}"#)
            let id = try require(made.json["id"].string)
            let member = "/v1/organizations/\(id)/members/\(max.id)"
            _ = try await client.send(.put, member, as: olga, body: #"{"role": "manager"}"#)
            try await RawConnection.with(port: try require(client.port)) { connection in
                func receive(_ text: String) async throws -> String {
                    while true {
                        let received = try await connection.receive(until: "")
                        if received.contains(text) || received.hasSuffix("\r\n0\r\n\r\n") { return received }
                        try await connection.receiveSome()
                    }
                }
                let headers = "Host: a\r\nAuthorization: \(max.authorization)\r\n\r\n"
                try await connection.send("GET /v1/organizations/\(id)/dashboard/feed HTTP/1.1\r\n" + headers)
                expectContains(try await receive(#""events":[]}"#), "event: dashboard")
                let draft = #"{"name": "A", "currency": "USD", "capacity": 7, "organizationId": "\#(id)"}"#
                _ = try await client.send(.post, "/v1/events", as: olga, body: draft)
                expectContains(try await receive(#""openRefunds":0}"#), #""available":7"#)
                _ = try await client.send(.put, member, as: olga, body: #"{"role": "member"}"#)
                try await expectSuffix(connection.receive(until: "\r\n0\r\n\r\n"), "\r\n0\r\n\r\n")
            }
            try await expectEqual(client.send(.get, "/v1/organizations/\(id)/dashboard", as: max).status, 403)
        }
    }

    /// The dashboard of a cause without tickets reads nothing else that would check the role.
    @Test(arguments: [false, true])
    func anEventsLiveDashboardEndsWithTheEffectiveRole(isRemoved: Bool) async throws {
        try await TestServer().test(.live) { client async throws in
            let max = try await client.user("max")
            let browser = try await Browser(client.client, as: max)
            let made = try await client.send(.post, "/v1/organizations", body: #"{"name": "Water"}"#)
            let id = try require(made.json["id"].string)
            let member = "/v1/organizations/\(id)/members/\(max.id)"
            _ = try await client.send(.put, member, body: #"{"role": "manager"}"#)
            let draft = #"{"name": "A", "currency": "USD", "organizationId": "\#(id)"}"#
            let event = try await client.send(.post, "/v1/events", as: max, body: draft).json["id"].string ?? ""
            try await RawConnection.with(port: try require(client.port)) { connection in
                let headers = "Host: a\r\nCookie: gala=\(browser.session ?? "")\r\n\r\n"
                try await connection.send("GET /organize/\(event)/live HTTP/1.1\r\n" + headers)
                try await connection.receiveSome()
                if isRemoved {
                    _ = try await client.send(.delete, member)
                } else {
                    _ = try await client.send(
                        .put,
                        "/v1/organizations/\(id)/second-factor",
                        body: #"{"required": true}"#
                    )
                }
                let rita = try await client.user("rita")
                let gift = #""allocations": [{"eventId": "\#(event)", "amount": 500}], "source": {"type": "wallet"}"#
                for (path, members) in [("wallet/top-ups", #""amount": 500, "source": "tok_ok""#), ("donations", gift)]
                {
                    let fields: HTTPFields = [
                        .authorization: rita.authorization, .idempotencyKey: RequestIdentity.minted(),
                    ]
                    let sent = try await client.send(
                        .post,
                        "/v1/" + path,
                        fields,
                        body: #"{"currency": "USD", \#(members)}"#
                    )
                    try requireComparison(sent.status, <, 300, "\(sent.text)")
                }
                let response = try await connection.receive(until: "\r\n0\r\n\r\n")
                expectPrefix(response, "HTTP/1.1 200")
                expectNotContains(response, "Name of rita")
            }
        }
    }

    /// A feed that ignored the revocation would stay open for 15 minutes, beyond the time limit.
    @Test(arguments: ["/v1/notifications/feed", "/v1/events/%/feed", "/organize/%/live", "/causes/%/live"])
    func aFeedEndsWithItsSession(pattern: String) async throws {
        let server = try await TestServer()
        try await server.test(.live) { client async throws in
            let olga = try await client.user("olga")
            let browser = try await Browser(client.client, as: olga)
            let event = try await client.send(.post, "/v1/events", as: olga, body: #"{"name": "A", "currency": "USD"}"#)
            let path = pattern.replacing("%", with: event.json["id"].string ?? "")
            try await RawConnection.with(port: try require(client.port)) { connection in
                let credentials = "Authorization: \(olga.authorization)\r\nCookie: gala=\(browser.session ?? "")"
                try await connection.send("GET \(path) HTTP/1.1\r\nHost: a\r\n\(credentials)\r\n\r\n")
                try await connection.receiveSome()
                try await expectEqual(client.send(.delete, "/v1/users/\(olga.id)/sessions").status, 204)
                let response = try await connection.receive(until: "\r\n0\r\n\r\n")
                expectPrefix(response, "HTTP/1.1 200")
                expectSuffix(response, "\r\n0\r\n\r\n")
            }
        }
    }

    @Test func theFeedResumesFollowsAMergeAndHidesInternalMessages() async throws {
        try await SupportScene.run(.live) { scene in
            let source = try await scene.raise("A")
            let target = try await scene.raise("B")
            let start = try await scene.server.platform.services.database.snapshot().timestamp.rawValue
            try await scene.say("one", in: source, as: scene.gil)
            try await scene.note("secret", in: source, as: scene.gil)
            func events(
                _ user: TestUser,
                after id: String,
                _ act: @escaping @Sendable () async throws -> Void = {}
            ) async throws -> [(id: String, text: String)] {
                let received = try await RawConnection.with(port: try require(scene.client.port)) { connection in
                    let headers = "Host: a\r\nAuthorization: \(user.authorization)\r\nLast-Event-ID: \(id)"
                    try await connection.send("GET \(source)/feed HTTP/1.1\r\n\(headers)\r\n\r\n")
                    var received = ""
                    for (text, then) in [("event: message", act), (#""two""#, {})] {
                        while !received.contains(text) {
                            let before = received
                            try await connection.receiveSome()
                            received = try await connection.receive(until: "")
                            try requireComparison(received, !=, before, "the feed ended: \(received)")
                        }
                        try await then()
                    }
                    return received
                }
                let found = received.matches(of: #/id: (\d+)\nevent: message\ndata: [^\n]*"text":"(\w+)"/#)
                return found.map { (String($0.1), String($0.2)) }
            }
            let live = try await events(scene.jo, after: "\(start)") {
                try await scene.merge(source, into: target)
                try await scene.say("two", in: target, as: scene.gil)
            }
            expectEqual(live.map(\.text), ["one", "two"])
            let id = try require(live.first?.id)
            let resumed = try await events(scene.jo, after: id)
            expectEqual(resumed.map(\.id), [live.last?.id])
            let internalToo = try await events(scene.gil, after: id)
            expectEqual(internalToo.map(\.text), ["secret", "two"])
        }
    }
}
