import HTTPTypes
import KVService
import KVStore
import ModelStore
import NIOCore
import ServiceLifecycle
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import EtcdGateway

/// What Gala adds to etcd's protocol, or leaves out. The trial `etcd-answers` compares the rest with etcd itself.
@Suite(.timeLimit(.minutes(2))) struct EtcdGatewayTests {
    /// `a/1`, and `b`.
    private static let inside = #"{"key": "YS8x"}"#
    private static let outside = #"{"key": "Yg=="}"#
    private static let everything = #"{"key": "AA==", "range_end": "AA=="}"#

    @Test func aLoginIsAnAPIKeyWithItsScopesAndPrefix() async throws {
        try await NamespaceScene.runWithEtcd { scene, etcd in
            let key = try await scene.key("read", "write", prefix: "a/", of: "etcd")
            let reader = try await scene.key("read", of: "etcd")
            let writer = try await scene.key("write", of: "etcd")
            let login = await etcd.send(.authenticate, #"{"name": "a", "password": "\#(key.secret)"}"#)
            expectEqual(login.json["token"].string, key.secret)
            await expectEqual(etcd.send(.authenticate, #"{"name": "a", "password": "b"}"#).error, .wrongPassword)
            await expectEqual(etcd.send(.range, Self.inside).error, .noUser)
            await expectEqual(
                etcd.send(.range, Self.inside, as: try await scene.server.adminToken()).error,
                .invalidToken
            )
            await expectNil(etcd.send(.put, Self.inside, as: key.secret).error)
            await expectNil(etcd.send(.put, Self.outside, as: writer.secret).error)
            await expectEqual(etcd.send(.range, Self.everything, as: key.secret).json["count"].string, "1")
            await expectNil(etcd.send(.range, Self.inside, as: "Bearer \(key.secret)").error)
            await expectEqual(etcd.send(.range, Self.inside, as: "Bearer ").error, .invalidToken)
            let refused: [(EtcdEndpoint, String, TestAPIKey)] = [
                (.put, Self.outside, key), (.range, Self.outside, key), (.deleteRange, Self.outside, key),
                (.watch, #"{"create_request": \#(Self.outside)}"#, key), (.put, Self.inside, reader),
                (.grant, #"{"TTL": 5}"#, reader),
                (.transaction, #"{"failure": [{"request_put": \#(Self.inside)}]}"#, reader),
                (.range, Self.inside, writer), (.put, #"{"key": "Yg==", "prev_kv": true}"#, writer),
                (.transaction, #"{"compare": [\#(Self.inside)]}"#, writer),
                (.watch, #"{"create_request": {}}"#, writer),
            ]
            for (endpoint, body, key) in refused {
                await expectEqual(etcd.send(endpoint, body, as: key.secret).error, .permissionDenied, "\(body)")
            }
            let plain = try await scene.key("read", of: "shop")
            await expectEqual(
                etcd.send(.range, Self.inside, as: plain.secret).error?.message.contains("--key-metadata"),
                true
            )
            try await scene.revoke(key)
            await expectEqual(etcd.send(.range, Self.inside, as: key.secret).error, .invalidToken)
        }
    }

    @Test func nothingIsSilentlyIgnored() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { _, etcd in
            let unimplemented: [(EtcdEndpoint?, String)] = [
                (nil, "{}"), (.put, #"{"key": "Yg==", "ttl": 5}"#), (.grant, #"{"TTL": 5, "ID": 7}"#),
                (.transaction, #"{"success": [{"request_put": {"key": "Yg==", "ttl": 5}}]}"#),
                (.watch, #"{"progress_request": {}}"#), (.keepAlive, #"{"ID": 1} {"ID": 2}"#),
            ]
            for (endpoint, body) in unimplemented {
                await expectEqual(etcd.send(endpoint, body).error?.code, .unimplemented, "\(body)")
            }
            let mismatched = #"{"compare": [{"key": "Yg==", "target": "MOD", "version": 1}]}"#
            await expectEqual(etcd.send(.transaction, mismatched).error?.code, .invalidArgument)
            await expectEqual(etcd.send(.range, #"{"key": "Yg==", "sort_order": 3}"#).error?.code, .invalidArgument)
            await expectEqual(etcd.send(.authenticate, #"{"name": "a", "password": "b"}"#).error, .noLogin)
            await expectNil(etcd.send(.range, Self.everything).json["count"].string)
        }
    }

    @Test func aRecoveryCompactsAllEarlierRevisions() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            let revision = try require(await etcd.send(.put, Self.inside).json["header"]["revision"].string)
            scene.server.backend.recoveredAt = try await etcd.service.database.snapshot().timestamp
            await expectEqual(etcd.send(.range, #"{"key": "YS8x", "revision": \#(revision)}"#).error, .compacted)
            let watch = await etcd.send(
                .watch,
                #"{"create_request": {"key": "YS8x", "start_revision": \#(revision)}}"#
            )
            expect(watch.json["result"]["compact_revision"].string != nil)
            await expectEqual(etcd.send(.range, Self.inside).json["count"].string, "1")
        }
    }

    @Test func aWatchHasAChunkForEachMessageAndEndsWithItsKey() async throws {
        try await NamespaceScene.runWithEtcd { scene, etcd in
            let key = try await scene.key("read", of: "etcd")
            let writer = try await scene.key("write", of: "etcd")
            let request = Self.post(
                "/v3alpha/watch",
                #"{"create_request": \#(Self.everything)}"#,
                "Authorization: \(key.secret)"
            )
            let stream = try await scene.serve(etcd) { port, _ in
                try await RawConnection.with(port: port, sending: request) { connection in
                    _ = try await connection.receive(until: "\"created\":true}}\n\r\n")
                    _ = await etcd.send(.put, Self.inside, as: writer.secret)
                    _ = try await connection.receive(until: "}]}}\n\r\n")
                    try await scene.revoke(key)
                    _ = await etcd.send(.put, Self.outside, as: writer.secret)
                    return try await connection.receive(until: "\r\n0\r\n\r\n")
                }
            }
            expectContains(stream, "YS8x")
            expectNotContains(stream, "Yg==")
            expectContains(stream, #""grpc_code":16"#)
        }
    }

    @Test func withoutALoginBrowsersAreRefusedAndAShutdownEndsWatches() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, group in
                let request = Self.post("/v3/kv/put", Self.inside, "Origin: https://example.org")
                let refusal = try await RawConnection.with(port: port, sending: request) {
                    try await $0.receive(until: "}")
                }
                expectPrefix(refusal, "HTTP/1.1 403")
                let watch = Self.post("/v3/watch", #"{"create_request": \#(Self.everything)}"#, "Accept: */*")
                let stream = try await RawConnection.with(port: port, sending: watch) { connection in
                    _ = try await connection.receive(until: "\"created\":true}}\n\r\n")
                    await group.triggerGracefulShutdown()
                    return try await connection.receive()
                }
                expectSuffix(stream, "\r\n0\r\n\r\n")
            }
        }
    }

    private static func post(_ path: String, _ body: String, _ header: String) -> String {
        "POST \(path) HTTP/1.1\r\nHost: a\r\n\(header)\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
    }
}

extension EtcdAPI {
    /// Of a watch, it returns the last message.
    fileprivate func send(
        _ endpoint: EtcdEndpoint?,
        _ body: String,
        as token: String? = nil
    ) async -> (json: ReadJSON, error: EtcdError?) {
        let call = EtcdAPI.Call(endpoint: endpoint, token: token, isFromBrowser: false, peer: Peer(nil, budget: budget))
        var last = JSON.null
        var failure = EtcdError?.none
        do {
            if endpoint == .watch {
                try await JSONStream(self, call, .json(ByteBuffer(string: body))).run { last = $0 }
            } else {
                last = try await reply(to: call, .json(ByteBuffer(string: body))).answer.json
            }
        } catch {
            failure = EtcdError(error)
        }
        return (ReadJSON(Array(last.text.readableBytesView)), failure)
    }
}
