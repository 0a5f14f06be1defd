import HTTPTypes
package import Hummingbird

/// Gives every response except a live stream a `Content-Length`, so that a client notices if it is cut off.
///
/// Aborting a chunked response is not enough: some proxies, such as Caddy before 2.8, end it cleanly for their client.
/// A body of unknown length is therefore produced before the head is sent, and its errors become error responses.
/// It may be produced twice (see ``BodySpool``), so it must have no side effects, and should read from one snapshot.
///
/// If the second pass has another length, the response fails before its last byte. That can happen to the guest list,
/// which is not read from one snapshot.
package struct ResponseFraming: RouterMiddleware {
    package typealias Context = APIContext

    /// The media types of live streams, which get no length. Their clients rely on their records, and not on the end of
    /// the response.
    private static let liveTypes = ["text/event-stream", "application/jsonl"]

    private let budget: MemoryBudget

    package init(budget: MemoryBudget) { self.budget = budget }

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        var response = try await next(request, context)
        // The response to a HEAD request states the same length, but needs no copy of a stored file.
        if request.method == .head, response.body.contentLength != nil { return response }
        guard needsSpool(response) else { return response }
        response.body = try await BodySpool.measure(response.body, within: budget) { await context.hasClientLeft() }
        return response
    }

    func needsSpool(_ response: Response) -> Bool {
        let isFile = response.headers.contains(.contentDisposition)
        guard let length = response.body.contentLength else {
            return isFile || !Self.liveTypes.contains(response.headers[.contentType] ?? "")
        }
        // Over HTTP/2, Chromium does not check a download's length. So a stored file is also read first, if it fits.
        return isFile && budget.staysThreeQuartersFree(with: length)
    }
}
