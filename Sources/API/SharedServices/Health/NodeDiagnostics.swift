package import APIRequestHandling

/// A ``ClusterInspector`` that also checks the node's certificates and connections, for `galactl doctor`.
///
/// These are not readiness checks: a node that fails one may still serve well, until it needs a new connection.
package protocol NodeDiagnostics: Sendable {
    /// Runs the checks. It does not use the store, because the findings may explain why the store has no leader.
    func diagnostics() async -> [SetupCheck]
}

extension ClusterInspector {
    /// The body of `GET /v1/cluster/diagnostics`.
    package func diagnosticsJSON() async -> JSON {
        let checks = await (self as? any NodeDiagnostics)?.diagnostics() ?? []
        func item(_ check: SetupCheck) -> JSON {
            JSON.object([
                ("name", .string(check.name)), ("status", .string(check.status.rawValue)),
                ("detail", .string(check.detail)),
            ])
        }
        return .object([("checks", .array(checks.map(item)))])
    }
}
