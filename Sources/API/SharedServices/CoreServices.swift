package import APIRequestHandling

/// The dependencies of the routes that work without the site: the key-value service and the cluster's administration.
package struct CoreServices: Sendable {
    package let sessions: Sessions
    package let inspector: any ClusterInspector
    /// Whether operators may run transactions over their keys.
    package let hasTransactions: Bool
    /// Nil on a node without transactions.
    package let platform: (any CorePlatform)?

    package init(
        sessions: Sessions,
        inspector: any ClusterInspector,
        hasTransactions: Bool,
        platform: (any CorePlatform)?
    ) {
        self.sessions = sessions
        self.inspector = inspector
        self.hasTransactions = hasTransactions
        self.platform = platform
    }
}
