import APIRequestHandling
import Domain
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// Live feeds, delivered as server-sent events.
struct FeedRoutes: PlatformRouteGroup {
    static let title = "Live feeds"
    static let about = """
        A feed delivers changes as server-sent events within two seconds. Each event has an `id`. A client that \
        reconnects to any node with it in `Last-Event-ID` gets no gaps and no duplicates. A feed ends after 15 \
        minutes, with its session, or when the node shuts down; browsers reconnect automatically. A `reset` event \
        means that the ID is too old: reload the lists.
        """
    static let problems: [ProblemKind] = []

    private let causes: Causes
    private let events: Events
    private let authentication: Authentication
    private let inbox: Inbox
    private let database: Database
    private let gifts: SharedChangeReader<EventID, Posting>
    private let notifications: SharedChangeReader<UserID, Notification>
    private let totals: SingleFlight<EventSnapshotKey, Causes.Totals>

    /// An event in a feed.
    enum Message: Sendable {
        case totals(Causes.Totals)
        case donation(Posting, EventID, CauseViewer)
        case notification(Inbox.Item)
        case reset

        var type: String {
            switch self {
            case .totals: "totals"
            case .donation: "donation"
            case .notification: "notification"
            case .reset: "reset"
            }
        }
    }

    init(_ services: APIServices, _ platform: Platform) {
        let causes = platform.causes
        let inbox = platform.notifications.inbox
        self.causes = causes
        events = platform.events
        authentication = services.sessions.authentication
        self.inbox = inbox
        database = platform.services.database
        gifts = SharedChangeReader { event, cursor, wait in try await causes.news(of: event, after: cursor, wait: wait)
        }
        notifications = SharedChangeReader { user, cursor, wait in
            try await inbox.news(of: user, after: cursor, wait: wait)
        }
        totals = SingleFlight { try await causes.totals(of: $0.event, at: $0.moment) }
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/events/{event}/feed"),
                "Streams an event's totals and new donations.",
                details: """
                    `totals` is sent first and after each batch of donations, and matches `GET \
                    /v1/events/{event}/totals` at that timestamp. `donation` has the format of an item in the event's \
                    donation list. Refunds and offline gifts alone send nothing.
                    """,
                for: .users(foreign: 200),
                reply: Reply.events(Self.message)
            ) { call in
                let event: EventID = try call.id("event")
                let actor = try call.actor()
                try await events.event(event, visibleTo: actor)
                let viewer = try await causes.viewer(of: event, actor.user)
                let cursor = try Self.cursor(call.lastEventID)
                return Feed { client in try await follow(event, actor, viewer, from: cursor, client) }
                    .ending(with: call.context.caller, authentication)
            },
            Route(
                .get("/v1/notifications/feed"),
                "Streams the caller's new notifications.",
                for: .users,
                reply: Reply.events(Self.message)
            ) { call in
                let user = try call.user()
                let cursor = try Self.cursor(call.lastEventID)
                return Feed { client in try await follow(user, from: cursor, client) }
                    .ending(with: call.context.caller, authentication)
            },
        ]
    }

    /// - Throws: 422 if the ID is malformed.
    private static func cursor(_ text: String?) throws(Problem) -> FeedCursor? {
        guard let text, !text.isEmpty else { return nil }
        guard let cursor = FeedCursor(text) else {
            throw .invalid(parameter: "Last-Event-ID", "must be the id of an event of this feed")
        }
        return cursor
    }

    // MARK: Following

    private func follow(
        _ event: EventID,
        _ actor: Actor,
        _ viewer: CauseViewer,
        from known: FeedCursor?,
        _ client: FeedClient
    ) async throws {
        var viewer = viewer
        try await resuming(from: known, client) { cursor in
            // A resuming client also gets the current totals, but keeps its cursor.
            let first = try await causes.totals(of: event)
            try Self.send(.totals(first), FeedCursor(cursor?.commit ?? first.at, entry: cursor?.entry), client)
            let feed = ListFeed { after in try await gifts.news(in: event, after: after) }
            try await feed.follow(from: cursor ?? FeedCursor(first.at)) { part in
                // The viewer's rights may have been revoked. Only organizers have any to lose.
                if viewer == .organizer { viewer = try await causes.viewer(of: event, actor.user) }
                let now = try await totals.value(of: EventSnapshotKey(event: event, moment: part.next))
                if now.isHidden { try await events.event(event, visibleTo: actor) }
                for (posting, cursor) in part.entries {
                    try Self.send(.donation(posting, event, viewer), cursor, client)
                }
                try Self.send(.totals(now), FeedCursor(part.next), client)
            }
        }
    }

    private func follow(_ user: UserID, from known: FeedCursor?, _ client: FeedClient) async throws {
        let language = try await inbox.language(of: user)
        try await resuming(from: known, client) { cursor in
            let start: FeedCursor
            if let cursor { start = cursor } else { start = FeedCursor(try await database.snapshot().timestamp) }
            let feed = ListFeed { after in try await notifications.news(in: user, after: after) }
            try await feed.follow(from: start) { part in
                for (notification, cursor) in part.entries {
                    guard let item = try await inbox.item(notification, in: language) else { continue }
                    try Self.send(.notification(item), cursor, client)
                }
            }
        }
    }

    /// Follows from a cursor. If it is too old, sends `reset` and continues from the current timestamp.
    private func resuming(
        from cursor: FeedCursor?,
        _ client: FeedClient,
        _ follow: (FeedCursor?) async throws -> Void
    ) async throws {
        do {
            try await follow(cursor)
        } catch TransactionError.snapshotTooOld {
            let now = FeedCursor(try await database.snapshot().timestamp)
            try Self.send(.reset, now, client)
            try await follow(now)
        }
    }

    private static func send(_ message: Message, _ cursor: FeedCursor, _ client: FeedClient) throws {
        try client.send(message, as: Self.message, id: cursor.description, event: message.type)
    }

    private static let message = ResponseSchema<Message>(
        Schema.object([]).described("An event's `data`: totals, a donation, a notification, or an empty object.").named(
            "FeedEvent"
        )
    ) { message, text in
        switch message {
        case .totals(let totals): DonationSchemas.totals.write(totals, &text)
        case .donation(let posting, let event, let viewer):
            let gift = DonationSchemas.Received(posting: posting, event: event, viewer: viewer)
            DonationSchemas.received.write(gift, &text)
        case .notification(let item): NotificationSchemas.notification.write(item, &text)
        case .reset: text.writeStaticString("{}")
        }
    }
}
