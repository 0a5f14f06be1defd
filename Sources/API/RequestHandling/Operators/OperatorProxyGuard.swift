import HTTPTypes
package import Hummingbird

/// Hides the operator accounts from logins that a proxy has forwarded, because they have no second factor. A token
/// that an operator already has still works through a proxy.
///
/// The right password then fails like a wrong one, so it cannot be guessed from outside either. The proxy need not be
/// a trusted one: a client that forges the header only locks itself out.
package struct OperatorProxyGuard: RouterMiddleware {
    package typealias Context = APIContext

    @TaskLocal static var isForwarded = false

    package init() {}

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        guard request.isForwarded else { return try await next(request, context) }
        return try await Self.$isForwarded.withValue(true) { try await next(request, context) }
    }
}
