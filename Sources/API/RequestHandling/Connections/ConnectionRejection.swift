package import HTTPTypes
import KVStore
package import NIOCore

/// The response that ``ConnectionGuard`` sends before closing a connection: a problem without a request ID.
package struct ConnectionRejection {
    package let head: HTTPResponse
    package let body: ByteBuffer

    private init(_ problem: Problem) {
        body =
            JSON.object([
                ("type", .string("urn:gala:problem:\(problem.code)")), ("title", .string(problem.title)),
                ("status", .int(problem.status.code)), ("code", .string(problem.code)),
            ]).text
        var fields: HTTPFields = [
            .contentType: "application/problem+json", .contentLength: String(body.readableBytes),
            .connection: "close",
        ]
        fields[.retryAfter] = problem.status == .badRequest ? nil : "1"
        head = HTTPResponse(status: problem.status, headerFields: fields)
    }

    static let connections = ConnectionRejection(.overloaded("Too many connections."))
    static let slow = ConnectionRejection(.requestTimeout)
    /// An incompletely received request has had no effect, so it can be retried.
    static let ending = ConnectionRejection(Problem(KeyValueError.stopping, location: ""))
    package static let malformed = ConnectionRejection(.malformed(""))
}
