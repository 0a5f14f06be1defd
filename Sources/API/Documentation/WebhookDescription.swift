package import APIRequestHandling

/// A type of request that Gala sends to webhooks.
package struct WebhookDescription: Sendable {
    package let type: String
    let summary: String
    /// The body. Types with the same data share its schema, so that a generated client has one model for them.
    package let body: Schema

    package init(_ type: String, _ summary: String, data: Schema) {
        self.type = type
        self.summary = summary
        body = Schema.object([
            .init(name: "type", schema: .string().described("The type of the request."), isRequired: true),
            .init(name: "timestamp", schema: .time, isRequired: true),
            .init(name: "data", schema: data, isRequired: true),
        ]).named((data.name ?? "Test") + "Message")
    }

    /// The operation ID, such as `onTicketCheckedIn`.
    var id: String { "on" + type.split { !$0.isLetter }.map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined() }

    /// The headers of the Standard Webhooks specification.
    static let headers = [
        (name: "webhook-id", about: "The same in every attempt. Use it to discard duplicates."),
        (name: "webhook-timestamp", about: "The time of this attempt, in seconds since 1970."),
        (name: "webhook-signature", about: "`v1,` and a signature. For a day after a new secret: two, with a space."),
    ]

    func json(in chapter: APIChapter) -> JSON {
        let parameters = Self.headers.map { name, about in
            JSON.object([
                ("name", .string(name)), ("in", .string("header")), ("required", .bool(true)),
                ("description", .string(about)), ("schema", Schema.string().json),
            ])
        }
        let content = JSON.object([("application/json", .object([("schema", body.json)]))])
        let responses = [
            ("2XX", "The request is delivered."), ("410", "The webhook is disabled."),
            ("default", "The request is sent again later, for up to three days."),
        ]
        return .object([
            ("operationId", .string(id)), ("summary", .string(summary)), ("tags", .array([.string(chapter.title)])),
            ("parameters", .array(parameters)),
            ("requestBody", .object([("required", .bool(true)), ("content", content)])),
            ("responses", .object(responses.map { ($0, .object([("description", .string($1))])) })),
        ])
    }
}
