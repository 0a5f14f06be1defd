/// The scopes of middleware to which routes are added, one for each kind of ``Access``.
package struct RouterGroups {
    package let nobody: RouteScope
    package let optional: RouteScope
    package let users: RouteScope
    package let admins: RouteScope

    package init(nobody: RouteScope, optional: RouteScope, users: RouteScope, admins: RouteScope) {
        self.nobody = nobody
        self.optional = optional
        self.users = users
        self.admins = admins
    }

    func group(for access: Access) -> RouteScope {
        switch access {
        case .nobody: nobody
        case .optional: optional
        case .users, .sessions: users
        case .admins: admins
        }
    }

    package func add(_ routes: [Route], _ dependencies: RouteDependencies) {
        var accesses: [String: Access] = [:]
        for route in routes {
            guard let respond = route.respond else { continue }
            let operation = route.operation
            let path = operation.routerPath
            group(for: operation.access).resource(path, [operation.method: { try await respond($0, $1, dependencies) }])
            let known = accesses[path]
            if known.map({ operation.access.isWider(than: $0) }) ?? true { accesses[path] = operation.access }
        }
        for (path, access) in accesses {
            // A 405 needs no authentication, unless the resource is for admins only.
            let group =
                switch access {
                case .nobody: nobody
                case .admins: admins
                default: optional
                }
            group.handleUnsupportedMethods(of: path)
        }
    }
}

extension Access {
    /// Returns whether this policy admits more callers than `other`.
    fileprivate func isWider(than other: Access) -> Bool { width > other.width }

    private var width: Int {
        switch self {
        case .nobody: 3
        case .optional: 2
        case .users, .sessions: 1
        case .admins: 0
        }
    }
}
