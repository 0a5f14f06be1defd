import HTTPTypes
import HummingbirdTesting
import Logging
import ServiceLifecycle
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Limits and timeouts for misbehaving clients, over real connections.
@Suite(.timeLimit(.minutes(1))) struct LiveTests {
    private func withServer(
        transferSeconds: Int64 = 30,
        idleSeconds: Int64 = 60,
        connectionsLimit: Int = 10_000,
        _ script: @Sendable (Int, String) async throws -> Void
    ) async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.transferSeconds = transferSeconds
        options.idleSeconds = idleSeconds
        options.connectionsLimit = connectionsLimit
        try await TestServer(options).test(.live) { client async throws in
            try await script(try require(client.port), client.token)
        }
    }

    @Test func slowBodiesTimeOut() async throws {
        try await withServer(transferSeconds: 1) { port, token in
            let received = try await RawConnection.with(port: port) { connection in
                try await connection.send(
                    "PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\nContent-Length: 10\r\n\r\nab"
                )
                return try await connection.receive()
            }
            expectPrefix(received, "HTTP/1.1 408 ")
            expectSuffix(received, #""status":408,"code":"request-timeout"}"#)
        }
    }

    /// A slow client must not delay a shutdown.
    @Test func incompleteBodiesAreRejectedOnShutdown() async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.shutdownSeconds = 1
        let (ports, port) = AsyncStream.makeStream(of: Int.self)
        let server = try await TestServer(options) { port.yield($0) }
        let token = try await server.adminToken()
        let group = ServiceGroup(
            services: [server.service],
            logger: Logger(label: "test") { JSONLogHandler(label: $0, level: .critical) }
        )
        let received = try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { try await group.run() }
            var arrived = ports.makeAsyncIterator()
            let received = try await RawConnection.with(port: try require(await arrived.next())) { connection in
                try await connection.send(
                    "PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\nContent-Length: 10\r\n"
                        + "Expect: 100-continue\r\n\r\n"
                )
                _ = try await connection.receive(until: "\r\n\r\n")
                await group.triggerGracefulShutdown()
                return try await connection.receive()
            }
            try await tasks.waitForAll()
            return received
        }
        expectPrefix(received, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503 ")
        expectSuffix(received, #""code":"stopping"}"#)
    }

    @Test func aConnectionThatWaitsForItsTaskIsClosedIfTheServerIsCancelled() async throws {
        let (ports, port) = AsyncStream.makeStream(of: Int.self)
        // Connections are accepted, but get no task until this callback returns.
        let server = try await TestServer(HTTPOptions(host: "127.0.0.1", port: 0)) {
            port.yield($0)
            try? await Task.sleep(for: .seconds(3_600))
        }
        let serving = Task { try await server.service.run() }
        var arrived = ports.makeAsyncIterator()
        let received = try await RawConnection.with(port: try require(await arrived.next())) { connection in
            try await connection.send(
                "POST /v1/users HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\nExpect: 100-continue\r\n\r\n"
            )
            _ = try await connection.receive(until: "\r\n\r\n")
            serving.cancel()
            return try await connection.receive()
        }
        _ = await serving.result
        expectEqual(received, "HTTP/1.1 100 Continue\r\n\r\n")
    }

    @Test func incompleteHeadsTimeOut() async throws {
        try await withServer(idleSeconds: 1) { port, _ in
            let received = try await RawConnection.with(port: port, sending: "GET /livez HTTP/1.1\r\nHost:") {
                try await $0.receive()
            }
            expectEqual(received, "")
        }
    }

    @Test(arguments: ["/v1/kv/a", "/nowhere"]) func idleConnectionsEnd(path: String) async throws {
        try await withServer(idleSeconds: 1) { port, token in
            let request = "GET \(path) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\n\r\n"
            let received = try await RawConnection.with(port: port, sending: request + request) {
                try await $0.receive()
            }
            expectEqual(received.matches(of: /HTTP\/1.1 404/).count, 2)
        }
    }

    @Test func connectionsBeyondTheLimitGet503() async throws {
        try await withServer(connectionsLimit: 2) { port, _ in
            let last = "GET /readyz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
            // The test's own connection may be one of the two.
            try await RawConnection.with(port: port) { first in
                let one = try await first.get("/livez", until: "ok\n")
                try await RawConnection.with(port: port, sending: last) { second in
                    let two = try await second.receive()
                    try await RawConnection.with(port: port, sending: last) { third in
                        let three = try await third.receive()
                        expectPrefix(three, "HTTP/1.1 503 ")
                        expect(three.contains("retry-after: 1") || three.contains("Retry-After: 1"))
                        expectSuffix(three, #""code":"overloaded"}"#)
                    }
                    // The server closes this connection after one response.
                    let probe = "GET /livez HTTP/1.1\r\nHost: a\r\n\r\n"
                    let alive = try await RawConnection.with(port: port, sending: probe) { try await $0.receive() }
                    expectPrefix(alive, "HTTP/1.1 200 ")
                    expectContains(alive.lowercased(), "connection: close")
                    expect(two.hasPrefix("HTTP/1.1 200 ") || two.hasPrefix("HTTP/1.1 503 "))
                }
                expectPrefix(one, "HTTP/1.1 200 ")
            }
        }
    }

    @Test(arguments: [
        "\u{16}\u{3}\u{1}\u{2}\u{0}\r\n\r\n", "GET\r\n\r\n", "GET / HTTP/9.9\r\n\r\n",
        "GET / HTTP/1.1\r\nbad header\r\n\r\n",
        "GET / HTTP/1.1\r\nX: \(String(repeating: "a", count: 40_000))\r\n\r\n",
        "GET /\(String(repeating: "a", count: 40_000)) HTTP/1.1\r\n\r\n",
        "PUT /v1/kv/a HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
        "PUT /v1/kv/a HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
    ])
    func malformedHTTPIsRejectedAndTheServerSurvives(garbage: String) async throws {
        try await withServer { port, _ in
            let received = try await RawConnection.with(port: port) { connection in
                try await connection.send(garbage)
                return try await connection.receive()
            }
            let isRejected =
                received.hasPrefix("HTTP/1.1 400 ") && received.hasSuffix(#""status":400,"code":"malformed"}"#)
            expect(isRejected || received == "", "\(received)")
            let alive = try await RawConnection.with(port: port) { try await $0.get("/livez", until: "ok\n") }
            expectPrefix(alive, "HTTP/1.1 200 ")
        }
    }

    @Test func malformedHTTPGetsAProblemResponse() async throws {
        try await withServer { port, _ in
            let received = try await RawConnection.with(port: port) { connection in
                try await connection.send("GET /livez HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nbad header\r\n\r\n")
                return try await connection.receive()
            }
            expectContains(received, "ok\nHTTP/1.1 400 ")
            expectContains(received.lowercased(), "content-type: application/problem+json\r\n")
            expectSuffix(received, #""status":400,"code":"malformed"}"#)
        }
    }

    @Test func malformedChunksAreAClientError() async throws {
        try await withServer { port, token in
            let received = try await RawConnection.with(port: port) { connection in
                try await connection.send(
                    "PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\n"
                        + "Transfer-Encoding: chunked\r\n\r\nzz\r\nabc\r\n"
                )
                return try await connection.receive()
            }
            expectPrefix(received, "HTTP/1.1 400 ")
            expectContains(received, #""code":"malformed""#)
        }
    }

    @Test func expectContinueIsHonoured() async throws {
        try await withServer { port, token in
            try await RawConnection.with(port: port) { connection in
                try await connection.send(
                    "PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\nContent-Length: 2\r\n"
                        + "Expect: 100-continue\r\nConnection: close\r\n\r\n"
                )
                try await expectEqual(connection.receive(until: "\r\n\r\n"), "HTTP/1.1 100 Continue\r\n\r\n")
                try await connection.send("ab")
                expect(try await connection.receive().contains("HTTP/1.1 204 No Content\r\n"))
            }
        }
    }

    @Test func pipelinedRequestsGetResponsesInOrder() async throws {
        try await withServer { port, token in
            let received = try await RawConnection.with(port: port) { connection in
                let head = " HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\n"
                try await connection.send(
                    "PUT /v1/kv/a\(head)Content-Length: 3\r\n\r\none" + "GET /v1/kv/a\(head)\r\n"
                        + "GET /livez\(head)Connection: close\r\n\r\n"
                )
                return try await connection.receive()
            }
            let statuses = received.matches(of: /HTTP\/1.1 (\d+)/).map { String($0.1) }
            expectEqual(statuses, ["204", "200", "200"])
        }
    }
}

extension RawConnection.Conversation {
    fileprivate mutating func get(_ path: String, until end: String?) async throws -> String {
        let close = end == nil ? "Connection: close\r\n" : ""
        try await send("GET \(path) HTTP/1.1\r\nHost: a\r\n\(close)\r\n")
        return try await receive(until: end)
    }
}
