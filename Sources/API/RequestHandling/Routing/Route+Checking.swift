import Hummingbird

extension Route {
    /// Returns the route with a check that runs after authentication, but before headers and body are validated.
    /// `ConfigRoutes` uses it to refuse the name of a startup setting. Declare a required role in ``Access`` instead.
    package func checkingFirst(_ check: @escaping @Sendable (APIContext) throws -> Void) -> Route {
        Route(self, check)
    }

    private init(_ route: Route, _ check: @escaping @Sendable (APIContext) throws -> Void) {
        operation = route.operation
        guard let next = route.respond else {
            respond = nil
            return
        }
        respond = { request, context, dependencies in
            try check(context)
            return try await next(request, context, dependencies)
        }
    }
}
