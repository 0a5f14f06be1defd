package import APIRequestHandling

/// A capability that has routes. Declare the conformance in the capability's own folder; no list needs an edit.
package protocol RouteProvider: ProblemProvider {
    static var routeGroups: [any RouteGroup.Type] { get }
}

extension RouteProvider {
    package static var problems: [ProblemKind] { routeGroups.flatMap { $0.problems } }
}

/// Routes that may use all services of the site.
package protocol RouteGroup: RouteChapter {
    /// Returns nil if this node does not support the capability.
    init?(_ services: APIServices)
}

extension RouteGroup where Self: CoreRouteGroup {
    package init?(_ services: APIServices) { self.init(services.core) }
}

/// Routes that exist only on a node with a ``Platform``.
package protocol PlatformRouteGroup: RouteGroup {
    init?(_ services: APIServices, _ platform: Platform)
}

extension PlatformRouteGroup {
    package init?(_ services: APIServices) {
        guard let platform = services.platform else { return nil }
        self.init(services, platform)
    }
}

/// Routes whose only dependency is the ``Platform``. A struct's memberwise initializer meets the requirement.
package protocol SimpleRouteGroup: PlatformRouteGroup {
    init(platform: Platform)
}

extension SimpleRouteGroup {
    package init(_ services: APIServices, _ platform: Platform) { self.init(platform: platform) }
}
