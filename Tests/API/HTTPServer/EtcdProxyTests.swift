import APISharedServices
import NIOConcurrencyHelpers
import NIOHPACK
import ServiceLifecycle
import TestAssertions
import Testing

@testable import EtcdGateway

/// What a load balancer needs: health checks, and JSON on the connection that carries gRPC.
@Suite(.timeLimit(.minutes(2))) struct EtcdProxyTests {
    @Test func healthFollowsTheNodesReadinessWithoutALogin() async throws {
        let isReady = NIOLockedValueBox(true)
        let readiness = { @Sendable in [ReadinessCheck("disk", holds: isReady.withLockedValue { $0 })] }
        try await EtcdScene.run(readiness: readiness) { scene, etcd in
            try await EtcdScene.serve(etcd, scene) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    let check = "/grpc.health.v1.Health/Check"
                    let watch = client.start("/grpc.health.v1.Health/Watch", Answer())
                    try await expectEqual(client.next(on: watch)[1], 1)
                    try await expectEqual(client.call(check, Answer())[1], 1)
                    try await expectEqual(client.end(of: client.start(check, .key("other")))?.code, .notFound)
                    try await expectEqual(client.get("/health"), #"200 {"health":"true","reason":""}"#)
                    try await expectEqual(client.get("/readyz?verbose"), "200 [+]disk ok\nok\n")

                    isReady.withLockedValue { $0 = false }
                    try await expectEqual(client.next(on: watch)[1], 2)
                    try await expectEqual(client.call(check, Answer())[1], 2)
                    expect(try await client.get("/health").hasPrefix(#"503 {"health":"false""#))
                    try await expectEqual(client.get("/readyz"), "503 [-]disk failed\n")
                    for path in ["/livez", "/readyz?exclude=disk", "/health?serializable=true"] {
                        expect(try await client.get(path).hasPrefix("200"), "\(path)")
                    }
                }
            }
        }
    }

    @Test func jsonAndGRPCShareAConnection() async throws {
        try await EtcdScene.run(namespace: "etcd") { scene, etcd in
            try await EtcdScene.serve(etcd, scene) { port, group in
                try await GRPCTestClient.with(port: port) { client in
                    let watch = client.start("POST", "/v3/watch", json: #"{"create_request": {"key": "YQ=="}}"#)
                    expect(try await client.response(on: watch, upTo: "\n").contains(#""created":true"#))
                    try await client.call("KV/Put", .key("a", "1"))
                    expect(try await client.response(on: watch, upTo: "MQ==").hasPrefix("200"))

                    let large = #"{"key": "Yg==", "value": "\#(String(repeating: "dnZ2", count: 30_000))"}"#
                    expect(try await client.post("/v3/kv/put", large).hasPrefix("200"))
                    try await expectEqual(client.call("KV/Range", .key("b")).list(2)[0].text(5).utf8.count, 90_000)
                    let oversized = String(repeating: " ", count: Body.maxJSONBytes + 1)
                    expect(try await client.post("/v3/kv/put", oversized).contains("request is too large"))
                    expect(try await client.post("/v3/lease/keepalive", #"{"ID": 1}"#).hasPrefix(#"200 {"result""#))
                    expect(try await client.post("/v3/watch", "{}").hasPrefix(#"400 {"error":{"grpc_code":3"#))
                    expect(try await client.post("/v3/maintenance/snapshot", "").contains("galactl backup"))
                    try await expectEqual(client.response(on: client.start("HEAD", "/version")), "501 ")
                    let browser = client.start("POST", "/v3/kv/range", headers: ["origin": "https://example.org"])
                    expect(try await client.response(on: browser).hasPrefix("403"))

                    await group.triggerGracefulShutdown()
                    expect(try await client.response(on: watch).hasSuffix("\n"))
                }
            }
        }
    }
}

extension GRPCTestClient {
    fileprivate func get(_ path: String) async throws -> String { try await response(on: start("GET", path)) }

    fileprivate func post(_ path: String, _ json: String) async throws -> String {
        try await response(on: start("POST", path, json: json))
    }
}
