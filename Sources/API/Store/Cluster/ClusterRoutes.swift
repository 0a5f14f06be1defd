package import APIRequestHandling
package import APISharedServices
import HTTPTypes
import Hummingbird
import KVStore

/// `/v1/cluster`: cluster status and administration. Even the status is restricted to admins and to API keys of the
/// cluster, because it reveals addresses and key placement. ``OperatorOperations`` declares the keys' scopes.
package struct ClusterRoutes: Sendable {
    package let inspector: any ClusterInspector
    let cluster: any ClusterOperator
    package let bodies: RequestBodies
    /// Nil on a node without a platform.
    private let site: (any SiteHooks)?
    private let poller: ConfigurationPoller?

    package init(
        inspector: any ClusterInspector,
        cluster: any ClusterOperator,
        bodies: RequestBodies,
        platform: (any CorePlatform)?
    ) {
        self.inspector = inspector
        self.cluster = cluster
        self.bodies = bodies
        site = platform?.siteHooks
        poller = platform?.configurationPoller
    }

    static let bodyBytesLimit = 4 << 10

    package func add(to router: RouteScope) {
        router.resource("/v1/cluster", [.get: status])
        router.resource("/v1/cluster/diagnostics", [.get: diagnostics])
        router.resource("/v1/cluster/partitions/{id}/transfer-leadership", [.post: transferLeadership])
        router.resource("/v1/cluster/partitions/{id}/move", [.post: move])
        router.resource("/v1/cluster/partitions/{id}/split", [.post: split])
        router.resource("/v1/cluster/partitions/{id}/merge", [.post: merge])
        router.resource("/v1/cluster/partitions/{id}/abandon", [.post: abandon])
        router.resource("/v1/cluster/nodes/{id}/drain", [.post: { try await drain($0, $1, true) }])
        router.resource("/v1/cluster/nodes/{id}/undrain", [.post: { try await drain($0, $1, false) }])
        router.resource("/v1/cluster/nodes", [.post: join])
        router.resource("/v1/cluster/nodes/{id}/replace", [.post: replace])
        router.resource("/v1/cluster/nodes/{id}/decommission", [.post: { try await decommission($0, $1, true) }])
        router.resource("/v1/cluster/nodes/{id}/recommission", [.post: { try await decommission($0, $1, false) }])
        router.resource("/v1/cluster/upgrade/finalize", [.post: finalizeUpgrade])
    }

    /// Responds without the store, so that it works while no partition has a leader.
    private func status(_ request: Request, _ context: APIContext) async throws -> Response {
        let report = await inspector.report()
        let json = report.json(isTestMode: await site?.isTestMode == true) { node in
            poller?.version(of: node, askedAt: report.answeredBy) ?? 0
        }
        return .json(json, headers: [.cacheControl: "no-store"])
    }

    private func diagnostics(_ request: Request, _ context: APIContext) async throws -> Response {
        .json(await inspector.diagnosticsJSON(), headers: [.cacheControl: "no-store"])
    }

    /// `{"to"?: "2"}` → 204 once leadership has moved.
    private func transferLeadership(_ request: Request, _ context: APIContext) async throws -> Response {
        let partition = try id(context)
        let body = try await bodies.read(request, limitBytes: Self.bodyBytesLimit)
        var target: UInt64?
        if body.buffer.readableBytes > 0 {
            var members = try BodyMembers(of: request, body.buffer)
            if let text = try members.optionalString("to", bytes: 1...20) {
                guard let number = UInt64(text) else {
                    throw Problem.invalid(pointer: "/to", "must be a node ID as a string")
                }
                target = number
            }
            try members.end()
        }
        try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.transferLeadership(of: partition, to: target)
        }
        return Response(status: .noContent)
    }

    private func drain(_ request: Request, _ context: APIContext, _ isDraining: Bool) async throws -> Response {
        let node = try id(context)
        try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.setDraining(isDraining, node: node)
        }
        return Response(status: .noContent)
    }

    /// Raises the cluster's feature level to the newest one, and succeeds if it is there already. `?lost=` names nodes
    /// that are down for good.
    private func finalizeUpgrade(_ request: Request, _ context: APIContext) async throws -> Response {
        let lost = try Self.lostNodes(request)
        try await perform(request) { () throws(ClusterOperationError) in
            if lost.isEmpty {
                try await cluster.finalizeUpgrade()
            } else {
                try await cluster.finalizeUpgrade(lost: lost)
            }
        }
        return Response(status: .noContent)
    }

    func id(_ context: APIContext) throws(Problem) -> UInt64 {
        guard let id = context.parameters.get("id").flatMap({ UInt64($0) }) else {
            throw .notFound("The id must be a number.")
        }
        return id
    }

    func perform<Value>(
        _ request: Request,
        _ operation: () async throws(ClusterOperationError) -> Value
    ) async throws(Problem) -> Value {
        do throws(ClusterOperationError) {
            return try await operation()
        } catch {
            switch error {
            case .notFound(let message): throw .notFound(message)
            case .refused(let reason):
                throw Problem(
                    status: .conflict,
                    code: "refused",
                    title: "The cluster's state does not allow this operation.",
                    detail: reason
                )
            case .noLeader: throw Problem(KeyValueError.noLeader, location: request.uri.path)
            case .outcomeUnknown: throw Problem(KeyValueError.outcomeUnknown, location: "/v1/cluster")
            }
        }
    }
}
