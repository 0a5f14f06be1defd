extension RouteAccess.Part {
    static let publishing = Self(
        table: [
            "POST /v1/events/:event/publish": .users(foreign: 403), "GET /v1/events/:event/qr": .optionalToken,
            "GET /v1/events/:event/picture": .optionalToken, "PUT /v1/events/:event/picture": .users(foreign: 403),
            "DELETE /v1/events/:event/picture": .users(foreign: 403),
            "GET /v1/organizations/:id/drafts": .users(foreign: 403),
        ]
    )
}
