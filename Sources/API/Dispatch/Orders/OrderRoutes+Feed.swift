import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions
import KVStore

/// The event stream of an order and of the other party's position.
extension OrderRoutes {
    /// A feed ends after this long. The client then reconnects, and its token is checked again.
    private static let maxFeedDuration = Duration.minutes(15)
    private static let pollTimeout = Duration.seconds(20)

    private static let event = ResponseSchema<Void>(.anyOf([OrderSchemas.order.schema, OrderSchemas.position.schema])) {
        _,
        _ in
    }

    var feedRoute: Route {
        Route(
            .get("/v1/orders/{order}/feed"),
            "Streams an order and the other party's position, until the order ends.",
            details: """
                For the two parties. The events `order` and `position` are sent at once and at each change. The stream \
                ends after the `order` event that has `endedAt`, or after 15 minutes. `Last-Event-ID` resumes with the \
                statuses that were missed; earlier positions are not kept. The requester's position is sent only while \
                it is at the place.
                """,
            for: .users(foreign: 404),
            reply: Reply.events(Self.event),
            problems: [.orderOver]
        ) { call in
            let actor = try call.actor()
            let tracking = try await orders.tracking(of: call.id("order"), for: actor)
            let seen = try Self.revision(call.lastEventID, current: tracking.view.order.revision)
            return Feed { client in try await follow(tracking, after: seen, for: actor, client) }
                .ending(with: call.context.caller, authentication)
        }
    }

    /// Returns the revision that the client has. A new client gets only the current one.
    private static func revision(_ text: String?, current: UInt64) throws(Problem) -> UInt64 {
        guard let text, !text.isEmpty else { return current - 1 }
        guard let number = UInt64(text), (1...current).contains(number) else {
            throw .invalid(parameter: "Last-Event-ID", "must be the id of an event of this feed")
        }
        return number
    }

    private func follow(_ first: OrderTracking, after seen: UInt64, for actor: Actor, _ client: FeedClient) async throws
    {
        // Subscribe before the first read, so that no position falls between them.
        let moves = positions.changes(of: first.counterpart)
        let writer = TrackingWriter(orders, first, seen: seen, client)
        try await writer.send(first)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                for await _ in moves {
                    try await writer.sendPosition()
                    try await client.pace()
                }
            }
            group.addTask {
                let end = ContinuousClock.now + Self.maxFeedDuration
                var tracking = first
                while !tracking.isOver, !Task.isCancelled, ContinuousClock.now < end {
                    try await client.pace()
                    tracking = try await orders.tracking(after: tracking, for: actor, wait: Self.pollTimeout)
                    try await writer.send(tracking)
                }
            }
            try await group.next()
            group.cancelAll()
        }
    }
}

/// Serializes the two kinds of events. Each has the order's revision as its id, so ids never decrease, and no position
/// follows the order's end.
private actor TrackingWriter {
    private let orders: Orders
    private let client: FeedClient
    private var tracking: OrderTracking
    private var revision: UInt64
    private var position: UserPosition?

    init(_ orders: Orders, _ tracking: OrderTracking, seen revision: UInt64, _ client: FeedClient) {
        self.orders = orders
        self.client = client
        self.tracking = tracking
        self.revision = revision
    }

    func send(_ latest: OrderTracking) throws {
        tracking = latest
        for state in latest.states(after: revision) {
            revision = state.order.revision
            try client.send(state, as: OrderSchemas.order, id: "\(revision)", event: "order")
        }
        try sendPosition()
    }

    func sendPosition() throws {
        guard let latest = orders.position(in: tracking), latest.position != position else { return }
        position = latest.position
        try client.send(latest, as: OrderSchemas.position, id: "\(revision)", event: "position")
    }
}
