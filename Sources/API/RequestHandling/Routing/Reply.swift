package import DomainCore
package import HTTPTypes
package import Hummingbird
import KVStore
package import NIOCore

/// A route's success response: how its result is serialized and documented.
package struct Reply<Result: Sendable>: Sendable {
    package let responses: [ResponseDescription]
    /// Whether the result is a page of a list, so that the route takes `?limit=&cursor=`.
    package let isPage: Bool
    package let response: @Sendable (Result, ReplyContext) throws -> Response

    package init(
        _ responses: [ResponseDescription],
        isPage: Bool = false,
        _ response: @escaping @Sendable (Result, ReplyContext) throws -> Response
    ) {
        self.responses = responses
        self.isPage = isPage
        self.response = response
    }
}

/// The OpenAPI description of a response.
package struct ResponseDescription: Sendable {
    package enum Header: Hashable, Sendable {
        case eTag
        case location
        case replayed
    }

    package var status: Int
    package var about: String
    /// Nil for a response without a body.
    package var schema: Schema?
    package var mediaType = "application/json"
    package var headers: [Header] = []

    package init(
        status: Int,
        about: String,
        schema: Schema? = nil,
        mediaType: String = "application/json",
        headers: [Header] = []
    ) {
        self.status = status
        self.about = about
        self.schema = schema
        self.mediaType = mediaType
        self.headers = headers
    }
}

/// The inputs of a response other than the route's result.
package struct ReplyContext {
    package let request: Request
    package let budget: MemoryBudget
    /// Closes the connection.
    package let close: @Sendable () -> Void

    package init(request: Request, budget: MemoryBudget, close: @escaping @Sendable () -> Void) {
        self.request = request
        self.budget = budget
        self.close = close
    }
}

/// The `Cache-Control` policy of a response.
package enum Caching: Sendable {
    /// No header is sent.
    case unspecified
    case never
    /// Only the client's cache may store the response, and must revalidate it.
    case personal
    /// Any cache may store the response, and must revalidate it.
    case shared
    /// Any cache may serve the response for the given time.
    case everywhere(seconds: Int)

    package var headers: HTTPFields {
        switch self {
        case .unspecified: [:]
        case .never: [.cacheControl: "no-store"]
        case .personal: [.cacheControl: "private, no-cache"]
        case .shared: [.cacheControl: "no-cache"]
        case .everywhere(let seconds): [.cacheControl: "public, max-age=\(seconds)"]
        }
    }
}

extension Reply where Result == Void {
    /// 204 No Content.
    package static var nothing: Reply {
        Reply([ResponseDescription(status: 204, about: "Success.")]) { _, _ in Response(status: .noContent) }
    }
}

extension Reply {
    /// A JSON value.
    package static func value(
        _ responseSchema: ResponseSchema<Result>,
        status: HTTPResponse.Status = .ok,
        _ caching: Caching = .never
    ) -> Reply {
        let success = ResponseDescription(status: status.code, about: "The result.", schema: responseSchema.schema)
        return Reply([success]) { value, context in
            let text = responseSchema.text(value)
            if context.request.isRead { return try .json(text, headers: caching.headers, in: context.budget) }
            return .json(text, status: status, headers: caching.headers)
        }
    }

    /// A record with its version in `ETag`. Returns 304 if the client already has that version.
    package static func stored<Model: Record>(
        _ responseSchema: ResponseSchema<Stored<Model>>,
        _ caching: Caching = .personal
    ) -> Reply where Result == Stored<Model> {
        let found = ResponseDescription(
            status: 200,
            about: "The resource.",
            schema: responseSchema.schema,
            headers: [.eTag]
        )
        let unchanged = ResponseDescription(status: 304, about: "Not modified.", headers: [.eTag])
        return Reply([found, unchanged]) { stored, context in
            var headers = caching.headers
            headers[.eTag] = Versions.tag(stored.version)
            guard context.request.isRead else { return .json(responseSchema.text(stored), headers: headers) }
            if Conditions.clientHas(KeyVersion(stored.version), context.request.headers) {
                return Response(status: .notModified, headers: headers)
            }
            return try .json(responseSchema.text(stored), headers: headers, in: context.budget)
        }
    }

    /// A page of a list: `{"items": […], "nextCursor"}`.
    package static func page<Item>(_ responseSchema: ResponseSchema<Item>, _ caching: Caching = .never) -> Reply
    where Result == Page<Item> {
        let success = ResponseDescription(
            status: 200,
            about: "A page of the list.",
            schema: .page(of: responseSchema.schema)
        )
        return Reply([success], isPage: true) { page, context in
            try Lists.response(
                page,
                of: context.request,
                in: context.budget,
                headers: caching.headers,
                responseSchema.write
            )
        }
    }

    /// The result of an idempotent request: the response that was stored in the same commit as its effect. Create it
    /// with ``ResponseSchema/recorded(_:status:location:)``.
    ///
    /// - Parameter hasVersion: Whether the commit timestamp is the resource's version, to be sent in `ETag`.
    package static func recorded<Value>(
        _ responseSchema: ResponseSchema<Value>,
        statuses: [Int] = [201],
        hasVersion: Bool = false
    ) -> Reply where Result == IdempotentResult {
        let responses = statuses.map { status in
            ResponseDescription(
                status: status,
                about: Self.about(status),
                schema: responseSchema.schema,
                headers: (status == 200 ? [] : [.location]) + (hasVersion ? [.eTag] : []) + [.replayed]
            )
        }
        return Reply(responses) { concluded, _ in
            var response = try IdempotentResponses.response(concluded)
            if hasVersion { response.headers[.eTag] = Versions.tag(concluded.at) }
            return response
        }
    }

    private static func about(_ status: Int) -> String {
        switch status {
        case 201: "Created. Location has the URL of the resource."
        case 202: "Accepted. Poll Location for the outcome."
        default: "Success."
        }
    }

    /// Server-sent events, for as long as the client stays connected.
    package static func events<Event>(_ responseSchema: ResponseSchema<Event>) -> Reply where Result == Feed {
        let success = ResponseDescription(
            status: 200,
            about: "A stream of events. Each has this JSON in `data`, and an `id`.",
            schema: responseSchema.schema,
            mediaType: "text/event-stream"
        )
        return Reply([success]) { feed, context in feed.response(context) }
    }
}

extension ResponseSchema {
    /// Returns a response to store in the same commit as the request's effect.
    package func recorded(_ value: Value, status: Int = 201, location: String? = nil) -> RecordedResponse {
        RecordedResponse(status: status, content: Array(text(value).readableBytesView), location: location)
    }
}

extension Request {
    /// Whether the request is read-only.
    package var isRead: Bool { method == .get || method == .head }
}

extension Response {
    /// Returns a response with already serialized JSON.
    package static func json(_ text: ByteBuffer, status: HTTPResponse.Status = .ok, headers: HTTPFields) -> Response {
        var headers = headers
        headers[.contentType] = "application/json"
        return Response(status: status, headers: headers, body: .init(byteBuffer: text))
    }
}
