package import HTTPTypes
package import Hummingbird
import NIOConcurrencyHelpers
import NIOCore

/// Compresses text responses to GET requests with gzip.
///
/// The length of a compressed response can reveal a secret in it to an attacker who makes a browser send many requests
/// with chosen input (BREACH). A response to a request with cookies is therefore not compressed if another site caused
/// the request, or if it is too sensitive to be stored. Otherwise it gets padding of a random length, for browsers that
/// do not say where a request comes from. No other site can make a client send a bearer token.
///
/// Also not compressed: feeds, downloads, and resources whose `ETag` clients send in `If-Match`,
/// because a compressed representation needs another tag.
package struct ResponseCompression: RouterMiddleware {
    package typealias Context = APIContext

    /// The sizes of the bodies that are compressed. A smaller body fits into one packet anyway.
    private static let bodyBytes = 1_024...(4 << 20)
    private static let paddingBytes = 1...100
    private static let staticBodiesLimit = 256
    private static let textTypes = [
        "text/", "application/json", "application/problem+json", "application/manifest+json", "image/svg+xml",
    ]
    /// Paths that are compressed although they have an `ETag`. Their tags are digests, which only validate caches.
    private static let documentPaths = ["/openapi.json", "/docs"]

    private let budget: MemoryBudget
    /// The bodies that change only with the program, by path.
    private let staticBodies = NIOLockedValueBox([String: ByteBuffer]())

    package init(budget: MemoryBudget) { self.budget = budget }

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        var response = try await next(request, context)
        guard request.method == .get, Self.isCompressible(response, request) else { return response }
        response.headers[.vary] = response.headers[.vary].map { $0 + ", Accept-Encoding" } ?? "Accept-Encoding"
        guard Self.acceptsGzip(request.headers[.acceptEncoding]), !Self.mayRevealSecret(response, request) else {
            return response
        }
        let path = request.uri.path
        let isStatic = Self.isStatic(response, at: path)
        var compressed = isStatic ? staticBodies.withLockedValue { $0[path] } : nil
        if compressed == nil {
            let body = try await response.body.collected()
            let padding = !isStatic && request.headers.contains(.cookie) ? Int.random(in: Self.paddingBytes) : 0
            compressed = Gzip.compress(body, level: isStatic ? .smallest : .fastest, paddingBytes: padding)
            if isStatic, let compressed {
                staticBodies.withLockedValue { if $0.count < Self.staticBodiesLimit { $0[path] = compressed } }
            }
        }
        guard let compressed else { throw Problem.overloaded("There is no memory to compress the response.") }
        response.body = try .counted(compressed, against: budget)
        response.headers[.contentEncoding] = "gzip"
        response.headers[.eTag] = response.headers[.eTag].map { "W/" + $0 }
        return response
    }

    /// Whether the body is the same until the next release. The same path can return an error page, as during a restore.
    private static func isStatic(_ response: Response, at path: String) -> Bool {
        guard response.status == .ok else { return false }
        return documentPaths.contains(path)
            || path.hasPrefix("/assets/") && response.headers[.cacheControl]?.hasSuffix("immutable") == true
    }

    private static func isCompressible(_ response: Response, _ request: Request) -> Bool {
        let headers = response.headers
        guard let length = response.body.contentLength, bodyBytes.contains(length), let type = headers[.contentType],
            textTypes.contains(where: { type.utf8.starts(with: $0.utf8) })
        else { return false }
        // A compressed copy for each watcher would count against the site's memory, and not against the namespace's.
        if length > ResponseBody.partBytes, request.uri.path.hasPrefix("/v1/namespaces/") { return false }
        return response.status != .partialContent && !headers.contains(.contentEncoding)
            && !headers.contains(.contentDisposition)
            && (!headers.contains(.eTag) || documentPaths.contains(request.uri.path))
    }

    static func acceptsGzip(_ header: String?) -> Bool {
        let choices = WeightedChoice.list(header ?? "")
        return ((choices.first { $0.name == "gzip" } ?? choices.first { $0.name == "*" })?.weight ?? 0) > 0
    }

    private static func mayRevealSecret(_ response: Response, _ request: Request) -> Bool {
        guard request.headers.contains(.cookie) else { return false }
        let site = request.headers[.fetchSite] ?? "none"
        return site != "same-origin" && site != "none" || response.headers[.cacheControl] == "no-store"
    }
}

extension HTTPField.Name {
    package static let fetchSite = HTTPField.Name("Sec-Fetch-Site") ?? .server
}
