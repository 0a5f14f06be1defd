package import APIRequestHandling

extension PageRoute {
    /// A reason why a form cannot inherit the access rule of a route that it names.
    package enum InheritanceError: Error, Equatable {
        /// The API has no such route.
        case unknownRoute(Endpoint)
        /// The form's page admits guests, and the route does not.
        case closedToGuests(Endpoint)
    }

    /// Returns the same route, whose form has the access rules of the API's routes that it performs.
    ///
    /// The form gets the strictest of their levels. It is never more open than its own page, because a refused form is
    /// shown on that page again. It admits guests only if all of its routes do. The page then says which pass it needs,
    /// because its path may name another object than a route's path. A form without a page takes its routes' pass.
    ///
    /// A submission also counts against its routes' limits per client address. Idempotency keys are not inherited. A
    /// check that depends on a record belongs in the service that the form and its route both call.
    package func inheritingAccess(from declarations: [Endpoint: Operation]) throws(InheritanceError) -> PageRoute {
        var route = self
        var passes: Set<GuestAccess?> = []
        for endpoint in performed {
            guard let operation = declarations[endpoint] else { throw .unknownRoute(endpoint) }
            if guestAccess != nil || admitsGuests, operation.guestAccess == nil { throw .closedToGuests(endpoint) }
            route.sending = max(route.sending, Self.level(of: operation))
            passes.insert(operation.guestAccess)
            if case .addresses(let limit) = operation.rate, !route.addressLimits.contains(where: { $0 === limit }) {
                route.addressLimits.append(limit)
            }
        }
        if show == nil, passes.count == 1, let pass = passes.first { route.guestAccess = pass }
        return route
    }

    private static func level(of operation: Operation) -> Access {
        switch operation.access {
        case .nobody, .optional: .everybody
        case .users: .users
        case .sessions: .sessions
        case .admins: .admins
        }
    }
}
