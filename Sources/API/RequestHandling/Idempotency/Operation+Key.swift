package import DomainCore
package import Hummingbird

/// Lets middleware compute the idempotency key of a request whose body the route has already read.
extension Operation {
    /// Whether the body is a file instead of JSON.
    package var takesFile: Bool { body.map { $0.mediaType != "application/json" } ?? false }

    /// Returns the request with a JSON body that can be read more than once. A file is left unread.
    package func bufferingBody(of request: Request, _ dependencies: RouteDependencies) async throws -> Request {
        if takesFile { return request }
        let limitBytes = body?.bytesLimit ?? RequestValidator.emptyBodyBytesLimit
        let held = try await dependencies.bodies.read(request, limitBytes: limitBytes)
        return Request(head: request.head, body: RequestBody(buffer: held.buffer))
    }

    /// Returns the key of a request from ``bufferingBody(of:_:)``. Its fingerprint does not cover a file.
    package func key(
        of request: Request,
        _ context: APIContext,
        _ dependencies: RouteDependencies
    ) async throws -> RequestKey? {
        if takesFile { return try key(of: request, context, json: nil) }
        let json = try await RequestValidator(self).json(request, dependencies)
        return try key(of: request, context, json: json)
    }

    /// If this function is inlined, it crashes the optimizer of Swift 6.3 ("While splitting coroutine").
    @inline(never)
    private func key(of request: Request, _ context: APIContext, json: JSONInput?) throws -> RequestKey? {
        try RequestValidator(self).key(request, context, json)
    }
}
