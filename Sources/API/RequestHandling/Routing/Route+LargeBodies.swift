import Hummingbird

extension Route {
    /// Creates a route that takes a large raw body, whose limit is a setting.
    ///
    /// - Parameters:
    ///   - key: The key in the call has no fingerprint yet. The route adds one.
    ///   - headers: Required headers, for the documentation. The route validates them itself.
    ///   - body: For the documentation. The route checks the media type itself.
    ///   - bytesLimit: Returns the limit for a request, or throws to refuse it before its body is read.
    package init<Result: Sendable>(
        _ endpoint: Endpoint,
        _ summary: String,
        details: String = "",
        for access: Access,
        key: KeyRule = .none,
        query: [ParameterDescription] = [],
        headers: [ParameterDescription] = [],
        largeBody body: Operation.BodyDescription,
        bytesLimit: @escaping @Sendable (Call<Void>) throws -> Int,
        reply: Reply<Result>,
        problems: [ProblemKind] = [],
        _ run: @escaping @Sendable (Call<RequestBodies.Large>) async throws -> Result
    ) {
        var operation = Operation(endpoint, summary, details: details, for: access, responses: reply.responses)
        operation.key = key
        operation.query = query
        operation.headers = headers
        operation.body = body
        operation.problems = problems
        let validator = RequestValidator(operation)
        self.operation = operation
        respond = { request, context, dependencies in
            let allowance = try validator.allowance(context)
            var parts = try await validator.parts(request, context, dependencies)
            parts.key = try validator.key(request, context, nil)
            let limit = try bytesLimit(Call(request, context, (), nil, parts))
            let body = try await dependencies.bodies.readLarge(request, limitBytes: limit)
            defer { withExtendedLifetime(body) {} }
            return try await Self.answer(Call(request, context, body, nil, parts), dependencies, allowance, reply, run)
        }
    }
}
