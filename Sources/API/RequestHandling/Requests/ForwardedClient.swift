import HTTPTypes
package import Hummingbird

/// Replaces a trusted proxy's address with that of its client. It must run before anything that uses the address.
package struct ForwardedClient: RouterMiddleware {
    package typealias Context = APIContext

    private let proxies: TrustedProxies
    private let unlisted: UnlistedProxies?

    /// - Parameter unlisted: Receives the other hosts that send a forwarding header.
    package init(proxies: TrustedProxies, unlisted: UnlistedProxies?) {
        self.proxies = proxies
        self.unlisted = unlisted
    }

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        guard request.isForwarded, let peer = context.remoteAddress else { return try await next(request, context) }
        guard proxies.trusts(peer: peer) else {
            unlisted?.note(peer)
            return try await next(request, context)
        }
        var context = context
        context.remoteAddress = proxies.client(
            peer: peer,
            forwarded: request.headers[values: .forwardedElements],
            forwardedFor: request.headers[values: .forwardedAddresses]
        )
        return try await next(request, context)
    }
}

extension Request {
    /// Whether the request has a header that proxies add.
    var isForwarded: Bool { headers.contains(.forwardedAddresses) || headers.contains(.forwardedElements) }
}

extension HTTPField.Name {
    static let forwardedElements = HTTPField.Name("Forwarded") ?? .server
    static let forwardedAddresses = HTTPField.Name("X-Forwarded-For") ?? .server
}
