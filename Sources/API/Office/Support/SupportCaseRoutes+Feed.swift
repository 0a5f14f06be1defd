import APIRequestHandling
import APISiteServices
import DomainSupport
import KVStore

/// The event stream of a case's new messages.
extension SupportCaseRoutes {
    /// A feed ends after this long. The client then reconnects, and its token is checked again.
    private static let maxFeedDuration = Duration.minutes(15)
    private static let pollTimeout = Duration.seconds(20)

    private static let reset = ResponseSchema<Void>(.object([])) { _, text in JSON.object([]).write(into: &text) }

    var feedRoute: Route {
        Route(
            .get("/v1/support/cases/{case}/feed"),
            "Streams a case's new messages, for chat.",
            details: """
                Open the feed before listing the messages, so that none is missed. After a merge, the feed continues \
                with the other case. A `reset` event means that `Last-Event-ID` is too old: list the messages again.
                """,
            for: .users(foreign: 404),
            reply: Reply.events(SupportSchemas.message)
        ) { call in
            let id: SupportCaseID = try call.id("case")
            let actor: Actor = try call.actor()
            let now = try await cases.read(id, for: actor).snapshot.timestamp
            let start = try Self.cursor(call.lastEventID, now: now)
            return Feed { client in try await follow(id, for: actor, after: start, client) }
                .ending(with: call.context.caller, authentication)
        }
    }

    private static func cursor(_ text: String?, now: Timestamp) throws(Problem) -> Timestamp {
        guard let text, !text.isEmpty else { return now }
        guard let number = UInt64(text), number > 0, Timestamp(number) <= now else {
            throw .invalid(parameter: "Last-Event-ID", "must be the id of an event of this feed")
        }
        return Timestamp(number)
    }

    /// An event's id is the timestamp of its message's commit, which says nothing about other commits.
    private func follow(
        _ id: SupportCaseID,
        for actor: Actor,
        after start: Timestamp,
        _ client: FeedClient
    ) async throws {
        let end = ContinuousClock.now + Self.maxFeedDuration
        var cursor = start
        while !Task.isCancelled, ContinuousClock.now < end {
            try await client.pace()
            do {
                let news = try await cases.news(of: id, for: actor, after: cursor, wait: Self.pollTimeout)
                for (commit, message) in news.messages {
                    try client.send(message, as: SupportSchemas.message, id: "\(commit.rawValue)", event: "message")
                    // A burst of long messages would overrun the client's buffer before any of them is written.
                    if message.text.utf8.count > 2_000 { try await Task.sleep(for: .milliseconds(20)) }
                }
                cursor = max(cursor, news.next)
            } catch TransactionError.snapshotTooOld {
                cursor = try await cases.read(id, for: actor).snapshot.timestamp
                try client.send((), as: Self.reset, id: "\(cursor.rawValue)", event: "reset")
            }
        }
    }
}
