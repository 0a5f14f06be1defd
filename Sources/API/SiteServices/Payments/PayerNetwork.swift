package import APIRequestHandling
import HTTPTypes
package import Hummingbird

/// Makes the client's network available to the limit on declined cards. It must run after
/// ``ForwardedClient``.
package struct PayerNetwork: RouterMiddleware {
    package typealias Context = APIContext

    package init() {}

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        guard request.method != .get, let address = context.remoteAddress else {
            return try await next(request, context)
        }
        return try await CardTesting.$clientNetwork.withValue(ClientNetwork.name(of: address)) {
            try await next(request, context)
        }
    }
}
