import APIRequestHandling
import Hummingbird

/// Finds the route of a path that does not come from the router, such as a stored `Location`.
struct RouteMatcher: Sendable {
    struct Match {
        let route: Route
        let parameters: Parameters
        /// The path, with its query.
        let target: String
    }

    private let routes: [(route: Route, template: [Substring])]

    /// - Parameter routes: Routes with different paths.
    init(_ routes: [Route]) {
        // A literal segment sorts before a parameter, and so takes precedence, as in the router.
        self.routes = routes.sorted { $0.operation.path < $1.operation.path }.map {
            ($0, $0.operation.path.split(separator: "/"))
        }
    }

    func match(_ target: String) -> Match? {
        let segments = target.prefix { $0 != "?" }.split(separator: "/")
        let found = routes.first { $0.template.elementsEqual(segments) { $0 == $1 || $0.hasPrefix("{") } }
        guard let found else { return nil }
        var parameters = Parameters()
        for (name, value) in zip(found.template, segments) where name.hasPrefix("{") {
            parameters[name.dropFirst().dropLast()] = value
        }
        return Match(route: found.route, parameters: parameters, target: target)
    }
}
