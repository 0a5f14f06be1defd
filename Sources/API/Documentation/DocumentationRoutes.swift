package import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import NIOConcurrencyHelpers
import NIOCore

/// `GET /openapi.json` and `GET /docs`, generated from this node's route declarations.
package struct DocumentationRoutes: Sendable {
    package let routes: [Route]
    /// All chapters, including the one for these routes.
    package let chapters: [APIChapter]

    package init(_ others: [APIChapter]) {
        let cache = DocumentCache()
        routes = Self.routes(cache)
        chapters = others + [APIChapter("Documentation", "This reference, as HTML and as OpenAPI.", routes)]
        cache.open(chapters)
    }

    private static func routes(_ cache: DocumentCache) -> [Route] {
        [
            Route(
                .get("/openapi.json"),
                "Returns the OpenAPI 3.1 description of all routes.",
                for: .nobody,
                usesStore: false,
                reply: .document(mediaType: "application/json", schema: .object([]))
            ) { _ in
                cache.openAPI
            },
            Route(
                .get("/docs"),
                "Returns the API reference as an HTML page.",
                for: .nobody,
                usesStore: false,
                reply: .document(mediaType: "text/html; charset=utf-8", schema: .string())
            ) { _ in
                cache.page
            },
        ]
    }
}

/// The documentation of one group of routes.
package struct APIChapter: Sendable {
    package let title: String
    package let about: String
    package let operations: [Operation]
    package let webhooks: [WebhookDescription]

    package init(_ title: String, _ about: String, _ routes: [Route], webhooks: [WebhookDescription] = []) {
        self.webhooks = webhooks
        self.title = title
        self.about = about
        operations = routes.map(\.operation)
    }
}

/// Generates each document on first use and caches it.
private final class DocumentCache: Sendable {
    private struct State {
        var chapters: [APIChapter] = []
        var openAPI: StaticDocument?
        var page: StaticDocument?
    }

    private let state = NIOLockedValueBox(State())

    func open(_ chapters: [APIChapter]) { state.withLockedValue { $0.chapters = chapters } }

    var openAPI: StaticDocument {
        state.withLockedValue { state in
            let document = state.openAPI ?? StaticDocument(OpenAPIDocument(chapters: state.chapters).json.text)
            state.openAPI = document
            return document
        }
    }

    var page: StaticDocument {
        state.withLockedValue { state in
            let document =
                state.page ?? StaticDocument(ByteBuffer(string: DocumentationPage(chapters: state.chapters).html))
            state.page = document
            return document
        }
    }
}

/// A document that is the same for all callers and changes only with the program.
struct StaticDocument: Sendable {
    let text: ByteBuffer
    let tag: String

    init(_ text: ByteBuffer) {
        self.text = text
        tag = "\"" + Base64.encodeForAddresses(Array(SHA256Digest.of(text).prefix(12))) + "\""
    }
}

extension Reply where Result == StaticDocument {
    static func document(mediaType: String, schema: Schema) -> Reply {
        let found = ResponseDescription(
            status: 200,
            about: "The document.",
            schema: schema,
            mediaType: String(mediaType.prefix { $0 != ";" }),
            headers: [.eTag]
        )
        let unchanged = ResponseDescription(status: 304, about: "Not modified.", headers: [.eTag])
        return Reply([found, unchanged]) { document, context in
            var headers = Caching.shared.headers
            headers[.eTag] = document.tag
            if Conditions.clientHas(tag: document.tag, context.request.headers) {
                return Response(status: .notModified, headers: headers)
            }
            headers[.contentType] = mediaType
            headers[.contentSecurityPolicy] = DocumentationPage.contentSecurityPolicy
            let body = try ResponseBody.counted(document.text, against: context.budget)
            return Response(status: .ok, headers: headers, body: body)
        }
    }
}

extension HTTPField.Name {
    fileprivate static let contentSecurityPolicy = HTTPField.Name("Content-Security-Policy") ?? .server
}
