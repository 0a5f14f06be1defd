import HTTPTypes
import Hummingbird
import NIOCore

@testable import APIRequestHandling

/// Follows a feed without a connection.
struct FeedViewer {
    private struct Writer: ResponseBodyWriter {
        let written: AsyncStream<String>.Continuation

        func write(_ buffer: ByteBuffer) { written.yield(String(buffer: buffer)) }

        func finish(_ trailingHeaders: HTTPFields?) {}
    }

    private var writes: AsyncStream<String>.Iterator
    private let task: Task<Void, Never>

    init(_ feed: Feed) {
        let (writes, written) = AsyncStream.makeStream(of: String.self)
        let head = HTTPRequest(method: .get, scheme: "http", authority: nil, path: "/")
        let request = Request(head: head, body: .init(buffer: ByteBuffer()))
        let body = feed.response(ReplyContext(request: request, budget: MemoryBudget(limitBytes: 1 << 22)) {}).body
        self.writes = writes.makeAsyncIterator()
        task = Task {
            try? await body.write(Writer(written: written))
            written.finish()
        }
    }

    /// Returns the next update, or nil if the feed has ended.
    mutating func next() async -> String? {
        while let text = await writes.next(isolation: #isolation) {
            if text.contains("data: ") { return text }
        }
        return nil
    }

    func leave() { task.cancel() }
}
