import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainCommitments
import KVStore

/// Live updates for a cause's page: its totals and latest gifts. All viewers of a cause share one update a second.
struct CauseFeed: Sendable {
    struct State: Sendable {
        let cause: CauseState
        /// The guests' promises at the paddle raise. Nil unless the feed is for the projector screen.
        let raise: PaddleRaise?

        /// Reads the promises at the timestamp of the totals. Otherwise a promise that is being paid could count twice.
        init(_ cause: CauseState, isScreen: Bool, _ platform: Platform) async throws {
            self.cause = cause
            guard isScreen else {
                raise = nil
                return
            }
            let snapshot = try await platform.services.database.snapshot(at: cause.totals.at)
            raise = try await PaddleRaise(of: cause.event.id, in: snapshot.remembering())
        }

        var progress: CauseProgress { CauseProgress(cause.event, cause.totals, promised: raise?.promised ?? 0) }

        var rows: String { (raise?.rows ?? "") + cause.giftRows }

        fileprivate var entry: ChangeBatch<State>.Entry { .init(at: cause.totals.at, item: self) }

        fileprivate var update: FeedUpdate {
            let progress = progress
            let parts = [
                ("total", PageTemplates.render("cause-total", progress)),
                ("count", cause.count),
                ("cord", PageTemplates.render("cord", progress)),
                ("matching", PageTemplates.render("matching", cause.matching)),
                ("gifts", rows),
            ]
            var update = FeedUpdate()
            for (name, markup) in parts {
                update.append(markup, as: .text, id: "\(cause.totals.at.rawValue)", event: name)
            }
            return update
        }
    }

    private let platform: Platform
    private let states: CauseStates
    private let isScreen: Bool
    private let broadcast: FeedBroadcast<EventID, State>

    /// - Parameters:
    ///   - isScreen: Whether the feed also shows the open commitments.
    ///   - pollTimeout: Bounds the delay of a change that no watch reports, such as a donor's erasure.
    init(_ platform: Platform, _ states: CauseStates, isScreen: Bool = false, pollTimeout: Duration = .seconds(20)) {
        self.platform = platform
        self.states = states
        self.isScreen = isScreen
        broadcast = FeedBroadcast(
            next: { id, cursor in
                // The wait also watches the event's own record, so that hiding the event ends the feed.
                let others = [EventKeys.event(id)] + (isScreen ? [CommitmentKeys.parties(of: id)] : [])
                _ = try await platform.causes.changes(of: id, and: others, after: cursor, wait: pollTimeout)
                // Cancellation ends the wait without an error.
                try Task.checkCancellation()
                return try await State(states.refresh(id), isScreen: isScreen, platform).entry
            },
            render: { $0.update },
            isPublic: { !$0.cause.event.isHidden }
        )
    }

    /// Returns a feed that sends the current state at once, and again after each change or poll timeout.
    ///
    /// - Parameter actor: Nil for a visitor who has not signed in.
    func follow(_ id: EventID, for actor: Actor?) async throws -> Feed {
        let (cause, isOld) = try await states.current(id)
        if isOld { throw TransactionError.noLeader }
        try await platform.events.requireVisible(cause.event, to: actor)
        let first = try await State(cause, isScreen: isScreen, platform).entry
        return Feed { client in
            try await broadcast.follow(id, from: first, client) { state in
                (try? await platform.events.requireVisible(state.cause.event, to: actor)) != nil
            }
        }
    }
}
