extension RouteAccess.Part {
    static let consent = Self(
        table: [
            "GET /v1/users/me/invitations": .ownData,
            "POST /v1/users/me/invitations/accept": .ownData,
            "POST /v1/users/me/invitations/decline": .ownData,
        ]
    )
}
