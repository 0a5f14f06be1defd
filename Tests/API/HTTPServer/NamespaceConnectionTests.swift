import HTTPTypes
import HummingbirdTesting
import KVService
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// The fast path and server-sent events of namespaces.
@Suite(.timeLimit(.minutes(2))) struct NamespaceConnectionTests {
    @Test func theFastPathChecksScopeNamespacePrefixSpaceAndRevocation() async throws {
        try await NamespaceScene.run(.live) { scene in
            let backend = scene.server.backend
            let key = try await scene.key("read", "write", prefix: "a/")
            let reader = try await scene.key("read")
            let writer = try await scene.key("write")
            let other = try await scene.key("read", "write", of: "other")
            // A key's first request goes through the router.
            for key in [key, reader, writer, other] { try await scene.send("GET ", as: key) }
            try await scene.server.readRevocations()
            let direct = backend.directCommits
            let written = try await scene.send("PUT /kv/a%2F/%FF 1", as: key)
            expectEqual(written.status, 204)
            expectEqual(backend.directCommits, direct + 1)
            // An explicit request id bypasses the fast path.
            for headers in [[:], [.requestID: "named"]] as [HTTPFields] {
                let read = try await scene.send("GET /kv/a//%FF", as: reader, headers)
                expectEqual(read.text, "1")
                expectEqual(read.headers[.eTag], written.headers[.eTag])
            }
            try await expectEqual(scene.send("PUT /kv/a//%FF 2", as: key, [.ifNoneMatch: "*"]).status, 412)
            try await expectEqual(scene.send("PUT /kv/a/1?lease=1 2", as: key).code, "lease-not-found")
            let refused = [
                ("PUT /kv/b 2", key), ("GET /kv/b", key), ("PUT /kv/a/1 2", reader), ("GET /kv/a//%FF", writer),
                ("PUT /kv/a/1 2", other), ("GET /kv/a//%FF", other),
            ]
            for (line, key) in refused { try await expectEqual(scene.send(line, as: key).status, 403, "\(line)") }
            try await expectEqual(
                scene.client.send(.get, "/v1/kv/a", [.authorization: "Bearer \(key.secret)"]).status,
                403
            )
            backend.pressure = NodePressure(tightRanges: [KeyRange([0x00], [0xFF])])
            try await expectEqual(scene.send("PUT /kv/a/1 2", as: key).code, "disk-full")
            backend.pressure = NodePressure()
            try await scene.revoke(key)
            for line in ["PUT /kv/a/1 2", "GET /kv/a//%FF"] {
                try await expectEqual(scene.send(line, as: key).status, 401)
            }
            expectEqual(backend.directCommits, direct + 1)
        }
    }

    @Test func aStreamResumesFromItsLastEventAndEndsWithItsKey() async throws {
        try await NamespaceScene.run(.live) { scene in
            let key = try await scene.key("read", prefix: "a/")
            let ignored = try await scene.text("watchCursor", "GET /kv")
            try await scene.send("PUT /kv/a/before 1")
            let cursor = try await scene.text("watchCursor", "GET /kv")
            let request = """
                GET /v1/namespaces/shop/watch?cursor=\(ignored) HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r
                Authorization: Bearer \(key.secret)\r\nLast-Event-ID: \(cursor)\r\n\r\n
                """
            let stream = try await RawConnection.with(port: try require(scene.client.port), sending: request) {
                connection in
                _ = try await connection.receive(until: "event: progress\ndata: {}\n\n\r\n")
                for name in ["b/outside", "a/seen"] { try await scene.send("PUT /kv/\(name) 1") }
                _ = try await connection.receive(until: "}]}\n\n\r\n")
                try await scene.revoke(key)
                try await scene.send("PUT /kv/a/after 1")
                return try await connection.receive(until: "\r\n0\r\n\r\n")
            }
            expectContains(stream, "id: \(cursor)\n")
            expectContains(stream, "event: error\ndata: ")
            expectEqual(stream.matches(of: /"key":"([^"]*)"/).map(\.1), ["a/seen"])
            expectContains(stream, "unauthenticated")
        }
    }

    @Test func aStalledWatcherHoldsUpNoOther() async throws {
        try await Self.withStalledWatcher(transferSeconds: 600) { scene, view, cursor, written, _ in
            let seen = try await Self.commits(after: cursor, count: written.count, scene)
            expectEqual(seen, written)
            expectComparison(view.load.waiters, >, 0)
        }
    }

    /// Unlike the feeds of the site's pages, which end at 256 KiB.
    @Test func aStreamDeliversEveryCommitHoweverMuchItHasSent() async throws {
        try await Self.withStalledWatcher(transferSeconds: 600, values: 4) { _, _, _, written, connection in
            var events: [String] = []
            while !events.contains(where: { $0.contains(#""timestamp":"\#(written[written.count - 1])""#) }) {
                let count = connection.received.utf8.count
                try await connection.receiveSome()
                try requireComparison(connection.received.utf8.count, >, count, "the stream has ended")
                guard connection.received.utf8.count > written.count * Self.valueBytes / 3 * 4 else { continue }
                events = Self.completeEvents(in: connection.received)
            }
            expectEqual(Self.timestamps(of: events), written)
        }
    }

    @Test func aStalledWatcherIsDisconnectedAndResumesWithoutLoss() async throws {
        try await Self.withStalledWatcher(transferSeconds: 2) { scene, view, cursor, written, connection in
            while view.load.waiters > 0 { try await Task.sleep(for: .milliseconds(20)) }
            let events = Self.completeEvents(in: try await connection.receive())
            let seen = Self.timestamps(of: events)
            let last = events.last?.firstMatch(of: /id: (\S+)/).map { String($0.1) } ?? cursor
            let rest = try await Self.commits(after: last, count: written.count - seen.count, scene)
            expect(!rest.isEmpty)
            expectEqual(seen + rest, written)
        }
    }

    private static let valueBytes = 256 << 10

    private static func timestamps(of events: [String]) -> [String] {
        events.compactMap { $0.firstMatch(of: /"timestamp":"(\d+)"/).map { String($0.1) } }
    }

    /// Opens a stream that is not read, and by default writes more than the sockets can buffer.
    private static func withStalledWatcher(
        transferSeconds: Int64,
        values: Int = 48,
        _ script:
            @Sendable (
                NamespaceScene, NamespaceView, _ cursor: String, _ written: [String], inout RawConnection.Conversation
            ) async throws -> Void
    ) async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.transferSeconds = transferSeconds
        let server = try await TestServer(options)
        try await server.test(.live) { client in
            // Directly, because the short timeout also limits the bodies of requests.
            _ = try await server.platform.namespaces.create("shop", quotaBytes: 1 << 30, maxLeaseSeconds: 60)
            let view = try await server.platform.namespaces.open("shop")
            let scene = NamespaceScene(server: server, client: client)
            let cursor = try await scene.text("watchCursor", "GET /kv")
            let request = """
                GET /v1/namespaces/shop/watch?cursor=\(cursor) HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r
                Authorization: Bearer \(client.token)\r\n\r\n
                """
            try await RawConnection.with(port: try require(client.port), sending: request) { connection in
                try await connection.receiveSome()
                var written: [String] = []
                for _ in 0..<values {
                    let version = try await view.keys.put([UInt8](repeating: 0, count: valueBytes), at: [97])
                    written.append("\(version)")
                }
                try await script(scene, view, cursor, written, &connection)
            }
            // The model's clock stands still, so only a write lets an idle stream notice that its client has gone.
            while view.load.waiters > 0 {
                _ = try await view.keys.put([], at: [97])
                try await Task.sleep(for: .milliseconds(20))
            }
        }
    }

    /// Follows a watch by long polls, and returns the timestamps of its commits.
    private static func commits(after cursor: String, count: Int, _ scene: NamespaceScene) async throws -> [String] {
        var cursor = cursor
        var found = [String]()
        while found.count < count {
            let page = try await scene.send("GET /watch?cursor=\(cursor)").json
            found += page["items"].array?.compactMap { $0["timestamp"].string } ?? []
            cursor = try require(page["nextCursor"].string)
        }
        return found
    }

    /// Returns the beginning of each event that has arrived whole in a chunked response.
    private static func completeEvents(in response: String) -> [String] {
        let parts = Array(response.utf8).split(separator: UInt8(ascii: "\r")).map { $0.dropFirst() }
        let chunks = parts.drop { !$0.isEmpty }.dropFirst().enumerated().filter { $0.offset % 2 == 1 }
        let lines = chunks.flatMap(\.element).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let texts = lines.dropLast().map { String(decoding: $0.prefix(100), as: UTF8.self) }
        return texts.split(separator: "", omittingEmptySubsequences: false).dropLast().map { $0.joined(separator: " ") }
    }
}
