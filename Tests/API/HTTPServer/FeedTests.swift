import HTTPTypes
import Hummingbird
import HummingbirdTesting
import Logging
import NIOConcurrencyHelpers
import NIOCore
import ServiceLifecycle
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Server-sent events, over real connections.
@Suite(.timeLimit(.minutes(1))) struct FeedTests {
    private static let number = ResponseSchema<Int64>.integer

    /// A feed that sends the three numbers after the last event id, and then stays open or ends.
    private static func responder(isEndless: Bool) -> RouteResponder {
        let table = RouteTable()
        let route = Route(.get("/feed"), "Counts.", for: .nobody, reply: .events(number)) { call in
            let start = call.lastEventID.flatMap { Int64($0) } ?? 0
            return Feed { client in
                for number in start + 1...start + 3 {
                    try client.send(number, as: Self.number, id: "\(number)", event: "number")
                }
                if isEndless { try await Task.sleep(for: .seconds(3_600)) }
            }
        }
        RouterGroups(nobody: table.root, optional: table.root, users: table.root, admins: table.root)
            .add(
                [route],
                RouteDependencies(bodies: RequestBodies(budget: MemoryBudget(limitBytes: 1 << 20)), timestamps: nil)
            )
        return RouteResponder(table)
    }

    @Test func aClientResumesFromItsLastEventID() async throws {
        try await Application(responder: Self.responder(isEndless: false)).test(.live) { client in
            let first = try await client.executeRequest(uri: "/feed", method: .get, headers: [:], body: nil)
            expectEqual(first.headers[.contentType], "text/event-stream")
            let events = (1...3).map { "id: \($0)\nevent: number\ndata: \($0)\n\n" }.joined()
            expectEqual(String(buffer: first.body), events)
            let headers: HTTPFields = [.lastEventID: "3"]
            let next = try await client.executeRequest(uri: "/feed", method: .get, headers: headers, body: nil)
            expectPrefix(String(buffer: next.body), "id: 4\n")
        }
    }

    @Test func feedsEndImmediatelyOnShutdown() async throws {
        let (ports, port) = AsyncStream.makeStream(of: Int.self)
        let logger = Logger(label: "test") { JSONLogHandler(label: $0, level: .critical) }
        let application = Application(
            responder: Self.responder(isEndless: true),
            configuration: .init(address: .hostname("127.0.0.1", port: 0)),
            onServerRunning: { port.yield($0.localAddress?.port ?? 0) },
            logger: logger
        )
        let group = ServiceGroup(services: [application], logger: logger)
        let received = try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { try await group.run() }
            var arrived = ports.makeAsyncIterator()
            let received = try await RawConnection.with(port: try require(await arrived.next())) { connection in
                try await connection.send("GET /feed HTTP/1.1\r\nHost: a\r\n\r\n")
                _ = try await connection.receive(until: "data: 3\n\n\r\n")
                await group.triggerGracefulShutdown()
                return try await connection.receive()
            }
            try await tasks.waitForAll()
            return received
        }
        expectSuffix(received, "data: 3\n\n\r\n0\r\n\r\n")
    }

    @Test func onlyAnUpdateDelaysTheNextOne() async throws {
        let client = FeedClient(MemoryBudget(limitBytes: 1 << 20)) {}
        var ends: [ContinuousClock.Instant] = []
        try client.send("the initial state", as: .text, id: "1")
        try await client.pace { ends.append($0) }
        client.comment()
        try await client.pace { ends.append($0) }
        expectEmpty(ends)
        let before = ContinuousClock.now
        try client.send("an update", as: .text, id: "2")
        try await client.pace { ends.append($0) }
        let end = try require(ends.first)
        expectComparison(end, >=, before + .seconds(1))
    }

    @Test func aClientThatDoesNotReadIsClosed() throws {
        let isClosed = NIOLockedValueBox(false)
        let budget = MemoryBudget(limitBytes: 1 << 20)
        let client = FeedClient(budget) { isClosed.withLockedValue { $0 = true } }
        let text = String(repeating: "a", count: 1_000)
        var sent = 0
        expectThrows(FeedClient.Gone.self) {
            while true {
                try client.send(text, as: .text, id: "1")
                sent += 1
            }
        }
        expectEqual(sent, (256 << 10) / (1_000 + "id: 1\ndata: \"\"\n\n".utf8.count))
        expect(isClosed.withLockedValue { $0 })
        expect(client.isOverrun)
    }
}
