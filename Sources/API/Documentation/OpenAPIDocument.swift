import APIRequestHandling
import HTTPTypes
import NIOCore

/// The OpenAPI 3.1 document, generated from the route declarations.
///
/// A client that is generated from it must outlive additions to the API, so nothing that a client parses is a closed
/// set. Every error is one `Problem`, whose known codes are in its response's `x-problem-codes`, and a response lists
/// the known values of a member in `x-extensible-enum` instead of `enum`.
struct OpenAPIDocument {
    let chapters: [APIChapter]

    var json: JSON {
        .object([
            ("openapi", .string("3.1.0")),
            ("info", info),
            ("servers", .array([.object([("url", .string("/"))])])),
            (
                "tags",
                .array(chapters.map { .object([("name", .string($0.title)), ("description", .string($0.about))]) })
            ),
            ("paths", paths),
            ("webhooks", webhooks),
            ("components", components),
        ])
    }

    private var info: JSON {
        .object([
            ("title", .string("Gala")), ("version", .string("1")),
            ("summary", .string("Donations and events.")),
            (
                "description",
                .string(Overview.sections.map { "## \($0.title)\n\n\($0.text)" }.joined(separator: "\n\n"))
            ),
        ])
    }

    // MARK: Paths

    private var paths: JSON {
        var order: [String] = []
        var methods: [String: [(name: String, value: JSON)]] = [:]
        for chapter in chapters {
            for operation in chapter.operations {
                if methods[operation.path] == nil { order.append(operation.path) }
                methods[operation.path, default: []].append(
                    (operation.method.rawValue.lowercased(), Self.json(operation, of: chapter))
                )
            }
        }
        return .object(order.map { ($0, .object(methods[$0] ?? [])) })
    }

    private var webhooks: JSON {
        .object(
            chapters.flatMap { chapter in chapter.webhooks.map { ($0.type, .object([("post", $0.json(in: chapter))])) }
            }
        )
    }

    private static func json(_ operation: Operation, of chapter: APIChapter) -> JSON {
        var members: [(name: String, value: JSON)] = [
            ("operationId", .string(operation.id)), ("summary", .string(operation.summary)),
            ("tags", .array([.string(chapter.title)])),
        ]
        if !operation.details.isEmpty { members.append(("description", .string(operation.details))) }
        members.append(("security", operation.security))
        let parameters = operation.parameters
        if !parameters.isEmpty { members.append(("parameters", .array(parameters))) }
        if let body = operation.body {
            let contents = ([body] + body.alternatives).map { body in
                let (schema, example) = body.describe()
                return (body.mediaType, JSON.object([("schema", schema.json), ("example", JSON(example))]))
            }
            members.append(
                (
                    "requestBody",
                    .object([
                        ("required", .bool(body.isRequired)),
                        ("description", .string("At most \(body.bytesLimit) bytes.")),
                        ("content", .object(contents)),
                    ])
                )
            )
        }
        if operation.takesForm { members.append(("requestBody", form)) }
        members.append(("responses", responses(operation)))
        return .object(members)
    }

    /// The form that mail clients send for one-click unsubscription (RFC 8058).
    private static var form: JSON {
        let field = Schema.Member(name: "List-Unsubscribe", schema: .string(), isRequired: false)
        let content = JSON.object([("schema", Schema.object([field]).json)])
        let mediaTypes = ["application/x-www-form-urlencoded", "multipart/form-data"]
        return .object([
            ("required", .bool(false)), ("description", .string("A form. Its content is ignored.")),
            ("content", .object(mediaTypes.map { ($0, content) })),
        ])
    }

    private static func responses(_ operation: Operation) -> JSON {
        // Descriptions with the same status are the media types of one response.
        let all = operation.responses
        let distinct = all.indices.filter { index in !all[..<index].contains { $0.status == all[index].status } }
        var responses = distinct.map { all[$0] }.map { success in
            var members: [(name: String, value: JSON)] = [("description", .string(success.about))]
            let headers = success.headers.map(\.name) + ["X-Request-Id"] + (operation.hasRateLimit ? ["RateLimit"] : [])
            members.append(("headers", .object(headers.map { ($0, .reference("headers", $0)) })))
            var content: [(name: String, value: JSON)] = []
            for form in all where form.status == success.status {
                if let schema = form.schema {
                    content.append((form.mediaType, .object([("schema", schema.json.extensible)])))
                }
            }
            if !content.isEmpty { members.append(("content", .object(content))) }
            return (String(success.status), JSON.object(members))
        }
        for group in ProblemGroup.groups(operation.allProblems)
        where !responses.contains(where: { $0.0 == group.status }) {
            responses.append((group.status, .reference("responses", group.name)))
        }
        return .object(responses.map { ($0.0, $0.1) })
    }

    // MARK: Components

    private var components: JSON {
        let operations = chapters.flatMap(\.operations)
        let requests = operations.compactMap { $0.body?.describe().schema }
        let results = operations.flatMap(\.responses).compactMap(\.schema) + chapters.flatMap(\.webhooks).map(\.body)
        let extensible = ([ProblemGroup.schema] + results).flatMap(\.definitions).map { ($0.name, $0.value.extensible) }
        var names: Set<String> = []
        let schemas = (extensible + requests.flatMap(\.definitions)).filter { names.insert($0.0).inserted }
        var groups: [(name: String, value: JSON)] = []
        var groupNames: Set<String> = []
        for group in operations.flatMap({ ProblemGroup.groups($0.allProblems) })
        where groupNames.insert(group.name).inserted {
            groups.append((group.name, group.response))
        }
        let schemes = [
            Self.bearer("token", format: "JWT", "The accessToken of POST /v1/sessions."),
            Self.bearer("apiKey", format: "gala_…", "The secret of POST /v1/api-keys. Each route lists its scopes."),
        ]
        return .object([
            ("schemas", .object(schemas.map { ($0.0, $0.1) })), ("responses", .object(groups)),
            ("headers", .object(Self.headers)), ("securitySchemes", .object(schemes)),
        ])
    }

    private static func bearer(_ name: String, format: String, _ about: String) -> (name: String, value: JSON) {
        let scheme = JSON.object([
            ("type", .string("http")), ("scheme", .string("bearer")), ("bearerFormat", .string(format)),
            ("description", .string(about)),
        ])
        return (name, scheme)
    }

    private static let headers: [(name: String, value: JSON)] = [
        header("ETag", "The version of the resource, for If-Match and If-None-Match."),
        header("Location", "The URL of the created resource, or of the request's outcome."),
        header("Idempotent-Replayed", "true if this is a replay of an earlier response to the same request."),
        header("X-Request-Id", "Identifies the request in the server's logs. A client may supply its own."),
        header("RateLimit", "The remaining requests (r) and the seconds until the limit resets (t)."),
        header("Retry-After", "The number of seconds to wait before retrying."),
        header("WWW-Authenticate", "The authentication scheme to use."),
    ]

    private static func header(_ name: String, _ about: String) -> (name: String, value: JSON) {
        (name, .object([("description", .string(about)), ("schema", Schema.string().json)]))
    }
}

extension ResponseDescription.Header {
    package var name: String {
        switch self {
        case .eTag: "ETag"
        case .location: "Location"
        case .replayed: "Idempotent-Replayed"
        }
    }
}

extension JSON {
    fileprivate static func reference(_ kind: String, _ name: String) -> JSON {
        .object([("$ref", .string("#/components/\(kind)/\(name)"))])
    }

    /// This schema, with each `enum` turned into a list of the values known so far.
    fileprivate var extensible: JSON {
        switch self {
        case .array(let elements): return .array(elements.map(\.extensible))
        case .object(let members):
            return .object(
                members.map { name, value in
                    if name == "enum", case .array = value {
                        ("x-extensible-enum", value)
                    } else {
                        (name, value.extensible)
                    }
                }
            )
        default: return self
        }
    }

    /// Converts a parsed value.
    init(_ input: JSONInput) {
        switch input {
        case .null: self = .null
        case .bool(let flag): self = .bool(flag)
        case .integer(let number): self = .int(Int(number))
        case .otherNumber(let text), .string(let text): self = .string(text)
        case .array(let elements): self = .array(elements.map { JSON($0) })
        case .object(let members): self = .object(members.map { ($0.name, JSON($0.value)) })
        }
    }
}

// MARK: Problems

/// The problem kinds that share a status.
private struct ProblemGroup {
    let kinds: [ProblemKind]

    var status: String { String(kinds.first?.status ?? 500) }
    /// Distinguishes the group from others with the same status.
    var name: String { ([status] + kinds.map(\.code)).joined(separator: ".") }

    static func groups(_ kinds: [ProblemKind]) -> [ProblemGroup] {
        Dictionary(grouping: kinds, by: \.status).sorted { $0.key < $1.key }.map { ProblemGroup(kinds: $0.value) }
    }

    var response: JSON {
        var headers = ["X-Request-Id"]
        if kinds.contains(where: { [429, 503].contains($0.status) }) { headers.append("Retry-After") }
        if status == "401" { headers.append("WWW-Authenticate") }
        if status == "504" { headers.append("Location") }
        return .object([
            ("description", .string(kinds.map { "`\($0.code)`: \($0.title)" }.joined(separator: "\n\n"))),
            ("headers", .object(headers.map { ($0, .reference("headers", $0)) })),
            ("content", .object([("application/problem+json", .object([("schema", Self.schema.json)]))])),
            ("x-problem-codes", .array(kinds.map { .string($0.code) })),
        ])
    }

    static let schema = Schema.object([
        .init(name: "type", schema: .string(format: "uri"), isRequired: true),
        .init(
            name: "title",
            schema: .string().described("The same for all problems with this code."),
            isRequired: true
        ),
        .init(name: "status", schema: .integer(400...599), isRequired: true),
        .init(
            name: "code",
            schema: .string().described("Stable. Expect codes that you do not know."),
            isRequired: true
        ),
        .init(name: "detail", schema: .string().described("Details about this occurrence."), isRequired: false),
        .init(
            name: "errors",
            schema: .list(
                of: .object([
                    .init(
                        name: "pointer",
                        schema: .string(format: "json-pointer").described("The invalid member of the body."),
                        isRequired: false
                    ),
                    .init(
                        name: "parameter",
                        schema: .string().described("The invalid parameter or header."),
                        isRequired: false
                    ),
                    .init(name: "code", schema: .string(), isRequired: true),
                    .init(name: "detail", schema: .string().described("The violated rule."), isRequired: true),
                    .init(name: "line", schema: .integer().described("In a query, from 1."), isRequired: false),
                    .init(name: "column", schema: .integer().described("In a query, from 1."), isRequired: false),
                ]).named("InvalidValue")
            ),
            isRequired: false
        ),
        .init(
            name: "possible",
            schema: .list(of: .string()).described("With `illegal-transition`: the allowed next states."),
            isRequired: false
        ),
        .init(
            name: "outcome",
            schema: .choice(["refused", "unknown"]).described("Whether the write took effect, if known."),
            isRequired: false
        ),
        .init(
            name: "key",
            schema: .string().described("The key that caused the transaction to be rejected."),
            isRequired: false
        ),
        .init(
            name: "limitBytes",
            schema: .integer().described("With `body-too-large`: the maximum body size."),
            isRequired: false
        ),
        .init(name: "requestId", schema: .string(), isRequired: false),
    ]).named("Problem")
}
