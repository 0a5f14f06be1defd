package import DomainAccounts
package import DomainCore
package import HTTPTypes
package import Hummingbird
package import KVStore

/// A request with the inputs that its route declares. They are validated before the route runs.
package struct Call<Input: Sendable>: Sendable {
    package let request: Request
    package let context: APIContext
    /// The decoded body. `Void` for a route without a body.
    package let body: Input
    /// The parsed JSON, for routes that need more than the decoded body.
    package let json: JSONInput?
    /// The idempotency key, if the request has one.
    package let key: RequestKey?
    private let expectedVersion: Timestamp?
    private let pageRequest: PageRequest?
    private let snapshotTimestamp: Timestamp?
    private let query: Query?

    init(_ request: Request, _ context: APIContext, _ body: Input, _ json: JSONInput?, _ found: CallParts) {
        self.request = request
        self.context = context
        self.body = body
        self.json = json
        key = found.key
        expectedVersion = found.version
        pageRequest = found.page
        snapshotTimestamp = found.snapshotTimestamp
        query = found.query
    }

    // MARK: Caller

    /// Returns the caller, for domain services.
    package func actor() throws(Problem) -> Actor { try context.actor() }

    package func user() throws(Problem) -> UserID { try context.user() }

    /// Returns the caller and their session, for routes with ``Access/sessions``.
    package func session() throws(Problem) -> (user: UserID, session: SessionID) { try context.sessionUser() }

    /// The client's IP address, or an empty string if the connection has none.
    package var address: String { context.remoteAddress ?? "" }

    // MARK: Parameters

    /// Returns an ID from the path.
    package func id<ID: Identifier>(_ name: String, as type: ID.Type = ID.self) throws(Problem) -> ID {
        try context.id(name)
    }

    /// The `Idempotency-Key` of a route that requires one.
    package var requiredKey: RequestKey {
        guard let key else { preconditionFailure("the route \(request.uri.path) is not declared to require a key") }
        return key
    }

    /// The expected version, from `If-Match`.
    package var version: Timestamp {
        guard let expectedVersion else { preconditionFailure("the route \(request.uri.path) declares no version") }
        return expectedVersion
    }

    /// The requested page, from `?limit=&cursor=`.
    package var page: PageRequest {
        guard let pageRequest else { preconditionFailure("the route \(request.uri.path) is not paginated") }
        return pageRequest
    }

    /// The timestamp from `?at=`, or nil to read the current state.
    package var at: Timestamp? { snapshotTimestamp }

    /// Returns a declared query parameter, or nil if it is absent.
    package func parameter<R: Rule>(_ parameter: QueryParameter<R>) throws(Problem) -> R.Value? {
        guard let query else { preconditionFailure("the route \(request.uri.path) declares no parameters") }
        return try parameter.value(in: query)
    }

    /// The ID of the last event that a feed client received, or nil for a new client.
    package var lastEventID: String? { request.headers[.lastEventID] }
}

/// The parsed inputs of a request, other than its body.
struct CallParts {
    var key: RequestKey?
    var version: Timestamp?
    var page: PageRequest?
    var snapshotTimestamp: Timestamp?
    var query: Query?
}

extension HTTPField.Name {
    package static let lastEventID = HTTPField.Name("Last-Event-ID") ?? .server
}
