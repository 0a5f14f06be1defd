import APISharedServices
import NIOConcurrencyHelpers
import NIOHPACK
import ServiceLifecycle
import TestAssertions
import Testing

@testable import APITestSupport
@testable import EtcdGateway

/// What a load balancer needs: health checks, and JSON on the connection that carries gRPC.
@Suite(.timeLimit(.minutes(2))) struct EtcdProxyTests {
    private typealias Response = GRPCTestClient.Response

    @Test func healthFollowsTheNodesReadinessWithoutALogin() async throws {
        let isReady = NIOLockedValueBox(true)
        let readiness = { @Sendable in [ReadinessCheck("disk", holds: isReady.withLockedValue { $0 })] }
        try await NamespaceScene.runWithEtcd(readiness: readiness) { scene, etcd in
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    let check = "/grpc.health.v1.Health/Check"
                    let watch = client.start("/grpc.health.v1.Health/Watch", Answer())
                    try await expectEqual(client.next(on: watch)[1], 1)
                    try await expectEqual(client.call(check, Answer())[1], 1)
                    try await expectEqual(client.end(of: client.start(check, .key("other")))?.code, .notFound)
                    try await expectEqual(
                        client.get("/health"),
                        Response(status: 200, body: #"{"health":"true","reason":""}"#)
                    )
                    try await expectEqual(
                        client.get("/readyz?verbose"),
                        Response(status: 200, body: "[+]disk ok\nok\n")
                    )

                    isReady.withLockedValue { $0 = false }
                    try await expectEqual(client.next(on: watch)[1], 2)
                    try await expectEqual(client.call(check, Answer())[1], 2)
                    let unhealthy = try await client.get("/health")
                    expectEqual(unhealthy.status, 503)
                    expectPrefix(unhealthy.body, #"{"health":"false""#)
                    try await expectEqual(client.get("/readyz"), Response(status: 503, body: "[-]disk failed\n"))
                    for path in ["/livez", "/readyz?exclude=disk", "/health?serializable=true"] {
                        try await expectEqual(client.get(path).status, 200, "\(path)")
                    }
                }
            }
        }
    }

    @Test func jsonAndGRPCShareAConnection() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, group in
                try await GRPCTestClient.with(port: port) { client in
                    let watch = client.start("POST", "/v3/watch", json: #"{"create_request": {"key": "YQ=="}}"#)
                    try await expectContains(client.response(on: watch, upTo: "\n").body, #""created":true"#)
                    try await client.call("KV/Put", .key("a", "1"))
                    try await expectEqual(client.response(on: watch, upTo: "MQ==").status, 200)

                    let large = #"{"key": "Yg==", "value": "\#(String(repeating: "dnZ2", count: 30_000))"}"#
                    try await expectEqual(client.post("/v3/kv/put", large).status, 200)
                    try await expectEqual(client.call("KV/Range", .key("b")).list(2)[0].text(5).utf8.count, 90_000)
                    let oversized = String(repeating: " ", count: Body.maxJSONBytes + 1)
                    try await expectContains(client.post("/v3/kv/put", oversized).body, "request is too large")
                    let renewal = try await client.post("/v3/lease/keepalive", #"{"ID": 1}"#)
                    expectEqual(renewal.status, 200)
                    expectPrefix(renewal.body, #"{"result""#)
                    let emptyWatch = try await client.post("/v3/watch", "{}")
                    expectEqual(emptyWatch.status, 400)
                    expectPrefix(emptyWatch.body, #"{"error":{"grpc_code":3"#)
                    try await expectContains(client.post("/v3/maintenance/snapshot", "").body, "galactl backup")
                    try await expectEqual(
                        client.response(on: client.start("HEAD", "/version")),
                        Response(status: 501, body: "")
                    )
                    let browser = client.start("POST", "/v3/kv/range", headers: ["origin": "https://example.org"])
                    try await expectEqual(client.response(on: browser).status, 403)

                    await group.triggerGracefulShutdown()
                    try await expectSuffix(client.response(on: watch).body, "\n")
                }
            }
        }
    }
}

extension GRPCTestClient {
    fileprivate func get(_ path: String) async throws -> Response { try await response(on: start("GET", path)) }

    fileprivate func post(_ path: String, _ json: String) async throws -> Response {
        try await response(on: start("POST", path, json: json))
    }
}
