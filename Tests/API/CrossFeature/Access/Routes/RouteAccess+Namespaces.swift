extension RouteAccess.Part {
    /// `NamespaceAccessTests` has the rules for API keys.
    static let namespaces: Self = {
        let methods = [
            "": "GET PATCH DELETE", "/resumption": "POST", "/kv": "GET DELETE", "/kv/**": "GET PUT DELETE",
            "/transactions": "POST", "/transactions/:id": "GET", "/watch": "GET", "/leases": "GET POST",
            "/leases/:lease": "GET DELETE", "/leases/:lease/renewals": "POST", "/locks": "GET",
            "/locks/**": "GET POST DELETE", "/export": "GET", "/imports": "POST", "/reverts": "POST",
        ]
        var table: [String: RouteAccess] = ["GET /v1/namespaces": .admins, "POST /v1/namespaces": .admins]
        for (path, names) in methods {
            for name in names.split(separator: " ") { table["\(name) /v1/namespaces/:namespace\(path)"] = .admins }
        }
        return Self(table: table)
    }()
}
