import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import NIOPosix

/// Routes for the mock SMS, push and webhook receivers, and for browsing the outbox.
struct OutboxRoutes {
    private static let maxBodyBytes = 2 << 20
    /// The limit on content read for one page.
    private static let maxListBytes = 32 << 20

    let outbox: Outbox
    let threads: NIOThreadPool

    func add(to router: Router<BasicRequestContext>) {
        router.get("/") { _, _ in Response.redirect(to: "/outbox", type: .temporary) }
        router.get("/outbox") { request, _ in try await list(request) }
        router.get("/outbox/{id}") { request, context in try await show(request, item(context)) }
        router.get("/outbox/{id}/source") { _, context in
            respond(try await content(item(context)), .init("text/plain; charset=utf-8"))
        }
        router.post("/sms") { request, _ in try await keep(request, .sms) }
        router.post("/push") { request, _ in try await keep(request, .push) }
        router.post("/hooks/{name}") { request, _ in try await keep(request, .hook) }
    }

    private func item(_ context: BasicRequestContext) throws -> OutboxItem {
        guard let item = outbox.item(try context.parameters.require("id")) else {
            throw HTTPError(.notFound, message: "The outbox has no item with this ID.")
        }
        return item
    }

    private func content(_ item: OutboxItem) async throws -> [UInt8] {
        guard let content = try await threads.runIfActive({ outbox.content(of: item) }) else {
            throw HTTPError(.notFound, message: "The file has been removed from the outbox.")
        }
        return content
    }

    private func keep(_ request: Request, _ kind: OutboxItem.Kind) async throws -> Response {
        let path = request.uri.path
        var headers: [String: String] = [:]
        for field in request.headers {
            headers[field.name.canonicalName] =
                headers[field.name.canonicalName].map { "\($0), \(field.value)" } ?? field.value
        }
        let body: [UInt8]
        do {
            body = [UInt8](buffer: try await request.body.collect(upTo: Self.maxBodyBytes))
        } catch is NIOTooManyBytesError {
            throw HTTPError(.contentTooLarge, message: "The body must be at most \(Self.maxBodyBytes) bytes.")
        }
        let details = OutboxItem.Details(kind: kind, path: path, headers: headers)
        let item = try await threads.runIfActive { try outbox.keep(details, body) }
        return respond(Array(#"{"id":"\#(item.id)"}"#.utf8), .init("application/json"))
    }

    private func list(_ request: Request) async throws -> Response {
        let filter = try OutboxFilter(request.uri.queryParameters.map { (String($0.key), String($0.value)) })
        let found = outbox.items.filter { filter.matches($0) }
        let list = try await threads.runIfActive { [outbox] in
            var entries: [OutboxEntry] = []
            var bytes = 0
            for item in found.prefix(filter.limit) where bytes < Self.maxListBytes {
                bytes += item.bytes
                // It may have been removed since.
                entries.append(OutboxEntry(item, content: outbox.content(of: item) ?? []))
            }
            return OutboxList(items: entries, nextCursor: entries.count < found.count ? entries.last?.id : nil)
        }
        if wantsJSON(request) { return try json(list) }
        return page(OutboxPage.list(list, filter))
    }

    private func show(_ request: Request, _ item: OutboxItem) async throws -> Response {
        let content = try await content(item)
        let entry = OutboxEntry(item, content: content)
        return wantsJSON(request) ? try json(entry) : page(OutboxPage.entry(entry, source: content))
    }

    private func wantsJSON(_ request: Request) -> Bool {
        request.uri.queryParameters["format"] == "json" || request.headers[.accept] == "application/json"
    }

    private func json(_ value: some Encodable) throws -> Response {
        let encoder = JSONEncoder()
        encoder.dateEncodingStrategy = .iso8601
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return respond([UInt8](try encoder.encode(value)) + [10], .init("application/json"))
    }

    private func page(_ html: String) -> Response { respond(Array(html.utf8), .init("text/html; charset=utf-8")) }

    private func respond(_ bytes: [UInt8], _ type: String) -> Response {
        var headers: HTTPFields = [.contentType: type, .cacheControl: "no-store", .xContentTypeOptions: "nosniff"]
        // Defence in depth: even unescaped user text could not load or run anything.
        headers[.contentSecurityPolicy] = "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'"
        return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(bytes: bytes)))
    }
}

/// The query parameters of an outbox listing.
struct OutboxFilter {
    var limit = 100
    var cursor: String?
    var kind: OutboxItem.Kind?
    var to: String?

    init() {}

    init(_ query: [(name: String, value: String)]) throws(HTTPError) {
        for (name, value) in query where !value.isEmpty {
            switch name {
            case "limit":
                guard let limit = Int(value), (1...1_000).contains(limit) else {
                    throw HTTPError(.badRequest, message: "limit must be a whole number from 1 to 1000.")
                }
                self.limit = limit
            case "kind":
                guard let kind = OutboxItem.Kind(rawValue: value) else {
                    throw HTTPError(.badRequest, message: "kind must be mail, sms, push or hook.")
                }
                self.kind = kind
            case "cursor": cursor = value
            case "to": to = value.lowercased().filter { !$0.isWhitespace }
            case "format": break
            default: throw HTTPError(.badRequest, message: "Valid parameters: limit, cursor, kind, to, format.")
            }
        }
    }

    func matches(_ item: OutboxItem) -> Bool {
        if let cursor, item.id >= cursor { return false }
        if let kind, item.details.kind != kind { return false }
        guard let to else { return true }
        return item.details.to?.contains { $0.lowercased() == to } == true
    }
}
