package import HTTPTypes
package import Hummingbird

/// Collects a server's resources, for a ``RouteResponder``.
///
/// Hummingbird's `Router` builds a chain of middleware for each method of each path, and has no fallback for the other
/// methods of a path. Here, handlers share their scope's middleware, and a resource responds with 405 by itself.
package final class RouteTable {
    private(set) var resources: [RoutedResource] = []
    private var indexes: [String: Int] = [:]
    /// Runs for every request, also if no resource matches.
    let middleware: MiddlewareChain

    package init(middleware: [any RouterMiddleware<APIContext>] = []) {
        self.middleware = MiddlewareChain(all: middleware)
    }

    /// The scope without further middleware.
    package var root: RouteScope { RouteScope(table: self, middleware: middleware) }

    /// The path templates, in the order in which they were added.
    package var paths: [String] { resources.map(\.path.description) }

    fileprivate func update(_ path: String, in scope: RouteScope, _ change: (inout RoutedResource) -> Void) {
        let index = indexes[path] ?? resources.count
        if index == resources.count {
            indexes[path] = index
            resources.append(RoutedResource(path: RouterPath(path), fallbackMiddleware: scope.middleware))
        }
        change(&resources[index])
    }
}

/// Adds handlers that share their middleware, such as those for admins.
package struct RouteScope {
    package typealias Handler = @Sendable (Request, APIContext) async throws -> Response

    fileprivate let table: RouteTable
    fileprivate let middleware: MiddlewareChain

    /// Returns a scope that runs `inner` after this scope's middleware.
    package func adding(_ inner: any RouterMiddleware<APIContext>...) -> RouteScope {
        RouteScope(table: table, middleware: MiddlewareChain(all: middleware.all + inner))
    }

    /// Adds methods to a resource. `GET` implies `HEAD`, and methods without a handler get a 405.
    package func resource(_ path: String, _ handlers: KeyValuePairs<HTTPRequest.Method, Handler>) {
        table.update(path, in: self) { resource in
            for (method, respond) in handlers {
                precondition(resource.handler(for: method) == nil, "\(method) \(path) has two handlers")
                resource.handlers.append(.init(method: method, middleware: middleware, respond: respond))
            }
        }
    }

    /// Runs this scope's middleware before a resource's 405, instead of that of its first handler.
    func handleUnsupportedMethods(of path: String) {
        table.update(path, in: self) { $0.fallbackMiddleware = middleware }
    }
}
