internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainCommitments
internal import KVStore

/// Live updates for a cause's page: its totals and latest gifts. All viewers of a cause share one update a second.
struct CauseFeed: Sendable {
    private static let giftsShown = 8

    private let platform: Platform
    private let states: SharedChangeReader<Audience, State>
    /// When a node ends, all its viewers connect to the others at once.
    private let firstStates: SingleFlight<Audience, ChangeBatch<State>.Entry>

    private struct Audience: Hashable, Sendable {
        let event: EventID
        let language: Language
    }

    private struct State: Sendable {
        let event: Event
        let update: FeedUpdate
    }

    /// - Parameter isScreen: Whether the feed also shows the open commitments.
    init(_ platform: Platform, isScreen: Bool = false) {
        self.platform = platform
        firstStates = SingleFlight { try await Self.state(for: $0, isScreen: isScreen, platform) }
        states = .latest(
            changes: { audience, cursor, wait -> ChangeBatch<EventID> in
                let others = isScreen ? [CommitmentKeys.parties(of: audience.event)] : []
                return try await platform.causes.changes(of: audience.event, and: others, after: cursor, wait: wait)
            },
            state: { try await Self.state(for: $0, isScreen: isScreen, platform) }
        )
    }

    private static func state(
        for audience: Audience,
        isScreen: Bool,
        _ platform: Platform
    ) async throws -> ChangeBatch<State>.Entry {
        try await PageLanguage.$current.withValue(audience.language) {
            try await state(of: audience.event, isScreen: isScreen, platform)
        }
    }

    private static func state(
        of id: EventID,
        isScreen: Bool,
        _ platform: Platform
    ) async throws -> ChangeBatch<State>.Entry {
        let snapshot = try await platform.services.database.snapshot().remembering()
        guard let totals = try await platform.causes.totals(of: [id], in: snapshot)[id],
            let event = try await snapshot.event(id)
        else { throw DomainError.notFound }
        let raise = isScreen ? try await PaddleRaise(of: id, in: snapshot) : nil
        let progress = CauseProgress(event, totals, promised: raise?.promised ?? 0)
        let gifts = try await gifts(of: event, in: snapshot)
        let parts = [
            ("total", PageTemplates.render("cause-total", progress)),
            ("count", count(totals)),
            ("cord", PageTemplates.render("cord", progress)),
            ("matching", PageTemplates.render("matching", MatchingView(totals, isOpen: event.acceptsDonations))),
            ("gifts", (raise?.rows ?? "") + gifts),
        ]
        var update = FeedUpdate()
        for (name, markup) in parts { update.append(markup, as: .text, id: "\(totals.at.rawValue)", event: name) }
        return .init(at: totals.at, item: State(event: event, update: update))
    }

    static func count(_ totals: Causes.Totals) -> String {
        tr(max(0, totals.count + totals.offlineCount), "{n} gift", "{n} gifts")
    }

    private struct GiftRows {
        struct Row {
            let donor: String?
            let amount: String
            /// An offline gift has only a day.
            let at: Moment?
            let day: String
        }

        let gifts: [Row]
    }

    /// Renders the latest gifts. Names only the donors who asked for it.
    static func gifts(of event: Event, in snapshot: Snapshot) async throws -> String {
        let reader = try await GiftReader(of: event.organizationID, among: [event], in: snapshot, details: .publicName)
        let (gifts, now) = (try await latestGifts(reader), snapshot.timestamp.instant)
        let rows = gifts.prefix(giftsShown).map { gift in
            GiftRows.Row(
                donor: gift.publicName,
                amount: MoneyText.short(gift.net),
                at: gift.source == .online ? Moment(gift.createdAt, now: now) : nil,
                day: TimeText.Parts(date: gift.date, hour: 0, minute: 0).day(now: TimeText.parts(now))
            )
        }
        return DonorThanks.row(of: gifts) + PageTemplates.render("gift-rows", GiftRows(gifts: rows))
    }

    /// Returns the latest gifts of which the cause still has something.
    private static func latestGifts(_ reader: GiftReader) async throws -> [ReceivedGift] {
        var (found, after): ([ReceivedGift], [UInt8]?) = ([], nil)
        // Few gifts are refunded, so the second, larger read is rare.
        for size in [DonorThanks.giftsRead, PageRequest.usualLimit] {
            let page = try await reader.page(ReceivedGiftFilter(), PageRequest(limit: size, after: after))
            found += page.items.filter { $0.net.amount > 0 }
            after = page.next
            if after == nil || found.count >= giftsShown { break }
        }
        return Array(found.prefix(DonorThanks.giftsRead))
    }

    /// Returns a feed that sends the current state at once, and again after changes.
    ///
    /// - Parameter actor: Nil for a visitor who has not signed in.
    func follow(_ event: EventID, for actor: Actor?) async throws -> Feed {
        try await platform.events.event(event, visibleTo: actor)
        let audience = Audience(event: event, language: PageLanguage.current)
        let send = { @Sendable (state: State, client: FeedClient) async throws in
            try await platform.events.requireVisible(state.event, to: actor)
            try client.send(state.update)
        }
        return Feed { client in
            let first = try await firstStates.value(of: audience)
            try await send(first.item, client)
            let feed = ListFeed { after in try await states.news(in: audience, after: after) }
            try await feed.follow(from: FeedCursor(first.at)) { batch in
                for (state, _) in batch.entries { try await send(state, client) }
            }
        }
    }
}
