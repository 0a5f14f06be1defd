import Foundation
import HTTPTypes
import Hummingbird
import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOEmbedded

/// Calls the router directly. Unlike the test client, it returns from a feed, whose body then keeps growing.
struct StreamingClient: Sendable {
    struct Body: ResponseBodyWriter, Sendable {
        private let received = NIOLockedValueBox(Data())

        var data: Data { received.withLockedValue { $0 } }
        var hasEvent: Bool { data.range(of: Data("data:".utf8)) != nil }

        func write(_ buffer: ByteBuffer) {
            let bytes = buffer.withUnsafeReadableBytes { Data($0) }
            received.withLockedValue { $0.append(bytes) }
        }

        func finish(_: HTTPFields?) {}
    }

    struct Reply: Sendable {
        let head: HTTPResponse
        let body = Body()

        var isFeed: Bool { head.headerFields[.contentType] == "text/event-stream" }
    }

    private let respond: @Sendable (Request) async throws -> Response
    private let feeds = NIOLockedValueBox<[Task<Void, any Error>]>([])

    init<App: ApplicationProtocol>(_ application: App) async throws {
        let responder = try await application.responder
        let logger = application.logger
        let channel = NIOAsyncTestingChannel()
        respond = { request in
            let source = ApplicationRequestContextSource(channel: channel, logger: logger)
            return try await responder.respond(to: request, context: App.Responder.Context(source: source))
        }
    }

    func send(
        _ method: HTTPRequest.Method,
        _ uri: String,
        _ headers: HTTPFields,
        body: String = ""
    ) async throws -> Reply {
        var head = HTTPRequest(method: method, scheme: "http", authority: "localhost", path: uri, headerFields: headers)
        if method != .get { head.headerFields[.contentLength] = String(body.utf8.count) }
        let response = try await respond(Request(head: head, body: RequestBody(buffer: ByteBuffer(string: body))))
        let reply = Reply(head: response.head)
        if reply.isFeed {
            let feed = Task { try await response.body.write(reply.body) }
            feeds.withLockedValue { $0.append(feed) }
        } else {
            try await response.body.write(reply.body)
        }
        return reply
    }

    func closeFeeds() {
        for feed in feeds.withLockedValue({ $0 }) { feed.cancel() }
    }
}
