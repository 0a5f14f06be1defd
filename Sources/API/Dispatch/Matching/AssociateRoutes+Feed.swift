import APIRequestHandling
import DomainCore
import DomainDispatch
import KVStore
import NIOCore

/// The event stream of an associate's own shift, offer and order.
extension AssociateRoutes {
    /// A feed ends after this long. The client then reconnects, and its token is checked again.
    private static let maxFeedDuration = Duration.minutes(15)
    /// A new rating or balance does not end the wait for a change, so the feed may report it this much later.
    private static let pollTimeout = Duration.seconds(20)
    /// A position expires without any event, so memory is checked at this interval.
    private static let reachabilityInterval = Duration.seconds(1)
    private static let retryDelay = Duration.milliseconds(500)

    var feedRoute: Route {
        Route(
            .get("/v1/associates/me/feed"),
            "Streams the caller's shift, offer and order.",
            details: """
                Each `associate` event has the whole state. One is sent at once and one after each change, so a \
                client that reconnects misses nothing that still matters. The stream ends after 15 minutes.
                """,
            for: .users,
            reply: Reply.events(AssociateSchemas.status),
            problems: [.notFound]
        ) { call in
            let first = try await associates.status(of: call.user())
            return Feed { client in try await follow(first, client) }.ending(with: call.context.caller, authentication)
        }
    }

    private enum Signal: Sendable {
        case status(AssociateStatus)
        case tick
    }

    private func follow(_ first: AssociateStatus, _ client: FeedClient) async throws {
        let (signals, continuation) = AsyncStream<Signal>.makeStream()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                defer { continuation.finish() }
                try await watch(from: first) { continuation.yield(.status($0)) }
            }
            group.addTask {
                defer { continuation.finish() }
                let end = ContinuousClock.now + Self.maxFeedDuration
                while ContinuousClock.now < end {
                    continuation.yield(.tick)
                    try await Task.sleep(for: Self.reachabilityInterval)
                }
            }
            defer { group.cancelAll() }
            var status = first
            var sent: ByteBuffer?
            for await signal in signals {
                let isReachable = associates.isReachable(status.user)
                switch signal {
                case .status(let new): status = new
                case .tick: if sent != nil, isReachable == status.isReachable { continue }
                }
                status.isReachable = isReachable
                let text = AssociateSchemas.status.text(status)
                guard text != sent else { continue }
                try client.send(status, as: AssociateSchemas.status, id: "\(status.at.rawValue)", event: "associate")
                sent = text
            }
        }
    }

    /// Publishes each new status. It retries during a change of leader, because an offer would expire before a client
    /// had noticed the failure and reconnected.
    private func watch(from first: AssociateStatus, _ publish: (AssociateStatus) -> Void) async throws {
        var status = first
        while !Task.isCancelled {
            do {
                try await associates.waitForChange(after: status, wait: Self.pollTimeout)
            } catch {
                try await Task.sleep(for: Self.retryDelay)
            }
            do {
                status = try await associates.status(of: status.user)
                publish(status)
                try await Task.sleep(for: FeedUpdate.interval)
            } catch is TransactionError {
                try await Task.sleep(for: Self.retryDelay)
            }
        }
    }
}
