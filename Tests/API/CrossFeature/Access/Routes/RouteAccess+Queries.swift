extension RouteAccess.Part {
    static let queries = Self(
        table: ["POST /v1/queries": .ownData],
        bodies: ["POST /v1/queries": #"{"query": "select count(*) from gifts"}"#]
    )
}
