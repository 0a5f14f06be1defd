import HTTPTypes
import HummingbirdTesting
import KVStore
import Logging
import ServiceLifecycle
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// The fast path responds on the connection's thread. Its responses must be indistinguishable from the router's.
@Suite(.timeLimit(.minutes(1))) struct DirectKeyValueTests {
    /// Headers that differ between requests.
    private static let volatileHeaders: Set<HTTPField.Name> = [.requestID, .date, .rateLimit]

    private func withServer(
        _ script: @Sendable (TestServer, TestServer.Client) async throws -> Void
    ) async throws {
        let server = try await TestServer()
        try await server.test(.live) { client async throws in
            // A token's first request goes through the router.
            _ = try await client.send(.get, "/v1/kv/first")
            try await script(server, client)
        }
    }

    /// Checks that both paths respond alike, and returns the response.
    private func sendOnBothPaths(
        _ server: TestServer,
        _ client: TestServer.Client,
        _ method: HTTPRequest.Method,
        _ path: String,
        body: [UInt8]? = nil,
        isDirect: Bool = true
    ) async throws -> APIResponse {
        let before = server.store.directRequests
        let direct = try await client.send(method, path, body: body)
        expectEqual(server.store.directRequests, before + (isDirect ? 1 : 0))
        // An explicit request id bypasses the fast path.
        let routed = try await client.send(method, path, [.requestID: "named"], body: body)
        expectEqual(server.store.directRequests, before + (isDirect ? 1 : 0))
        expectEqual(direct.status, routed.status)
        expectEqual(Self.common(direct), Self.common(routed))
        if direct.status < 400 {
            expectEqual(direct.bytes, routed.bytes)
        } else {
            expectEqual(direct.code, routed.code)
        }
        return direct
    }

    /// The headers that must match, in any order. Versions of writes increase, so they are masked.
    private static func common(_ answer: APIResponse) -> [String: String] {
        var fields: [String: String] = [:]
        for field in answer.headers where !volatileHeaders.contains(field.name) {
            let isVersion = field.name == .eTag && answer.status == 204
            fields[field.name.canonicalName] = isVersion ? "" : field.value
        }
        return answer.status < 400 ? fields : fields.filter { $0.key != "content-length" }
    }

    @Test func responsesMatchOnBothPaths() async throws {
        try await withServer { server, client async throws in
            server.store.set(Array("a/b".utf8), Array("value".utf8))
            let found = try await sendOnBothPaths(server, client, .get, "/v1/kv/a%2Fb")
            expectEqual(found.status, 200)
            expectEqual(found.text, "value")
            expectEqual(found.headers[.server], "gala")
            expectEqual(found.headers[.date]?.hasSuffix(" GMT"), true)
            try await expectEqual(sendOnBothPaths(server, client, .get, "/v1/kv/none").code, "not-found")
            try await expectEqual(sendOnBothPaths(server, client, .put, "/v1/kv/a", body: [1, 2]).status, 204)
            expectEqual(server.store.bytes("a"), [1, 2])
            try await expectEqual(sendOnBothPaths(server, client, .put, "/v1/kv/empty", body: []).status, 204)
            expectEqual(server.store.bytes("empty"), [])
            try await expectEqual(sendOnBothPaths(server, client, .get, "/v1/kv/empty").bytes, [])
            let large = [UInt8](repeating: 7, count: 200_000)
            server.store.set(Array("large".utf8), large)
            try await expectEqual(sendOnBothPaths(server, client, .get, "/v1/kv/large").bytes, large)
        }
    }

    @Test(arguments: [
        KeyValueError.noLeader, .overloaded, .diskFull, .stopping, .outcomeUnknown, .wrongType, .unreadable("it"),
        .invalid(field: "key", rule: "must be another one"),
    ])
    func errorsMatchOnBothPaths(error: KeyValueError) async throws {
        try await withServer { server, client async throws in
            var client = client
            client.contract = nil
            server.store.fail(with: error)
            // `stopping` closes the connection, which the client may notice late.
            for method in [HTTPRequest.Method.get, .put] where error != .stopping {
                let answer = try await sendOnBothPaths(
                    server,
                    client,
                    method,
                    "/v1/kv/a",
                    body: method == .put ? [1] : nil
                )
                expectComparison(answer.status, >=, 400)
                expect(answer.code != nil)
            }
        }
    }

    @Test func unusualRequestsBypassTheFastPath() async throws {
        try await withServer { server, client async throws in
            server.store.set([97], [1])
            try await expectEqual(client.send(.get, "/v1/kv/a?consistency=stale").status, 200)
            try await expectEqual(client.send(.get, "/v1/kv/a", [.ifNoneMatch: "*"]).status, 304)
            try await expectEqual(client.send(.put, "/v1/kv/a", [.ifNoneMatch: "*"], body: [2]).status, 412)
            try await expectEqual(client.send(.get, "/v1/kv").status, 200)
            try await expectEqual(client.send(.get, "/v1/kv/a", [.authorization: "Bearer no"]).status, 401)
            try await expectEqual(client.send(.get, "/v1/kv/a%2").status, 400)
            expectEqual(server.store.directRequests, 0)
        }
    }

    @Test func bothPathsRecordMetrics() async throws {
        try await withServer { _, client async throws in
            for _ in 0..<3 { _ = try await client.send(.put, "/v1/kv/a", body: [1]) }
            let text = try await client.send(.get, "/metrics").text
            expectContains(text, #"gala_http_requests_total{route="/v1/kv/{key}",method="PUT",status="204"} 3"#)
        }
    }

    @Test func responsesKeepTheOrderOfRequests() async throws {
        try await withServer { server, client async throws in
            server.store.hold()
            let port = try require(client.port)
            let received = try await RawConnection.with(port: port) { connection in
                let head = " HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(client.token)\r\n"
                try await connection.send(
                    "PUT /v1/kv/a\(head)Content-Length: 3\r\n\r\none" + "GET /livez\(head)\r\n"
                        + "GET /v1/kv/a\(head)\r\n" + "GET /v1/kv/none\(head)Connection: close\r\n\r\n"
                )
                while server.store.directRequests == 0 {
                    try await Task.sleep(for: .milliseconds(1))
                }
                server.store.releaseHeld()
                return try await connection.receive()
            }
            let statuses = received.matches(of: /HTTP\/1.1 (\d+)/).map { String($0.1) }
            expectEqual(statuses, ["204", "200", "200", "404"])
            expectContains(received, "ok\n")
        }
    }

    /// Opens an idle connection, and waits until `cause` has made the server close it. This shows that the server has
    /// acted on the cause, which a connection with a pending response cannot.
    private static func awaitClose(
        port: Int,
        by cause: @Sendable (inout RawConnection.Conversation) async -> Void
    ) async throws {
        try await RawConnection.with(port: port, sending: "GET /livez HTTP/1.1\r\nHost: a\r\n\r\n") { idle in
            try await idle.receiveSome()
            await cause(&idle)
            _ = try await idle.receive()
        }
    }

    @Test func requestsInFlightCompleteDuringShutdown() async throws {
        let (ports, port) = AsyncStream.makeStream(of: Int.self)
        let server = try await TestServer { port.yield($0) }
        let token = try await server.adminToken()
        let group = ServiceGroup(
            services: [server.service],
            logger: Logger(label: "test") { JSONLogHandler(label: $0, level: .critical) }
        )
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { try await group.run() }
            var arrived = ports.makeAsyncIterator()
            let port = try require(await arrived.next())
            let received = try await RawConnection.with(port: port) { connection in
                let head = " HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\n\r\n"
                try await connection.send("GET /v1/kv/a\(head)")
                _ = try await connection.receive(until: "}")
                server.store.hold()
                try await connection.send("GET /v1/kv/b\(head)")
                while server.store.directRequests == 0 {
                    try await Task.sleep(for: .milliseconds(1))
                }
                try await Self.awaitClose(port: port) { _ in await group.triggerGracefulShutdown() }
                server.store.releaseHeld()
                return try await connection.receive()
            }
            expectEqual(received.matches(of: /HTTP\/1.1 404/).count, 2)
            try await tasks.waitForAll()
        }
    }

    /// Exceeds the socket buffers, so the rest waits for the slow client.
    private static let large = [UInt8](repeating: UInt8(ascii: "#"), count: 16 << 20)

    @Test(arguments: [true, false])
    func largeResponsesAreNotTruncatedOnClose(isDirect: Bool) async throws {
        let (ports, port) = AsyncStream.makeStream(of: Int.self)
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.usesFastPath = isDirect
        // On a stalled host, the client would be disconnected as a slow reader.
        options.transferSeconds = 600
        options.shutdownSeconds = 600
        let server = try await TestServer(options) { port.yield($0) }
        server.store.set([97], Self.large)
        let head = " HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(try await server.adminToken())\r\n\r\n"
        let group = ServiceGroup(
            services: [server.service],
            logger: Logger(label: "test") { JSONLogHandler(label: $0, level: .critical) }
        )
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { try await group.run() }
            var arrived = ports.makeAsyncIterator()
            let port = try require(await arrived.next())
            // First the client half-closes, then the server shuts down during a response.
            for isEnding in [false, true] {
                let received = try await RawConnection.with(port: port) { connection in
                    try await connection.send("GET /v1/kv/b\(head)")
                    _ = try await connection.receive(until: "}")
                    try await connection.send("GET /v1/kv/a\(head)")
                    try await connection.receiveSome()
                    if !isEnding { connection.finish() }
                    try await Self.awaitClose(port: port) { idle in
                        if isEnding { await group.triggerGracefulShutdown() } else { idle.finish() }
                    }
                    return try await connection.receive()
                }
                expectEqual(received.utf8.count { $0 == UInt8(ascii: "#") }, Self.large.count)
            }
            try await tasks.waitForAll()
        }
        expectEqual(server.store.directRequests > 0, isDirect)
    }
}

@Suite struct HTTPDateTests {
    @Test func datesUseTheStandardFormat() {
        expectEqual(HTTPDate.text(784_111_777), "Sun, 06 Nov 1994 08:49:37 GMT")
    }
}
