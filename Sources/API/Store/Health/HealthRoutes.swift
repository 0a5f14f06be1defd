package import APIRequestHandling
package import APISharedServices
import Hummingbird

/// `/livez`, `/readyz` and `/metrics`, for monitoring. They expose no user data.
package struct HealthRoutes: Sendable {
    /// The name of the readiness check that fails while the data of an earlier release is not migrated.
    package static let migrationCheck = "migrating"

    let cluster: any ClusterInspector
    package let requests: RequestMetrics
    package let budget: MemoryBudget
    let connections: ConnectionCount
    /// Nil on a node without a platform.
    package let maintenance: MaintenanceService?
    /// Nil on a node without a platform.
    package let work: JobService?
    /// Nil on a node without a platform.
    package let verified: VerificationResult?
    let groups: [any RouteChapter]

    package init(
        cluster: any ClusterInspector,
        requests: RequestMetrics,
        budget: MemoryBudget,
        connections: ConnectionCount,
        maintenance: MaintenanceService?,
        work: JobService?,
        verified: VerificationResult?,
        groups: [any RouteChapter]
    ) {
        self.cluster = cluster
        self.requests = requests
        self.budget = budget
        self.connections = connections
        self.maintenance = maintenance
        self.work = work
        self.verified = verified
        self.groups = groups
    }

    /// - Parameter operators: The scope that requires an admin's token or a permitted API key. Only `/metrics` is in it.
    package func add(to router: RouteScope, operators: RouteScope) {
        router.resource("/livez", [.get: { try Self.refusal($0, $1) ?? .text("ok\n") }])
        router.resource("/readyz", [.get: ready])
        operators.resource("/metrics", [.get: metrics])
    }

    /// Returns a 403 if `?client=ADDRESS` differs from the client's address as this node sees it, and otherwise nil. A
    /// proxy thereby finds out whether this node believes the address that it forwards.
    private static func refusal(_ request: Request, _ context: APIContext) throws -> Response? {
        guard let expected = try Query(of: request).text("client"), expected != context.remoteAddress else {
            return nil
        }
        return .text("the client's address is \(context.remoteAddress ?? "unknown")\n", status: .forbidden)
    }

    /// Returns 200 if this node knows a leader for every partition and passes all other readiness checks.
    ///
    /// With `?verbose`, the body has one line per check; that of a migration is always there. `?exclude=NAME` leaves
    /// one out.
    private func ready(_ request: Request, _ context: APIContext) async throws -> Response {
        if let refusal = try Self.refusal(request, context) { return refusal }
        let excluded = try Query(of: request).text("exclude")
        let checks = await cluster.checks().filter { $0.name != excluded }
        let isReady = checks.allSatisfy(\.holds)
        let isVerbose = try Query(of: request).contains("verbose")
        var text = ""
        for check in checks where isVerbose || check.name == Self.migrationCheck {
            let detail = check.detail.isEmpty ? "" : ": " + check.detail
            text += (check.holds ? "[+] " : "[-] ") + check.name + detail + "\n"
        }
        text += isReady ? "ready\n" : "not ready\n"
        return .text(text, status: isReady ? .ok : .serviceUnavailable)
    }

    private func metrics(_ request: Request, _ context: APIContext) async throws -> Response {
        let own = [
            MetricFamily(
                "gala_http_connections",
                .gauge,
                help: "Open connections.",
                value: Double(connections.open)
            ),
            MetricFamily(
                "gala_http_connections_refused_total",
                .counter,
                help: "Connections rejected because of the connection limit.",
                value: Double(connections.refused)
            ),
            MetricFamily(
                "gala_http_held_bytes",
                .gauge,
                help: "Bytes reserved for request bodies and large responses.",
                value: Double(budget.held)
            ),
        ]
        var families =
            requests.families + own + (maintenance?.counts.families ?? [])
            + (await work?.metrics ?? []) + (verified?.families ?? [])
            + (await cluster.healthMetrics()) + (await cluster.metrics())
        for group in groups { families += await group.metrics() }
        return .text(PrometheusText.text(families), type: PrometheusText.mediaType)
    }
}
