extension RouteAccess.Part {
    static let configuration = Self(table: [
        "DELETE /v1/config/:name": .admins, "GET /v1/config/history": .admins, "POST /v1/config/rollback": .admins,
    ])
}
