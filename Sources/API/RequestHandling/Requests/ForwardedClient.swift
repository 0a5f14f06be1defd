import HTTPTypes
package import Hummingbird

/// Replaces a trusted proxy's address with that of its client. It must run before anything that uses the address.
package struct ForwardedClient: RouterMiddleware {
    package typealias Context = APIContext

    private let proxies: TrustedProxies

    package init(proxies: TrustedProxies) {
        self.proxies = proxies
    }

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        guard let peer = context.remoteAddress else { return try await next(request, context) }
        var context = context
        context.remoteAddress = proxies.client(
            peer: peer,
            forwarded: request.headers[values: .forwardedElements],
            forwardedFor: request.headers[values: .forwardedAddresses]
        )
        return try await next(request, context)
    }
}

extension HTTPField.Name {
    static let forwardedElements = HTTPField.Name("Forwarded") ?? .server
    static let forwardedAddresses = HTTPField.Name("X-Forwarded-For") ?? .server
}
