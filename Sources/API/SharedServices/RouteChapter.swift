package import APIRequestHandling

/// A group of routes with its documentation, set-up checks and metrics.
package protocol RouteChapter: Sendable {
    /// The heading of its chapter in the documentation, and its OpenAPI tag. Generated clients derive class names from
    /// tags, so a released title must not change.
    static var title: String { get }
    /// The chapter's introduction, in a few sentences.
    static var about: String { get }
    /// The problem kinds that are specific to this capability.
    static var problems: [ProblemKind] { get }

    var routes: [Route] { get }

    /// Checks the routes' dependencies, for `galactl doctor` and the periodic search for incidents. A group that calls
    /// an external service here must use a short timeout, and be a ``ProbesProvider``.
    func setupChecks() async -> [SetupCheck]

    /// Returns the group's part of `/metrics`, promptly and from memory.
    func metrics() async -> [MetricFamily]
}

extension RouteChapter {
    package func setupChecks() async -> [SetupCheck] { [] }

    package func metrics() async -> [MetricFamily] { [] }
}

/// Routes that need nothing of the site.
package protocol CoreRouteGroup: RouteChapter {
    /// Returns nil if this node does not support the capability.
    init?(_ services: CoreServices)
}
