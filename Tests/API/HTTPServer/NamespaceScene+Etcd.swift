import HTTPTypes
import Logging
import ServiceLifecycle
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import EtcdGateway

extension NamespaceScene {
    /// Runs a script with an etcd gateway on the model store, and with the namespace `etcd`.
    static func runWithEtcd(
        namespace: String? = nil,
        readiness: @escaping @Sendable () async -> [ReadinessCheck] = { [] },
        _ script: @Sendable (NamespaceScene, EtcdAPI) async throws -> Void
    ) async throws {
        try await run { scene in
            let body = #"{"name": "etcd", "keyMetadata": true}"#
            try await expectEqual(
                scene.client.send(.post, "/v1/namespaces", body: body).json["keyMetadata"],
                .bool(true)
            )
            var options = EtcdOptions(host: "127.0.0.1", port: 0)
            options.namespace = namespace
            let etcd = EtcdAPI(
                options,
                platform: scene.server.platform,
                authentication: scene.server.service.pageServices.api.sessions.authentication,
                certificateLogins: CertificateLogins(),
                readiness: readiness
            )
            try await script(scene, etcd)
        }
    }

    func serve<Value>(
        _ etcd: EtcdAPI,
        _ script: (_ port: Int, ServiceGroup) async throws -> Value
    ) async throws -> Value {
        let (ports, serving) = AsyncStream.makeStream(of: Int.self)
        let logger = Logger(label: "test") { JSONLogHandler(label: $0, level: .critical) }
        let listener = EtcdListener(etcd, sharing: server.service.resources, logger: logger) {
            serving.yield($0)
        }
        let group = ServiceGroup(services: [listener], logger: logger)
        async let running: Void = group.run()
        let value = try await script(try require(await ports.first { _ in true }), group)
        await group.triggerGracefulShutdown()
        try await running
        return value
    }
}
