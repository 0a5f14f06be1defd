extension RouteAccess.Part {
    static let positions = Self(table: ["PUT /v1/users/me/position": .ownData])
}
