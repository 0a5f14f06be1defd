import HTTPTypes
package import Hummingbird

/// Has browsers use only HTTPS for this host for a year (RFC 6797). Its subdomains may belong to other services. It is
/// installed only if the node has TLS or the site's URL is `https`.
package struct StrictTransport: RouterMiddleware {
    package typealias Context = APIContext

    package init() {}

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        var response = try await next(request, context)
        response.headers[.strictTransportSecurity] = "max-age=31536000"
        return response
    }
}
