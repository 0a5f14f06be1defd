extension RouteAccess.Part {
    static let backup = Self(table: [
        "GET /v1/backup": .admins, "GET /v1/backup/rows": .admins, "PUT /v1/backup/latest": .admins,
        "GET /v1/backup/changes": .admins, "PUT /v1/backup/follower": .admins, "DELETE /v1/backup/follower": .admins,
        "POST /v1/backup/full-requests": .admins, "POST /v1/backup/drills": .admins,
        "PUT /v1/restore": .admins, "PUT /v1/restore/rows": .admins, "PUT /v1/restore/completion": .admins,
    ])
}
