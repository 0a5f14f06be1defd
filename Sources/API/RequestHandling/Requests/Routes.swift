package import HTTPTypes
package import Hummingbird

/// The HTTP methods that the server recognizes.
enum KnownMethods {
    static let all: [HTTPRequest.Method] = [
        .get, .head, .post, .put, .patch, .delete, .options, .trace, .connect, .query,
    ]

    static func contains(_ method: HTTPRequest.Method) -> Bool { all.contains(method) }
}

extension HTTPRequest.Method {
    /// A read with a request body. No resource supports it, but clients probe for it.
    fileprivate static let query = HTTPRequest.Method("QUERY") ?? .options
}

extension Response {
    /// Returns a JSON response.
    package static func json(_ json: JSON, status: HTTPResponse.Status = .ok, headers: HTTPFields = [:]) -> Response {
        var headers = headers
        headers[.contentType] = "application/json"
        return Response(status: status, headers: headers, body: .init(byteBuffer: json.text))
    }

    /// Returns a plain text response.
    package static func text(
        _ text: String,
        status: HTTPResponse.Status = .ok,
        type: String = "text/plain; charset=utf-8"
    ) -> Response {
        Response(
            status: status,
            headers: [.contentType: type, .cacheControl: "no-store"],
            body: .init(byteBuffer: .init(string: text))
        )
    }
}
