import Hummingbird

extension Route {
    /// Creates a route that reads `call.request.body` itself, as it arrives. It must enforce its own limit.
    ///
    /// - Parameter key: The key in the call has no fingerprint yet. The route adds one.
    package init<Result: Sendable>(
        _ endpoint: Endpoint,
        _ summary: String,
        details: String = "",
        for access: Access,
        key: KeyRule = .none,
        query: [ParameterDescription] = [],
        streamedBody body: Operation.BodyDescription,
        reply: Reply<Result>,
        problems: [ProblemKind] = [],
        _ run: @escaping @Sendable (Call<Void>) async throws -> Result
    ) {
        var operation = Operation(endpoint, summary, details: details, for: access, responses: reply.responses)
        operation.key = key
        operation.query = query
        operation.body = body
        operation.problems = problems
        let validator = RequestValidator(operation)
        self.operation = operation
        respond = { request, context, dependencies in
            let allowance = try validator.allowance(context)
            var parts = try await validator.parts(request, context, dependencies)
            parts.key = try validator.key(request, context, nil)
            return try await Self.answer(Call(request, context, (), nil, parts), dependencies, allowance, reply, run)
        }
    }
}

extension Problem {
    /// The 413 of a route that limits its body itself.
    package static func streamTooLarge(limitBytes: Int) -> Problem { .bodyTooLarge(limitBytes: limitBytes) }
}
