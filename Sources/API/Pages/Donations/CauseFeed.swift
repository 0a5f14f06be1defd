internal import APIKit
internal import APIRoutes
internal import Domain
internal import KVStore

/// Live updates for a cause's page: its totals and latest gifts. All viewers of a cause share the same reads.
struct CauseFeed: Sendable {
    private static let giftsShown = 8

    private let platform: Platform
    private let news: SharedChangeReader<EventID, EventID>
    private let parts: SingleFlight<PartsKey, Parts>

    private struct PartsKey: Hashable, Sendable {
        let snapshot: EventSnapshotKey
        let language: Language
    }

    /// The rendered fragments of one update.
    struct Parts: Sendable {
        let event: Event
        let total: String
        let count: String
        let cord: String
        let matching: String
        let gifts: String
    }

    init(_ platform: Platform) {
        self.platform = platform
        news = SharedChangeReader { event, cursor, wait in
            try await platform.causes.changes(of: event, after: cursor, wait: wait)
        }
        parts = SingleFlight { key in
            try await PageLanguage.$current.withValue(key.language) { try await Self.parts(key.snapshot, platform) }
        }
    }

    private static func parts(_ key: EventSnapshotKey, _ platform: Platform) async throws -> Parts {
        async let found = platform.events.event(key.event)
        let totals = try await platform.causes.totals(of: key.event, at: key.moment)
        let event = try await found.record
        let progress = CauseProgress(event, totals)
        return Parts(
            event: event,
            total: PageTemplates.render("cause-total", progress),
            count: count(totals),
            cord: PageTemplates.render("cord", progress),
            matching: PageTemplates.render("matching", MatchingView(totals, isOpen: event.acceptsDonations)),
            gifts: try await gifts(of: event, platform)
        )
    }

    static func count(_ totals: Causes.Totals) -> String {
        tr(max(0, totals.count + totals.offlineCount), "{n} gift", "{n} gifts")
    }

    /// Renders the latest gifts. Names only the donors who asked for it.
    func gifts(of event: Event) async throws -> String { try await Self.gifts(of: event, platform) }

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

    private static func gifts(of event: Event, _ platform: Platform) async throws -> String {
        let (gifts, now) = (try await latestGifts(platform.gifts(to: event, .publicName)), platform.services.now)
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

    /// Returns a feed that sends the current state and then all later changes.
    ///
    /// - Parameter actor: Nil for a visitor who has not signed in.
    func follow(_ event: EventID, for actor: Actor?) async throws -> Feed {
        try await platform.events.event(event, visibleTo: actor)
        let first = try await platform.causes.totals(of: event).at
        let language = PageLanguage.current
        let send = { @Sendable (moment: Timestamp, client: FeedClient) async throws in
            let key = PartsKey(snapshot: EventSnapshotKey(event: event, moment: moment), language: language)
            let parts = try await self.parts.value(of: key)
            try await platform.events.requireVisible(parts.event, to: actor)
            let all = [
                ("total", parts.total), ("count", parts.count), ("cord", parts.cord), ("matching", parts.matching),
                ("gifts", parts.gifts),
            ]
            for (name, markup) in all { try client.send(markup, as: .text, id: "\(moment.rawValue)", event: name) }
        }
        return Feed { client in
            try await send(first, client)
            let feed = ListFeed { after in try await news.news(in: event, after: after) }
            try await feed.follow(from: FeedCursor(first)) { part in try await send(part.next, client) }
        }
    }
}
