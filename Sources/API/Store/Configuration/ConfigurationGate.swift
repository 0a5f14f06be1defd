package import APIRequestHandling
package import APISharedServices
import HTTPTypes
package import Hummingbird
import KVStore

/// Makes a request wait for the cluster's configuration if this node has not read it since it started. If the read
/// fails, the request gets a 503.
///
/// Otherwise a restarted node would briefly serve with the values in its own file.
package struct ConfigurationGate: RouterMiddleware {
    package typealias Context = APIContext

    /// The paths that never wait, with everything below them. Operators need them to find out why the store cannot be
    /// read.
    private static let exemptPaths = [
        "/livez", "/readyz", "/metrics", "/v1/cluster", "/v1/kv", "/v1/kv-transactions", "/v1/sessions", "/.well-known",
        "/docs", "/openapi.json", "/assets", "/sign-in", "/console", "/v1/restore",
    ]

    private let poller: ConfigurationPoller

    package init(_ poller: ConfigurationPoller) { self.poller = poller }

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        if !poller.isLoaded, !Self.isExempt(request.uri.path) {
            do { try await poller.refresh() } catch {
                throw Problem(KeyValueError.noLeader, location: request.uri.path)
            }
        }
        return try await next(request, context)
    }

    static func isExempt(_ path: String) -> Bool {
        exemptPaths.contains { path == $0 || path.hasPrefix($0 + "/") }
    }
}
