package import DomainAPIKeys
package import HTTPTypes

/// A route's declaration without its handler. Used by the router, the OpenAPI document, the HTML reference and the
/// tests.
package struct Operation: Sendable {
    package let method: HTTPRequest.Method
    /// The path template, such as `/v1/events/{event}`.
    package let path: String
    package let summary: String
    package var details: String
    package let access: Access
    /// Nil if the route refuses a guest's token.
    package var guestAccess: GuestAccess?
    /// An API key needs one of these scopes. If there is none, the route refuses keys.
    package var keyScopes: Set<APIKeyScope> = []
    /// Whether the last path parameter takes the rest of the path, including slashes.
    package var endsInWildcard = false
    package var rate = Rate.usual
    package var key = KeyRule.none
    /// Whether the request must send the expected version in `If-Match`.
    package var hasVersion = false
    /// Whether the route accepts `?at=` to read past state.
    package var acceptsTimestamp = false
    /// Whether the response is one page of a list, so that the route takes `?limit=&cursor=`.
    package var isPage = false
    package var query: [ParameterDescription] = []
    /// Required headers, in addition to those that the other properties imply.
    package var headers: [ParameterDescription] = []
    /// The schemas of path parameters that are not IDs.
    package var texts: [String: Schema] = [:]
    /// Nil if the route takes no body.
    package var body: BodyDescription?
    package var responses: [ResponseDescription]
    /// Problems in addition to those that the other properties imply.
    package var problems: [ProblemKind] = []
    /// Whether a route without a body accepts, and ignores, a form.
    package var takesForm = false
    /// Whether the route accesses the store, which may have no leader.
    package var usesStore = true

    package struct BodyDescription: Sendable {
        package let bytesLimit: Int
        package var mediaType = "application/json"
        package var isRequired = true
        /// Other media types that the route accepts.
        package var alternatives: [BodyDescription] = []
        package let describe: @Sendable () -> (schema: Schema, example: JSONInput)

        package init(
            bytesLimit: Int,
            mediaType: String = "application/json",
            isRequired: Bool = true,
            describe: @escaping @Sendable () -> (schema: Schema, example: JSONInput)
        ) {
            self.bytesLimit = bytesLimit
            self.mediaType = mediaType
            self.isRequired = isRequired
            self.describe = describe
        }
    }

    package init(
        _ endpoint: Endpoint,
        _ summary: String,
        details: String = "",
        for access: Access,
        responses: [ResponseDescription]
    ) {
        method = endpoint.method
        path = endpoint.path
        self.summary = summary
        self.details = details
        self.access = access
        self.responses = responses
    }

    package var endpoint: Endpoint { Endpoint(method: method, path: path) }

    /// The names of the path parameters, in order.
    package var pathNames: [String] {
        path.split(separator: "/").filter { $0.hasPrefix("{") && $0.hasSuffix("}") }.map {
            String($0.dropFirst().dropLast())
        }
    }

    /// The path as the router knows it.
    package var routerPath: String {
        guard endsInWildcard, let start = path.lastIndex(of: "{") else { return path }
        return path[..<start] + "**"
    }

    /// Whether the operation is read-only.
    package var isRead: Bool { method == .get }

    /// Whether the response is a stream of server-sent events.
    package var isFeed: Bool { responses.contains { $0.mediaType == "text/event-stream" } }
}
