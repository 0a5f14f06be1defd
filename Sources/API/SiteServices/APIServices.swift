package import APIRequestHandling
import Synchronization

/// The dependencies of the capabilities' routes.
package final class APIServices: Sendable {
    package let options: HTTPOptions
    package let sessions: Sessions
    package let inspector: any ClusterInspector
    /// Whether operators may run transactions over their keys.
    package let hasTransactions: Bool
    /// Nil on a node without transactions.
    package let platform: Platform?
    private let limiters = Mutex<[RateLimiter.Policy: RateLimiter]>([:])

    package init(
        options: HTTPOptions,
        sessions: Sessions,
        inspector: any ClusterInspector,
        hasTransactions: Bool,
        platform: Platform?
    ) {
        self.options = options
        self.sessions = sessions
        self.inspector = inspector
        self.hasTransactions = hasTransactions
        self.platform = platform
    }

    /// Nil on a node without transactions.
    package var users: UserAccounts? { sessions.users }

    /// False if the node serves only the ``ClusterPaths``.
    package var hasSite: Bool { options.hasSite }

    package var core: CoreServices {
        CoreServices(sessions: sessions, inspector: inspector, hasTransactions: hasTransactions, platform: platform)
    }

    /// Returns this node's one limiter for a policy, so that a feature's pages and routes share their quota.
    ///
    /// - Parameter setting: A cluster setting that replaces the policy's quota while it is set.
    package func limiter(_ policy: RateLimiter.Policy, quotaFrom setting: Setting<Int>? = nil) -> RateLimiter {
        limiters.withLock { limiters in
            if let known = limiters[policy] { return known }
            let limiter = RateLimiter(policy, now: options.now)
            if let setting { platform?.configuration.settings.observe { limiter.setQuota($0[ifSet: setting]) } }
            limiters[policy] = limiter
            return limiter
        }
    }
}
