import GalaClient
import Synchronization
import TestAssertions
import Testing

@Suite struct ClientTests {
    private static let committed = (200, #"{"outcome": "committed", "timestamp": "7"}"#)
    private static let root = "/v1/namespaces/shop"

    private static func problem(_ status: Int, _ code: String) -> (status: Int, body: String) {
        (status, #"{"type": "urn:gala:problem:\#(code)", "code": "\#(code)", "status": \#(status), "title": "No."}"#)
    }

    /// Runs `body` with a client of scripted nodes. It tries each of them once.
    private func withNodes(
        _ scripts: [ScriptedNode.Script],
        body: (KeyValueClient, [ScriptedNode]) async throws -> Void
    ) async throws {
        let nodes = try scripts.map { try ScriptedNode($0) }
        defer { for node in nodes { node.end() } }
        var options = KeyValueClient.Options()
        options.requestTimeout = .seconds(60)
        options.retryTimeout = .zero
        let endpoints = nodes.map(\.endpoint)
        try await body(KeyValueClient(endpoints: endpoints, namespace: "shop", apiKey: "k", options: options), nodes)
    }

    private func code(of body: () async throws -> some Any) async -> ClientError.Code? {
        do { _ = try await body() } catch { return (error as? ClientError)?.code }
        return nil
    }

    @Test func aWriteIsRepeatedWithItsIDOnTheNextNode() async throws {
        try await withNodes([{ _ in Self.problem(504, "outcome-unknown") }, { _ in Self.committed }]) { client, nodes in
            let version = try await client.put("a", "b")
            expectEqual(version, Timestamp(rawValue: 7))
            expectEqual(nodes[0].receivedBodies, nodes[1].receivedBodies)
            try await client.put("a", "b")
            expectEqual(nodes[0].received.count, 1, "the node that responded is kept")
            expectEqual(Set(nodes[1].receivedBodies).count, 2, "each write has its own id")
        }
    }

    @Test(arguments: [
        (503, 503, "no-leader", "unavailable"), (504, 503, "no-leader", "outcome-unknown"),
        (504, 401, "invalid-token", "outcome-unknown"), (504, 409, "check-failed", "check-failed"),
        (503, 409, "a-later-code", "a-later-code"),
    ])
    func aWriteFailsOnlyIfNoAttemptCanCommit(first: Int, second: Int, last: String, expected: String) async throws {
        try await withNodes([{ _ in Self.problem(first, "first") }, { _ in Self.problem(second, last) }]) { client, _ in
            let code = await code { try await client.put("a", "b") }
            expectEqual(code?.rawValue, expected)
        }
    }

    @Test func aWriteThatTimesOutIsUnknown() async throws {
        let silent = try SilentNode()
        defer { silent.end() }
        var options = KeyValueClient.Options()
        options.requestTimeout = .seconds(1)
        options.retryTimeout = .zero
        let endpoints = ["http://127.0.0.1:\(silent.port)"]
        let client = try KeyValueClient(endpoints: endpoints, namespace: "shop", apiKey: "k", options: options)
        let code = await code { try await client.put("a", "b") }
        expectEqual(code, .outcomeUnknown)
    }

    @Test func aListGoesOnAfterAnEmptyPageAndHasBinaryKeys() async throws {
        let script: ScriptedNode.Script = { request in
            request.hasSuffix("cursor=next")
                ? (
                    200,
                    #"{"items": [{"keyBase64": "/w==", "value": "", "version": "3"}], "at": "9", "watchCursor": "w"}"#
                )
                : (200, #"{"items": [], "nextCursor": "next", "at": "9", "watchCursor": "w"}"#)
        }
        try await withNodes([script]) { client, nodes in
            let listing = try await client.list(.prefix("a+/"))
            expectEqual(listing.entries.map(\.key.bytes), [[0xFF]])
            expectEqual(listing.cursor.rawValue, "w")
            expectContains(nodes[0].received[0], "prefix=a%2B%2F&")
        }
    }

    @Test func aWatchResumesAfterItsLastWholeEventAndThrowsWhenHistoryIsGone() async throws {
        let first = """
            id: c1\nevent: commit\ndata: {"timestamp": "1", "events": [{"key": "a", "value": ""}]}\n
            id: c2\nevent: progress\ndata: {}\n
            id: c3\nevent: commit\ndata: {"timestamp": "3", "ev
            """
        let second = """
            id: c3\nevent: commit\ndata: {"timestamp": "3", "events": [{"key": "a"}]}\n
            event: error\ndata: \(Self.problem(410, "cursor-expired").body)\n\n
            """
        try await withNodes([{ _ in (200, first) }, { _ in (200, second) }]) { client, nodes in
            var values: [ByteString?] = []
            let code = await code {
                for try await commit in try await client.watch(.all, after: Watch.Cursor(rawValue: "c0")) {
                    values += commit.changes.map(\.value)
                }
            }
            expectEqual(values, ["", nil])
            expectEqual(code, .cursorExpired)
            expectEqual(nodes[1].received, ["GET \(Self.root)/watch?prefix=&cursor=c2"])
        }
    }

    @Test(arguments: [(503, "no-leader"), (404, "lease-not-found")])
    func aLeaseThatIsNotRenewedCancelsItsBody(status: Int, refusal: String) async throws {
        let script: ScriptedNode.Script = { request in
            request.hasSuffix("/leases") ? (201, #"{"id": "5", "ttlSeconds": 1}"#) : Self.problem(status, refusal)
        }
        try await withNodes([script]) { client, nodes in
            let code = await code {
                try await client.withLease(ttlSeconds: 300) { lease in
                    try? await Task.sleep(for: .seconds(3_600))
                    expect(!lease.isValid)
                }
            }
            expectEqual(code, .leaseLost)
            expectContains(nodes[0].received, "DELETE \(Self.root)/leases/5")
        }
    }

    @Test func aWaiterKeepsItsLeaseAndItsPositionUntilItGetsTheToken() async throws {
        let refusals = Mutex([Self.problem(409, "lock-held"), Self.problem(504, "outcome-unknown")])
        let script: ScriptedNode.Script = { request in
            guard request.contains("/locks/") else { return (200, #"{"id": "5", "ttlSeconds": 3600}"#) }
            return refusals.withLock { $0.popLast() } ?? (200, #"{"token": "8"}"#)
        }
        try await withNodes([script]) { client, nodes in
            let token = try await client.withLock("a/b", ttlSeconds: 3_600) { $0.token }
            expectEqual(token, Timestamp(rawValue: 8))
            let requests = ["POST /leases"] + Array(repeating: "POST /locks/a%2Fb", count: 3) + ["DELETE /leases/5"]
            expectEqual(nodes[0].received.map { $0.replacing(Self.root, with: "") }, requests)
            expectAll(nodes[0].receivedBodies[1...3]) { $0.contains(#""stayQueued":true"#) }
        }
    }
}
