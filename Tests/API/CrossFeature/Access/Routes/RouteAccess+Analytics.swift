extension RouteAccess.Part {
    static let analytics = Self(table: [
        "GET /v1/organizations/:id/dashboard": .users(foreign: 403),
        "GET /v1/organizations/:id/dashboard/feed": .users(foreign: 403),
        "GET /v1/events/:event/analytics": .users(foreign: 403),
    ])
}
