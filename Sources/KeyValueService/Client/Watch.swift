import AsyncHTTPClient
import FoundationEssentials
import NIOCore

/// The commits that write to a range: each one once, whole and in order.
///
/// When its connection breaks or goes silent, it continues on another node, and it waits for as long as none is
/// available. It throws ``ClientError/Code/cursorExpired`` rather than skip a commit.
public struct Watch: AsyncSequence, Sendable {
    /// A position in a namespace's commits. It can be stored, to continue after a restart.
    public struct Cursor: RawRepresentable, Hashable, Sendable, Codable {
        public let rawValue: String

        public init(rawValue: String) { self.rawValue = rawValue }
    }

    public struct Commit: Sendable {
        public let timestamp: Timestamp
        public let changes: [Change]
        /// The position after this commit.
        public let cursor: Cursor
    }

    public struct Change: Hashable, Sendable {
        public let key: ByteString
        /// Nil if the key was deleted. Otherwise its version is the commit's timestamp.
        public let value: ByteString?
    }

    fileprivate let transport: Transport
    fileprivate let range: KeyRange
    /// Where each iteration begins.
    public let cursor: Cursor

    public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(watch: self, cursor: cursor) }

    public struct AsyncIterator: AsyncIteratorProtocol {
        fileprivate let watch: Watch
        /// The position after the last commit. It also advances while the range is idle.
        public fileprivate(set) var cursor: Cursor
        fileprivate var stream: EventStream?

        @concurrent
        public mutating func next() async throws -> Commit? {
            while true {
                try Task.checkCancellation()
                do {
                    if let commit = try await receive() { return commit }
                } catch let error as ClientError where error.isTransient {
                    if let stream { watch.transport.avoid(stream.node) }
                    stream = nil
                    try await Task.sleep(for: .milliseconds(Int.random(in: 50...250)))
                }
            }
        }

        /// Handles one event. Those of later releases are ignored.
        @concurrent
        private mutating func receive() async throws -> Commit? {
            struct Payload: Decodable {
                let timestamp: Timestamp
                let events: [Item]
            }
            if stream == nil {
                let position = ByteString(cursor.rawValue).percentEncoded
                var request = Transport.Request("GET", "/watch?\(watch.range.watchQuery)&cursor=\(position)")
                request.accept = "text/event-stream"
                stream = EventStream(try await watch.transport.open(request))
            }
            guard let event = await stream?.next() else { throw ClientError(.unavailable, "The stream has ended.") }
            switch (event.name, event.id) {
            case ("commit", let id?):
                let payload: Payload = try Transport.decode(event.data)
                cursor = Cursor(rawValue: id)
                let changes = payload.events.compactMap { item in
                    item.name.map { Change(key: $0, value: item.value.map { ByteString($0) }) }
                }
                return Commit(timestamp: payload.timestamp, changes: changes, cursor: cursor)
            case ("progress", let id?): cursor = Cursor(rawValue: id)
            case ("error", _):
                let error = ClientError(problem: event.data, status: nil)
                // A new request renews an operator's token, and is refused if a key was revoked.
                throw error.status == 401 ? ClientError(.unavailable, error.message) : error
            default: break
            }
            return nil
        }
    }
}

extension KeyValueClient {
    /// Watches a range.
    ///
    /// - Parameter cursor: From a ``Listing`` or a ``Watch/Commit``. If nil, the watch has every commit that begins after
    ///   this call has returned.
    public func watch(_ range: KeyRange, after cursor: Watch.Cursor? = nil) async throws -> Watch {
        struct Page: Decodable { let nextCursor: Watch.Cursor }
        if let cursor { return Watch(transport: transport, range: range, cursor: cursor) }
        let page: Page = try await transport.send(.init("GET", "/watch?\(range.watchQuery)&waitSeconds=0")).decoded()
        return Watch(transport: transport, range: range, cursor: page.nextCursor)
    }
}

extension KeyRange {
    /// A single key is named as such, so that one outside the API key's prefix is refused.
    fileprivate var watchQuery: String {
        guard let start, self == .key(start) else { return query }
        return "key=" + start.percentEncoded
    }
}

/// Parses server-sent events.
private struct EventStream {
    struct Event {
        var name = ""
        var id: String?
        var data: [UInt8] = []
    }

    let node: Int
    private var chunks: HTTPClientResponse.Body.AsyncIterator
    private var unread: ArraySlice<UInt8> = []

    init(_ opened: (body: HTTPClientResponse.Body, node: Int)) {
        chunks = opened.body.makeAsyncIterator()
        node = opened.node
    }

    /// Returns nil when the connection has ended, broken or gone silent. An incomplete event is dropped.
    @concurrent
    mutating func next() async -> Event? {
        var event = Event()
        while let line = await nextLine() {
            if line.isEmpty { return event }
            let field = line.prefix { $0 != UInt8(ascii: ":") }
            let value = line.dropFirst(field.count + 1).drop { $0 == UInt8(ascii: " ") }
            switch String(decoding: field, as: UTF8.self) {
            case "event": event.name = String(decoding: value, as: UTF8.self)
            case "id": event.id = String(decoding: value, as: UTF8.self)
            case "data": event.data += value
            default: break
            }
        }
        return nil
    }

    @concurrent
    private mutating func nextLine() async -> [UInt8]? {
        var line: [UInt8] = []
        while line.count < Transport.maxBodyBytes {
            if let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
                line += unread[..<end]
                unread = unread[(end + 1)...]
                return line.last == UInt8(ascii: "\r") ? line.dropLast() : line
            }
            line += unread
            guard let chunk = try? await chunks.next() else { return nil }
            unread = ArraySlice(chunk.readableBytesView)
        }
        return nil
    }
}
