package import APIKit

/// The dependencies of the capabilities' routes.
package final class APIServices: Sendable {
    package let sessions: Sessions
    package let inspector: any ClusterInspector
    /// Limits sign-ups per client address.
    package let signUps: RateLimiter
    /// Limits password reset requests and completions per client address. Shared by the pages and the API.
    package let passwordResets: RateLimiter
    /// Limits wrong promo codes per user. Shared by the pages and the API.
    package let wrongPromoCodes: RateLimiter
    package let wrongGuestPromoCodes: RateLimiter
    /// Limits guests' tokens and sign-in links per client address. Shared by the pages and the API.
    package let guestVisits: RateLimiter
    /// Limits visitors' questions to support per client address. Shared by the pages and the API.
    package let supportQuestions: RateLimiter
    /// Whether operators may run transactions over their keys.
    package let hasTransactions: Bool
    /// Nil on a node without transactions, as is `platform`.
    package let users: UserAccounts?
    package let platform: Platform?
    /// False if the node serves only the ``ClusterPaths``.
    package let hasSite: Bool

    package init(
        sessions: Sessions,
        inspector: any ClusterInspector,
        signUps: RateLimiter,
        passwordResets: RateLimiter,
        wrongPromoCodes: RateLimiter,
        wrongGuestPromoCodes: RateLimiter,
        guestVisits: RateLimiter,
        supportQuestions: RateLimiter,
        hasTransactions: Bool,
        users: UserAccounts?,
        platform: Platform?,
        hasSite: Bool = true
    ) {
        self.sessions = sessions
        self.inspector = inspector
        self.signUps = signUps
        self.passwordResets = passwordResets
        self.wrongPromoCodes = wrongPromoCodes
        self.wrongGuestPromoCodes = wrongGuestPromoCodes
        self.guestVisits = guestVisits
        self.supportQuestions = supportQuestions
        self.hasTransactions = hasTransactions
        self.users = users
        self.platform = platform
        self.hasSite = hasSite
    }

    package var core: CoreServices {
        CoreServices(sessions: sessions, inspector: inspector, hasTransactions: hasTransactions, platform: platform)
    }
}
