/// The routes and pages that a node serves without the site: the key-value service, and the cluster's administration.
///
/// A group's route or page that is not listed belongs to the site, so a new capability is off there by default. Routes
/// outside the groups, such as `/openapi.json` and the assets, are served without being listed.
package enum ClusterPaths {
    /// Paths that are served with everything below them.
    private static let trees = [
        "/v1/kv", "/v1/kv-transactions", "/v1/namespaces", "/v1/api-keys", "/v1/cluster", "/v1/config", "/v1/jobs",
        "/v1/backup", "/v1/restore", "/v1/verify", "/v1/sessions", "/v1/users/me/second-factor",
        "/.well-known/jwks.json", "/livez", "/readyz", "/metrics", "/docs", "/v1/security-log", "/console/security-log",
        "/sign-in", "/sign-out", "/me/password", "/me/sessions", "/me/second-factor", "/manifest.webmanifest",
        "/console/namespaces", "/console/cluster", "/console/live", "/console/nodes", "/console/jobs",
        "/console/settings", "/console/checks",
    ]

    /// Paths that are served only if they match exactly.
    private static let leaves: Set = [
        "/v1/users", "/v1/users/me", "/v1/users/me/password", "/v1/users/me/export", "/v1/users/{id}",
        "/v1/users/{id}/roles", "/v1/users/{id}/sessions", "/v1/users/{id}/second-factor", "/v1/users/{id}/export",
        "/v1/users/{id}/erasure", "/me/settings", "/console",
    ]

    /// - Parameter pattern: A route's path, such as `/v1/users/{id}`.
    package static func contains(_ pattern: String) -> Bool {
        leaves.contains(pattern) || trees.contains { pattern == $0 || pattern.hasPrefix($0 + "/") }
    }
}
