extension RouteAccess.Part {
    static let guests = Self(table: [
        "POST /v1/guests": .everybody, "POST /v1/guests/sign-in-links": .everybody,
        "POST /v1/guests/sessions": .everybody,
        "GET /v1/guests/me/export": .ownData, "DELETE /v1/guests/me": .ownData,
        "GET /v1/guest-liabilities": .admins, "POST /v1/guest-liabilities/:id/repayments": .admins,
    ])
}
