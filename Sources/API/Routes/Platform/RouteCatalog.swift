package import APIKit
internal import Domain

/// The route groups of all capabilities, in the order of the documentation's chapters.
package enum RouteCatalog {
    package static let all: [any RouteGroup.Type] =
        Capabilities.all.compactMap { $0 as? any RouteProvider.Type }.flatMap { $0.routeGroups } + shared

    /// Groups that belong to no single domain capability.
    private static let shared: [any RouteGroup.Type] = [
        FeedRoutes.self, OutcomeRoutes.self, JobRoutes.self, ConfigRoutes.self, KeyValueOperations.self,
        OperatorOperations.self, BackupRoutes.self, ClockRoutes.self, BackfillRoutes.self, ComparisonRoutes.self,
        RecoveryRoutes.self,
    ]

    /// Returns the routes and documentation chapters of the capabilities that this node supports.
    package static func routes(
        of groups: [any RouteGroup.Type],
        _ services: APIServices
    ) -> (routes: [Route], chapters: [APIChapter], groups: [any RouteGroup]) {
        var routes: [Route] = []
        var chapters: [APIChapter] = []
        let supported = groups.compactMap { $0.init(services) }
        for group in supported {
            let found = group.routes
            routes += found
            chapters.append(APIChapter(type(of: group).title, type(of: group).about, found))
        }
        if let platform = services.platform {
            let found = SetupRoutes(platform: platform, groups: supported).routes
            routes += found
            chapters.append(APIChapter(SetupRoutes.title, SetupRoutes.about, found))
        }
        let documentation = DocumentationRoutes(chapters)
        return (routes + documentation.routes, documentation.chapters, supported)
    }
}

/// A capability that has routes. Declare the conformance in the capability's own folder; no list needs an edit.
protocol RouteProvider: ProblemProvider {
    static var routeGroups: [any RouteGroup.Type] { get }
}

extension RouteProvider {
    package static var problems: [ProblemKind] { routeGroups.flatMap { $0.problems } }
}

/// The routes of one capability.
package protocol RouteGroup: Sendable {
    /// The heading of its chapter in the documentation, and its OpenAPI tag. Generated clients derive class names from
    /// tags, so a released title must not change.
    static var title: String { get }
    /// The chapter's introduction, in a few sentences.
    static var about: String { get }
    /// The problem kinds that are specific to this capability.
    static var problems: [ProblemKind] { get }

    /// Returns nil if this node does not support the capability.
    init?(_ services: APIServices)

    var routes: [Route] { get }

    /// Checks the routes' dependencies, for `galactl doctor`. It may call an external service, with a short timeout.
    func setupChecks() async -> [SetupCheck]

    /// Returns the group's part of `/metrics`, promptly and from memory.
    func metrics() async -> [MetricFamily]
}

extension RouteGroup {
    package func setupChecks() async -> [SetupCheck] { [] }

    package func metrics() async -> [MetricFamily] { [] }
}

/// The dependencies of the capabilities' routes.
package final class APIServices: Sendable {
    package let sessions: Sessions
    /// Limits sign-ups per client address.
    package let signUps: RateLimiter
    /// Limits password reset requests and completions per client address. Shared by the pages and the API.
    package let passwordResets: RateLimiter
    /// Limits wrong promo codes per user. Shared by the pages and the API.
    let wrongPromoCodes: RateLimiter
    let wrongGuestPromoCodes: RateLimiter
    /// Limits guests' tokens and sign-in links per client address. Shared by the pages and the API.
    package let guestVisits: RateLimiter
    /// Limits visitors' questions to support per client address. Shared by the pages and the API.
    package let supportQuestions: RateLimiter
    /// Whether operators may run transactions over their keys.
    let hasTransactions: Bool
    /// Nil on a node without transactions, as is `platform`.
    package let users: UserAccounts?
    package let platform: Platform?

    package init(
        sessions: Sessions,
        signUps: RateLimiter,
        passwordResets: RateLimiter,
        wrongPromoCodes: RateLimiter,
        wrongGuestPromoCodes: RateLimiter,
        guestVisits: RateLimiter,
        supportQuestions: RateLimiter,
        hasTransactions: Bool,
        users: UserAccounts?,
        platform: Platform?
    ) {
        self.sessions = sessions
        self.signUps = signUps
        self.passwordResets = passwordResets
        self.wrongPromoCodes = wrongPromoCodes
        self.wrongGuestPromoCodes = wrongGuestPromoCodes
        self.guestVisits = guestVisits
        self.supportQuestions = supportQuestions
        self.hasTransactions = hasTransactions
        self.users = users
        self.platform = platform
    }
}
