package import APIKit

/// The dependencies of the routes below the site.
package struct CoreServices: Sendable {
    package let sessions: Sessions
    /// Whether operators may run transactions over their keys.
    package let hasTransactions: Bool
    /// Nil on a node without transactions.
    package let platform: (any CorePlatform)?

    package init(sessions: Sessions, hasTransactions: Bool, platform: (any CorePlatform)?) {
        self.sessions = sessions
        self.hasTransactions = hasTransactions
        self.platform = platform
    }
}
