import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Sends the same bytes to two servers, with and without the fast path. Their responses must be indistinguishable.
@Suite(.timeLimit(.minutes(2))) struct FastPathEquivalenceTests {
    private struct ServerPair {
        let direct: TestServer
        let routed: TestServer
        let clients: [TestServer.Client]

        /// Returns both servers' responses. `TOKEN` in the input is replaced with the caller's token.
        func receive(_ pieces: [[UInt8]]) async throws -> [String] {
            var received: [String] = []
            for client in clients {
                let port = try require(client.port)
                let text = try await RawConnection.with(port: port) { connection in
                    for piece in pieces { try await connection.send(Self.filled(piece, client.token)) }
                    connection.finish()
                    return try await connection.receive()
                }
                received.append(Self.common(text))
            }
            return received
        }

        private static func filled(_ bytes: [UInt8], _ token: String) -> [UInt8] {
            Array(
                bytes.split(separator: Array("TOKEN".utf8), omittingEmptySubsequences: false).joined(
                    separator: token.utf8
                )
            )
        }

        /// Masks request ids and dates.
        private static func common(_ text: String) -> String {
            text.replacing(/\r\n(X-Request-Id|Date): [^\r]*/, with: { "\r\n\($0.output.1): …" })
                .replacing(/"requestId":"[^"]*"/, with: "…")
        }
    }

    private func withBoth(_ script: @Sendable (ServerPair) async throws -> Void) async throws {
        var options = HTTPOptions.unthrottled
        let direct = try await TestServer(options)
        options.usesFastPath = false
        let routed = try await TestServer(options)
        try await direct.test(.live) { first async throws in
            try await routed.test(.live) { second async throws in
                for client in [first, second] { _ = try await client.send(.put, "/v1/kv/a", body: "value") }
                try await script(ServerPair(direct: direct, routed: routed, clients: [first, second]))
            }
        }
        expectEqual(routed.store.directRequests, 0)
    }

    private static func request(_ line: String, _ fields: String = "", body: String = "") -> [UInt8] {
        let length = body.isEmpty ? "" : "Content-Length: \(body.utf8.count)\r\n"
        return Array("\(line) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer TOKEN\r\n\(fields)\(length)\r\n\(body)".utf8)
    }

    @Test func responsesAreByteIdentical() async throws {
        try await withBoth { both in
            let gift =
                #"{"allocations": [{"eventId": "1", "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}"#
            let requests = [
                Self.request("GET /v1/kv/a"), Self.request("PUT /v1/kv/a", body: "other"), Self.request("GET /v1/kv/a"),
                Self.request("PUT /v1/kv/b"), Self.request("GET /v1/kv/b"), Self.request("GET /v1/kv/none"),
                Self.request("POST /v1/donations", "Idempotency-Key: a\r\n", body: gift),
            ]
            for (number, request) in requests.enumerated() {
                let received = try await both.receive([request])
                expectPrefix(received[0], "HTTP/1.1 ")
                expectEqual(received[0], received[1])
                expectEqual(both.direct.store.directRequests, min(number + 1, 6))
            }
            expectEqual(both.direct.backend.directCommits, 1)
            let errors: [KeyValueError] = [
                .noLeader, .overloaded, .diskFull, .stopping, .outcomeUnknown, .wrongType, .unreadable("it"),
                .conditionFailed(nil), .snapshotTooOld,
            ]
            for error in errors {
                for server in [both.direct, both.routed] { server.store.fail(with: error) }
                let received = try await both.receive([Self.request("PUT /v1/kv/a%20b", body: "1")])
                expectPrefix(received[0], "HTTP/1.1 ")
                expectEqual(received[0], received[1])
            }
        }
    }

    /// Pipelined requests of all kinds, some corrupted and others fragmented.
    @Test(arguments: 0..<6 as Range<UInt64>) func responsesToRandomRequestsAreIdentical(seed: UInt64) async throws {
        try await withBoth { both in
            var requests = RandomRequests(seed: seed)
            for _ in 0..<100 {
                var bytes: [UInt8] = []
                for _ in 0...requests.number(upTo: 4) { bytes += requests.request("Bearer TOKEN") }
                let isDamaged = requests.happens(oneIn: 3)
                if isDamaged { requests.damage(&bytes) }
                // A request that the parser rejects closes the connection, so later fragments could not be sent.
                let mayClose = isDamaged || bytes.contains(Array(RandomRequests.unknownMethod.utf8))
                let pieces = mayClose ? [bytes] : requests.cut(bytes)
                let received = try await both.receive(pieces)
                expectEqual(received[0], received[1], "\(String(decoding: bytes, as: UTF8.self))")
            }
            expectComparison(both.direct.store.directRequests, >, 50)
        }
    }
}
