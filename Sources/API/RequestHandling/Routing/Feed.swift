package import HTTPTypes
package import Hummingbird
import NIOConcurrencyHelpers
import NIOCore
import ServiceLifecycle

/// A stream of server-sent events for one client, which a route returns with ``Reply/events(_:)``:
///
///     Route(.get("/v1/events/{event}/feed"), "Streams gifts.", for: .optional, reply: .events(Self.gift)) {
///         call in
///         let reader = try await gifts.reader(of: call.id("event"), after: call.lastEventID)  // may still throw a 404
///         return Feed { client in
///             for try await gift in reader { try client.send(gift, as: Self.gift, id: gift.cursor, event: "gift") }
///         }
///     }
///
/// The closure is cancelled if the client disconnects or the server shuts down. A comment is sent every 10 seconds as a
/// heartbeat.
package struct Feed: Sendable {
    private static let interval = Duration.seconds(10)

    private static let sessionCheckInterval = Duration.seconds(1)

    private var follow: @Sendable (FeedClient) async throws -> Void
    /// Returns false once the client's session has ended. Nil for a public feed.
    private var isAuthorized: (@Sendable () async -> Bool)?

    package init(_ follow: @escaping @Sendable (FeedClient) async throws -> Void) { self.follow = follow }

    /// Returns a feed that ends with the caller's session, and sends nothing once this node knows of the revocation.
    /// Losing a role in an organization does not end a session, so the feed's closure must check roles itself.
    package func ending(with caller: Caller?, _ authentication: Authentication) -> Feed {
        guard let caller else { return self }
        var feed = self
        feed.isAuthorized = { await !authentication.isRevoked(caller) }
        return feed
    }

    /// Returns a feed that runs inside `scope`, which can bind task-local values.
    package func running(in scope: @escaping @Sendable (() async throws -> Void) async throws -> Void) -> Feed {
        var feed = self
        feed.follow = { client in try await scope { try await follow(client) } }
        return feed
    }

    package func response(_ context: ReplyContext) -> Response {
        Response(
            status: .ok,
            headers: [
                .contentType: "text/event-stream", .cacheControl: "no-store",
                // Buffering proxies would delay events.
                .accelBuffering: "no",
            ],
            body: ResponseBody { writer in
                let client = FeedClient(context.budget, close: context.close)
                await run(client, &writer)
                guard !client.isOverrun else { throw FeedClient.Gone() }
                try await writer.finish(nil)
            }
        )
    }

    @concurrent private func run(_ client: FeedClient, _ writer: inout any ResponseBodyWriter) async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                try? await follow(client)
                client.end()
            }
            group.addTask {
                while (try? await Task.sleep(for: Self.interval)) != nil { client.comment() }
            }
            group.addTask {
                try? await gracefulShutdown()
                client.end()
            }
            if let isAuthorized {
                group.addTask {
                    while (try? await Task.sleep(for: Self.sessionCheckInterval)) != nil, await isAuthorized() {}
                    client.end()
                }
            }
            await client.drain(to: &writer, while: isAuthorized)
            group.cancelAll()
        }
    }
}

/// A feed's client. Accepts events without blocking and writes them as fast as the client reads.
package final class FeedClient: Sendable {
    /// The client disconnected or was dropped, or the server is shutting down.
    package struct Gone: Error {}

    /// A client with more unsent bytes is disconnected. It can resume from the last event that it received.
    static let unsentBytesLimit = 256 << 10

    private struct State {
        var waiting = ByteBuffer()
        var reservations: [MemoryBudget.Reservation] = []
        var beingWritten = 0
        var isEnded = false
        var isOverrun = false
        /// False while the feed sends its initial state.
        var isFollowing = false
        var lastUpdate: ContinuousClock.Instant?
    }

    private let budget: MemoryBudget
    private let close: @Sendable () -> Void
    private let state = NIOLockedValueBox(State())
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation

    /// - Parameter close: Closes the connection, even during a write.
    init(_ budget: MemoryBudget, close: @escaping @Sendable () -> Void) {
        self.budget = budget
        self.close = close
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Whether the client was dropped, because it read too slowly or the memory budget was exhausted.
    var isOverrun: Bool { state.withLockedValue { $0.isOverrun } }

    /// Sends an update of one event. See ``FeedUpdate/append(_:as:id:event:)``.
    ///
    /// - Throws: ``Gone``, after which the feed should stop.
    package func send<Value>(
        _ value: Value,
        as schema: ResponseSchema<Value>,
        id: String,
        event: String? = nil
    ) throws(Gone) {
        var update = FeedUpdate()
        update.append(value, as: schema, id: id, event: event)
        try send(update)
    }

    package func send(_ update: FeedUpdate) throws(Gone) {
        state.withLockedValue { if $0.isFollowing { $0.lastUpdate = .now } }
        try add(update.text)
    }

    /// Waits until the next update may be sent. Call it before waiting for a change: the read that follows then has
    /// everything that happened meanwhile. What was sent before the first call is the initial state, and adds no wait.
    package func pace(
        sleep: (ContinuousClock.Instant) async throws -> Void = { try await Task.sleep(until: $0) }
    ) async throws {
        let last = state.withLockedValue { state in
            state.isFollowing = true
            return state.lastUpdate
        }
        if let last { try await sleep(last + FeedUpdate.interval) }
    }

    /// Sends an empty comment, which clients ignore, as a heartbeat.
    package func comment() { try? add(ByteBuffer(string: ":\n\n")) }

    /// Stops accepting events. Buffered events are still sent.
    package func end() {
        state.withLockedValue { $0.isEnded = true }
        wake.finish()
    }

    private func add(_ text: ByteBuffer) throws(Gone) {
        let (isTaken, isOverrun) = state.withLockedValue { state in
            guard !state.isEnded else { return (false, false) }
            let unsent = state.waiting.readableBytes + state.beingWritten + text.readableBytes
            guard unsent <= Self.unsentBytesLimit, let reservation = budget.reserve(text.readableBytes) else {
                state.isEnded = true
                state.isOverrun = true
                return (false, true)
            }
            // Clients that keep up share the update's storage.
            if state.waiting.readableBytes == 0 {
                state.waiting = text
            } else {
                state.waiting.writeImmutableBuffer(text)
            }
            state.reservations.append(reservation)
            return (true, false)
        }
        guard isTaken else {
            if isOverrun { close() }
            wake.finish()
            throw Gone()
        }
        wake.yield()
    }

    /// Writes until the feed has ended, or the client is gone or no longer authorized.
    @concurrent fileprivate func drain(
        to writer: inout any ResponseBodyWriter,
        while isAuthorized: (@Sendable () async -> Bool)?
    ) async {
        defer { end() }
        for await _ in wakes {
            guard await isAuthorized?() != false, await writeWaiting(to: &writer) else { return }
        }
        guard await isAuthorized?() != false else { return }
        _ = await writeWaiting(to: &writer)
    }

    @concurrent private func writeWaiting(to writer: inout any ResponseBodyWriter) async -> Bool {
        let (text, reservations) = state.withLockedValue { state in
            let taken = (state.waiting, state.reservations)
            state.beingWritten = state.waiting.readableBytes
            state.waiting = ByteBuffer()
            state.reservations = []
            return taken
        }
        if text.readableBytes > 0 {
            do { try await writer.write(text) } catch { return false }
        }
        withExtendedLifetime(reservations) {}
        return state.withLockedValue { state in
            state.beingWritten = 0
            return !state.isOverrun
        }
    }
}

extension HTTPField.Name {
    package static let accelBuffering = HTTPField.Name("X-Accel-Buffering") ?? .server
}
