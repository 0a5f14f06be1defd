package import APIRequestHandling
import Domain
import HTTPTypes
import Hummingbird

/// The web pages. They use the same services as the API routes, but are not part of the API.
package enum Pages {
    static let all = Assembly.parts(as: (any PageFeature.Type).self).flatMap { $0.pageGroups }

    /// Documented API routes that respond with pages.
    package static var routeGroups: [any RouteGroup.Type] {
        Assembly.parts(as: (any PageProvider.Type).self).flatMap { $0.pageRouteGroups }
    }

    static func routes(_ services: PageServices) -> [PageRoute] {
        let declared = all.compactMap { $0.init(services) }.flatMap(\.routes)
        let served =
            services.api.hasSite ? declared : declared.filter { ClusterPaths.contains($0.path) } + entrancesWithoutSite
        return served.map { route in
            do {
                return try route.inheritingAccess(from: services.declarations)
            } catch {
                preconditionFailure("The form of \(route.path) cannot inherit its access rule: \(error)")
            }
        }
    }

    /// The redirects that replace the start page and the user's page on a node without the site.
    private static let entrancesWithoutSite = [
        PageRoute("/", show: { _ in .redirect("/console") }),
        PageRoute("/me", for: .users, show: { .redirect((try? $0.session()) == nil ? "/console" : "/me/settings") }),
    ]

    /// Adds the routes of all pages and assets to a router.
    package static func add(to router: RouteScope, _ services: PageServices, _ dispatcher: PageDispatcher) {
        router.resource(PageAssets.path, [.get: { _, context in try PageAssets.response(context) }])
        for route in routes(services) {
            let handler: RouteScope.Handler = { await dispatcher.respond(to: route, $0, $1) }
            if route.show != nil { router.resource(route.path, [.get: handler]) }
            if route.send != nil { router.resource(route.path, [.post: handler]) }
        }
    }
}
