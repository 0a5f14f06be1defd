package import DomainAPIKeys
import HTTPTypes
package import Hummingbird
import KVStore

/// One method of one resource. The declaration drives access control, input validation and response serialization. The
/// OpenAPI document, the reference under `/docs` and the tests of all routes read the same declaration.
///
/// Before the handler runs, ``RequestValidator`` checks the caller, the parameters, the body and the idempotency key.
/// The handler gets the results as a ``Call``, calls a domain service, and returns a value that the route's ``Reply``
/// serializes. The handler of a route with an idempotency key passes that key to the service, which records the
/// response in the commit of the change.
///
/// A capability declares its routes as a list, in a ``RouteGroup`` that its ``RouteProvider`` conformance names:
///
///     struct PledgeDraft {
///         let event: EventID
///         let amount: Int64
///         let note: String?
///
///         static func read(_ body: inout Body) -> Self {
///             Self(
///                 event: body.required("eventId", .id()),
///                 amount: body.required("amount", .amount, "Minor units of the event's currency."),
///                 note: body.optional("note", .text(1...500, lines: true))
///             )
///         }
///     }
///
///     static let full = ResponseSchema<Pledge>("Pledge", [
///         .id("id") { $0.id }, .id("eventId") { $0.event }, .integer("amount") { $0.amount },
///         .text("note", .orAbsent) { $0.note }, .time("createdAt") { $0.createdAt },
///     ])
///
///     var routes: [Route] {
///         [
///             Route(.get("/v1/pledges"), "Lists the caller's pledges.", for: .users, reply: .page(Self.full.stored)) {
///                 call in
///                 try await pledges.list(of: call.user(), call.page)
///             },
///             Route(
///                 .post("/v1/pledges"), "Creates a pledge.",
///                 for: .users, key: .required, body: PledgeDraft.read,
///                 reply: .recorded(Self.full), problems: [.eventClosed]
///             ) { call in
///                 try await pledges.make(call.body, by: call.user(), once: call.requiredKey) { pledge in
///                     Self.full.recorded(pledge, location: "/v1/pledges/\(pledge.id)")
///                 }
///             },
///             Route(
///                 .patch("/v1/pledges/{pledge}"), "Updates a pledge.",
///                 for: .users(foreign: 404), hasVersion: true, body: PledgeChange.read,
///                 reply: .stored(Self.full.stored)
///             ) { call in
///                 try await pledges.change(call.id("pledge"), call.body, seen: call.version, by: call.user())
///             },
///         ]
///     }
///
/// Errors thrown by a route become problems: a `DomainError` according to its kind, and a `TransactionError` usually as
/// 503 (no effect) or 504 (unknown outcome). Path parameters are IDs unless `texts` describes them, and a malformed ID
/// gives 404. All methods of a resource must be in the same list, and other methods give 405. The status in `foreign:`
/// is only for tests: the service must itself refuse a request for another user's resource.
package struct Route: Sendable {
    package internal(set) var operation: Operation
    /// Nil for a route that is only documented here.
    package let respond: (@Sendable (Request, APIContext, RouteDependencies) async throws -> Response)?

    /// Documents a route that is added to the router separately.
    package init(described operation: Operation) {
        self.operation = operation
        respond = nil
    }

    /// Creates a route that reads its request and builds its response itself.
    package init(
        _ operation: Operation,
        respond: @escaping @Sendable (Request, APIContext, RouteDependencies) async throws -> Response
    ) {
        self.operation = operation
        self.respond = respond
    }

    /// Returns the route, open to API keys that have any of the scopes.
    package func allowingKeys(_ scopes: APIKeyScope...) -> Route {
        var route = self
        route.operation.keyScopes = Set(scopes)
        return route
    }

    /// Creates a route that takes a JSON body.
    ///
    /// - Parameters:
    ///   - summary: A one-sentence description.
    ///   - details: Further documentation for API users.
    ///   - guests: The guests' tokens that the route accepts; by default none.
    ///   - hasVersion: Whether the request must send the expected version in `If-Match`.
    ///   - acceptsTimestamp: Whether the route accepts `?at=` to read past state.
    ///   - texts: The schemas of path parameters that are not IDs.
    ///   - isBodyOptional: Whether an empty body is read as `{}`.
    ///   - body: Reads the body. See ``Body``.
    ///   - problems: Problems in addition to those that the declaration implies.
    package init<Input: Sendable, Result: Sendable>(
        _ endpoint: Endpoint,
        _ summary: String,
        details: String = "",
        for access: Access,
        guests: GuestAccess? = nil,
        rate: Rate = .usual,
        key: KeyRule = .none,
        hasVersion: Bool = false,
        acceptsTimestamp: Bool = false,
        query: [any DescribedParameter] = [],
        texts: [String: Schema] = [:],
        bodyBytesLimit: Int = 16 << 10,
        isBodyOptional: Bool = false,
        body: @escaping @Sendable (inout Body) -> Input,
        reply: Reply<Result>,
        problems: [ProblemKind] = [],
        _ run: @escaping @Sendable (Call<Input>) async throws -> Result
    ) {
        var operation = Operation(endpoint, summary, details: details, for: access, responses: reply.responses)
        operation.guestAccess = guests
        operation.rate = rate
        operation.key = key
        operation.hasVersion = hasVersion
        operation.acceptsTimestamp = acceptsTimestamp
        operation.isPage = reply.isPage
        operation.query = query.map(\.description)
        operation.texts = texts
        operation.body = Operation.BodyDescription(bytesLimit: bodyBytesLimit) { Body.describe(body) }
        operation.body?.isRequired = !isBodyOptional
        operation.problems = problems
        self.init(operation, reply, run) { json throws(Problem) in
            guard let json = json ?? (isBodyOptional ? .object([]) : nil) else {
                throw .malformedJSON("The body is empty.")
            }
            var errors = ValidationErrors()
            guard let input = Body.read(json, &errors, body) else { throw .invalid(errors.all) }
            return input
        }
    }

    /// Creates a route without a body. A mutating route also accepts `{}`, because some clients cannot send an empty
    /// body.
    ///
    /// - Parameter takesForm: Whether to accept, and ignore, a form.
    package init<Result: Sendable>(
        _ endpoint: Endpoint,
        _ summary: String,
        details: String = "",
        for access: Access,
        guests: GuestAccess? = nil,
        rate: Rate = .usual,
        key: KeyRule = .none,
        hasVersion: Bool = false,
        acceptsTimestamp: Bool = false,
        query: [any DescribedParameter] = [],
        texts: [String: Schema] = [:],
        usesStore: Bool = true,
        takesForm: Bool = false,
        reply: Reply<Result>,
        problems: [ProblemKind] = [],
        _ run: @escaping @Sendable (Call<Void>) async throws -> Result
    ) {
        var operation = Operation(endpoint, summary, details: details, for: access, responses: reply.responses)
        operation.guestAccess = guests
        operation.rate = rate
        operation.key = key
        operation.hasVersion = hasVersion
        operation.acceptsTimestamp = acceptsTimestamp
        operation.isPage = reply.isPage
        operation.query = query.map(\.description)
        operation.texts = texts
        operation.usesStore = usesStore
        operation.takesForm = takesForm
        operation.problems = problems
        self.init(operation, reply, run) { json throws(Problem) in
            guard let json else { return }
            var errors = ValidationErrors()
            guard Body.read(json, &errors, { _ in }) != nil else { throw .invalid(errors.all) }
        }
    }

    private init<Input: Sendable, Result: Sendable>(
        _ operation: Operation,
        _ reply: Reply<Result>,
        _ run: @escaping @Sendable (Call<Input>) async throws -> Result,
        _ input: @escaping @Sendable (JSONInput?) throws(Problem) -> Input
    ) {
        let validator = RequestValidator(operation)
        self.operation = operation
        respond = { request, context, dependencies in
            let allowance = try validator.allowance(context)
            var parts = try await validator.parts(request, context, dependencies)
            let json = try await validator.json(request, dependencies)
            parts.key = try validator.key(request, context, json)
            let call = Call(request, context, try input(json), json, parts)
            return try await Self.answer(call, dependencies, allowance, reply, run)
        }
    }

    /// Runs a route's handler and builds the response.
    package static func answer<Input: Sendable, Result: Sendable>(
        _ call: Call<Input>,
        _ dependencies: RouteDependencies,
        _ allowance: RateLimiter.Allowance?,
        _ reply: Reply<Result>,
        _ run: @Sendable (Call<Input>) async throws -> Result
    ) async throws -> Response {
        let result: Result
        do {
            result = try await run(call)
        } catch let error as TransactionError {
            let location = call.key.map(OutcomeURL.path) ?? OutcomeURL.resource(of: call.request.uri.path)
            throw Problem(error, location: location)
        }
        let replyContext = ReplyContext(
            request: call.request,
            budget: dependencies.bodies.budget,
            close: call.context.closeConnection
        )
        var response = try reply.response(result, replyContext)
        allowance?.add(to: &response.headers)
        return response
    }
}

/// The dependencies that all routes share.
package struct RouteDependencies: Sendable {
    package let bodies: RequestBodies
    /// Nil on a node without transactions, where no route accepts `?at=`.
    let timestamps: TimestampResolver?

    package init(bodies: RequestBodies, timestamps: TimestampResolver?) {
        self.bodies = bodies
        self.timestamps = timestamps
    }
}
