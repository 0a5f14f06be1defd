import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Sends the latest state of a topic to all of its viewers on this node.
///
/// One task for each topic waits for a change, renders the state once for each language, and hands it to all clients in
/// one loop. The loop never waits for a socket: a ``FeedClient`` buffers, and disconnects a viewer who falls too far
/// behind.
actor FeedBroadcast<Topic: Hashable & Sendable, State: Sendable> {
    typealias Entry = ChangeBatch<State>.Entry
    typealias Next = @Sendable (Topic, _ after: Timestamp) async throws -> Entry

    /// The maximum duration of a feed. The client then reconnects, which revalidates its token.
    private static var maxDuration: Duration { .minutes(15) }

    private final class Viewer {
        let client: FeedClient
        let language: Language
        let mayView: @Sendable (State) async -> Bool
        var sent = Timestamp.zero

        init(_ client: FeedClient, _ language: Language, mayView: @escaping @Sendable (State) async -> Bool) {
            self.client = client
            self.language = language
            self.mayView = mayView
        }
    }

    private final class Channel {
        var viewers: [ObjectIdentifier: Viewer] = [:]
        var task: Task<Void, Never>?
        private(set) var latest: Entry
        /// The renderings of `latest`.
        var updates: [Language: FeedUpdate] = [:]

        init(_ first: Entry) { latest = first }

        func note(_ entry: Entry) {
            if entry.at > latest.at {
                latest = entry
                updates = [:]
            }
        }
    }

    private let next: Next
    private let render: @Sendable (State) -> FeedUpdate
    private let isPublic: @Sendable (State) -> Bool
    private let pause: @Sendable () async throws -> Void
    private var channels: [Topic: Channel] = [:]

    /// - Parameters:
    ///   - next: Waits for a change, and returns the state with the timestamp at which it was read.
    ///   - render: Renders a state in the current language.
    ///   - isPublic: False for a state that each viewer must be allowed to see.
    ///   - pause: Runs between two updates.
    init(
        next: @escaping Next,
        render: @escaping @Sendable (State) -> FeedUpdate,
        isPublic: @escaping @Sendable (State) -> Bool,
        pause: @escaping @Sendable () async throws -> Void = { try await Task.sleep(for: FeedUpdate.interval) }
    ) {
        self.next = next
        self.render = render
        self.isPublic = isPublic
        self.pause = pause
    }

    /// Sends `first` or a later state at once, and updates until the caller is cancelled.
    func follow(
        _ topic: Topic,
        from first: Entry,
        _ client: FeedClient,
        mayView: @escaping @Sendable (State) async -> Bool
    ) async throws {
        defer { leave(topic, client) }
        await join(topic, from: first, client, mayView: mayView)
        try await Task.sleep(for: Self.maxDuration)
    }

    func join(
        _ topic: Topic,
        from first: Entry,
        _ client: FeedClient,
        mayView: @escaping @Sendable (State) async -> Bool
    ) async {
        let channel = channels[topic] ?? Channel(first)
        if channel.task == nil {
            channels[topic] = channel
            // The task is detached, because it outlives the request of its first viewer.
            channel.task = Task.detached { await self.broadcast(topic, after: first.at) }
        }
        let viewer = Viewer(client, PageLanguage.current, mayView: mayView)
        channel.viewers[ObjectIdentifier(client)] = viewer
        channel.note(first)
        await update(viewer, of: channel)
    }

    func leave(_ topic: Topic, _ client: FeedClient) {
        guard let channel = channels[topic] else { return }
        channel.viewers[ObjectIdentifier(client)] = nil
        guard channel.viewers.isEmpty else { return }
        channel.task?.cancel()
        channels[topic] = nil
    }

    private func broadcast(_ topic: Topic, after start: Timestamp) async {
        // If this task was cancelled before it began, the topic's channel may belong to a newer task.
        guard !Task.isCancelled, let channel = channels[topic] else { return }
        var cursor = start
        while !Task.isCancelled, let entry = try? await next(topic, cursor) {
            cursor = entry.at
            channel.note(entry)
            for viewer in channel.viewers.values { await update(viewer, of: channel) }
            try? await pause()
        }
        // After a failed read, browsers show that the connection was lost, and reconnect.
        if channels[topic] === channel { channels[topic] = nil }
        for viewer in channel.viewers.values { viewer.client.end() }
    }

    private func update(_ viewer: Viewer, of channel: Channel) async {
        let state = channel.latest.item
        if !isPublic(state), await !viewer.mayView(state) { return viewer.client.end() }
        guard viewer.sent < channel.latest.at else { return }
        viewer.sent = channel.latest.at
        let update =
            channel.updates[viewer.language]
            ?? PageLanguage.$current.withValue(viewer.language) { render(channel.latest.item) }
        channel.updates[viewer.language] = update
        // The feed of a client that is gone ends by itself.
        try? viewer.client.send(update)
    }
}
