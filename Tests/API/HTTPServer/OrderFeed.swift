import TestAssertions
import Testing

@testable import APITestSupport

/// A client of an order's tracking feed, on a live server.
struct OrderFeed {
    struct Event {
        let id: String
        let name: String
        let data: ReadJSON
    }

    private var connection: RawConnection.Conversation
    private var taken = 0

    static func with(
        _ order: String,
        as user: TestUser,
        after id: String? = nil,
        _ api: DispatchScene,
        _ script: @Sendable (inout OrderFeed) async throws -> Void
    ) async throws {
        let resume = id.map { "Last-Event-ID: \($0)\r\n" } ?? ""
        let head = "GET \(order)/feed HTTP/1.1\r\nHost: a\r\nAuthorization: \(user.authorization)\r\n\(resume)\r\n"
        try await RawConnection.with(port: try require(api.client.port), sending: head) { connection in
            var feed = OrderFeed(connection: connection)
            try await script(&feed)
        }
    }

    /// Returns the next event, or nil once the server has ended the stream.
    mutating func next() async throws -> Event? {
        while true {
            let received = connection.received
            let events = received.matches(of: #/id: (\d+)\nevent: (\w+)\ndata: ([^\n]*)\n\n/#)
            if taken < events.count {
                let (_, id, name, data) = events[taken].output
                taken += 1
                return Event(id: String(id), name: String(name), data: ReadJSON(Array(data.utf8)))
            }
            if received.hasSuffix("\r\n0\r\n\r\n") { return nil }
            try await connection.receiveSome()
            try requireComparison(connection.received, !=, received, "the connection closed: \(received)")
        }
    }

    /// Returns the data of the next event, which must have this name.
    mutating func next(_ name: String) async throws -> ReadJSON {
        let event = try await next()
        try requireComparison(event?.name, ==, name)
        return event?.data ?? .null
    }
}
