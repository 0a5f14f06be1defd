import HTTPTypes
// Hummingbird's path matching is public, but only its SPI builds it without a `Router`.
@_spi(Internal) package import Hummingbird

/// Dispatches each request to the resource of a ``RouteTable`` that matches its path.
package struct RouteResponder: HTTPResponder {
    package typealias Context = APIContext

    private let resources: [RoutedResource]
    private let indexes: RouterTrie<Int>
    private let middleware: MiddlewareChain

    package init(_ table: RouteTable) {
        let builder = RouterPathTrieBuilder<Int>()
        for (index, resource) in table.resources.enumerated() { builder.addEntry(resource.path, value: index) }
        resources = table.resources
        indexes = builder.build()
        middleware = table.middleware
    }

    @concurrent package func respond(to request: Request, context: APIContext) async throws -> Response {
        do {
            guard KnownMethods.contains(request.method), let (index, parameters) = indexes.resolve(request.uri.path)
            else { return try await middleware.run(request, context, Self.notFound) }
            var context = context
            context.coreContext.parameters = parameters
            context.coreContext.endpointPath.value = resources[index].path.description
            return try await resources[index].respond(to: request, context)
        } catch let error as any HTTPResponseError {
            return try error.response(from: request, context: context)
        }
    }

    private static let notFound: RouteScope.Handler = { _, context in
        context.coreContext.endpointPath.value = "NotFound"
        throw HTTPError(.notFound)
    }
}

/// A path template with the handlers of its methods.
struct RoutedResource: Sendable {
    struct MethodHandler: Sendable {
        let method: HTTPRequest.Method
        let middleware: MiddlewareChain
        let respond: RouteScope.Handler
    }

    let path: RouterPath
    var handlers: [MethodHandler] = []
    /// Runs before a 405.
    var fallbackMiddleware: MiddlewareChain

    func handler(for method: HTTPRequest.Method) -> MethodHandler? { handlers.first { $0.method == method } }

    func respond(to request: Request, _ context: APIContext) async throws -> Response {
        let isHead = request.method == .head
        guard let handler = handler(for: isHead ? .get : request.method) else {
            let methods = handlers.map(\.method)
            return try await fallbackMiddleware.run(request, context) { _, _ in
                throw Problem.methodNotAllowed(allowed: methods.contains(.get) ? methods + [.head] : methods)
            }
        }
        let response = try await handler.middleware.run(request, context, handler.respond)
        return isHead ? response.createHeadResponse() : context.paced(response)
    }
}

/// Middleware, from the outermost to the innermost.
struct MiddlewareChain: Sendable {
    let all: [any RouterMiddleware<APIContext>]

    @concurrent func run(
        from index: Int = 0,
        _ request: Request,
        _ context: APIContext,
        _ handler: RouteScope.Handler
    ) async throws -> Response {
        guard index < all.count else { return try await handler(request, context) }
        return try await all[index].handle(request, context: context) { request, context in
            try await run(from: index + 1, request, context, handler)
        }
    }
}
