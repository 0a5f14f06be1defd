package import APIRequestHandling
import HTTPTypes
package import Hummingbird

/// Renders errors, such as an unknown path, as pages for browsers. Other clients' errors are left to
/// ``ProblemMiddleware``.
package struct ErrorPageMiddleware: RouterMiddleware {
    package typealias Context = APIContext

    let dispatcher: PageDispatcher

    package init(dispatcher: PageDispatcher) {
        self.dispatcher = dispatcher
    }

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch  where Self.wantsHTML(request) {
            return await dispatcher.problem(error, request, context)
        }
    }

    /// Returns whether to respond with HTML. API routes respond with JSON even to browsers, except for the unsubscribe
    /// links in emails.
    private static func wantsHTML(_ request: Request) -> Bool {
        guard request.headers[.accept]?.contains("text/html") == true else { return false }
        return !request.uri.path.hasPrefix("/v1/") || request.uri.path.hasPrefix("/v1/unsubscribe/")
    }
}
