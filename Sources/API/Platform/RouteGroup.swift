package import APIKit

/// A capability that has routes. Declare the conformance in the capability's own folder; no list needs an edit.
package protocol RouteProvider: ProblemProvider {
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
