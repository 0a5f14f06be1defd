import HTTPTypes
import Hummingbird

extension Route {
    /// Creates a route that takes a raw body, such as an email or a signed payload.
    ///
    /// - Parameters:
    ///   - headers: Required headers, for the documentation. The route validates them itself.
    ///   - mediaType: The required media type, in lowercase.
    ///   - schema: The body's schema. Defaults to a string.
    ///   - example: An example body, for the documentation.
    package init<Result: Sendable>(
        _ endpoint: Endpoint,
        _ summary: String,
        details: String = "",
        for access: Access,
        headers: [ParameterDescription] = [],
        bodyBytesLimit: Int,
        mediaType: String,
        schema: Schema = .string(),
        example: JSONInput,
        reply: Reply<Result>,
        problems: [ProblemKind] = [],
        _ run: @escaping @Sendable (Call<RequestBodies.Held>) async throws -> Result
    ) {
        var operation = Operation(endpoint, summary, details: details, for: access, responses: reply.responses)
        operation.headers = headers
        operation.body = Operation.BodyDescription(bytesLimit: bodyBytesLimit, mediaType: mediaType) {
            (schema, example)
        }
        operation.problems = problems
        let validator = RequestValidator(operation)
        self.operation = operation
        respond = { request, context, dependencies in
            let allowance = try validator.allowance(context)
            let parts = try await validator.parts(request, context, dependencies)
            let body = try await validator.bytes(request, dependencies, mediaType)
            let call = Call(request, context, body, nil, parts)
            return try await Self.answer(call, dependencies, allowance, reply, run)
        }
    }
}
