import DomainAccounts
package import DomainCore
package import DomainDonations
package import DomainEvents
package import KVStore

/// The shares of a running recurring gift for some events, usually those of one organization.
package struct ReceivedRecurringGift: Sendable {
    package struct Share: Sendable {
        package let event: EventID
        package let cause: String
        package let money: Money
        package let state: RecurringGiftState
        /// The income to expect in a year. It is zero unless the share is being charged.
        package let yearly: Money
        /// The time of the next attempt, if the share is being charged.
        package let next: Instant?
    }

    /// The whole gift. It names the donor even if the gift is anonymous, and so does its id, which encodes their home.
    /// Staff must see neither.
    package let record: RecurringGift
    /// Never empty.
    package let shares: [Share]

    package var money: Money { Money(shares.reduce(0) { $0 + $1.money.amount }, record.gift.currency) }
    package var yearly: Money { Money(shares.reduce(0) { $0 + $1.yearly.amount }, record.gift.currency) }
    package var next: Instant? { shares.compactMap(\.next).first }

    /// The state of a share that needs attention, or else of one that is being charged, or else of the first.
    package var state: RecurringGiftState {
        let states = shares.map(\.state)
        return states.first { $0.status == .lapsed } ?? states.first(where: \.isCharged) ?? states[0]
    }

    package var mayPause: Bool { record.status == .active && !isWithheld }
    package var mayResume: Bool { isWithheld && record.mayOrganizationResume(shares.map(\.event)) }

    private var isWithheld: Bool { shares.allSatisfy { record.withheld.contains($0.event) } }
}

extension Snapshot {
    /// Returns all running recurring gifts to some events, newest first.
    package func recurringGifts(to events: [EventID]) async throws -> [ReceivedRecurringGift] {
        if events.isEmpty { return [] }
        let lists = events.map { RecurringGiftKeys.gifts(to: $0) }
        var seen: Set<RecurringGiftID> = []
        var gifts: [RecurringGift] = []
        try await ListCursor { try await entries(under: lists, $0) }.forEachPage { items in
            gifts += try await recurringGifts(indexedBy: items).filter { seen.insert($0.id).inserted }
        }
        let own = Set(events)
        return try await shares(of: gifts.newestFirst) { own.contains($0.id) }
    }

    /// Visits the running gifts to some events in batches, newest first, until `body` returns false.
    ///
    /// - Parameter time: The gifts that were made after this time may be left out.
    package func visitRecurringGifts(
        to events: [EventID],
        madeBy time: Instant?,
        batchSize: Int,
        _ body: ([RecurringGift]) async throws -> Bool
    ) async throws {
        guard let first = events.first else { return }
        guard try await isReadable(RecurringGift.byStart) else {
            _ = try await body(recurringGifts(to: events).map(\.record))
            return
        }
        let lists = events.map { RecurringGiftKeys.giftsByStart(to: $0) }
        let start = time.map { lists[0].place(of: RecurringGiftKeys.gifts(to: first, madeAt: $0).bytes) }
        var cursor = ListCursor(pageSize: batchSize, after: start) { try await entries(under: lists, $0) }
        var seen: Set<RecurringGiftID> = []
        while let page = try await cursor.nextPage() {
            let gifts = try await recurringGifts(indexedBy: page.items).filter { seen.insert($0.id).inserted }
            guard try await body(gifts.filter(\.isRunning)) else { return }
        }
    }

    /// Returns the running gifts to an event that were made in a period, or nil until their index is built.
    package func recurringGiftIDs(
        to event: EventID,
        madeIn period: ClosedRange<Instant>
    ) async throws -> [RecurringGiftID]? {
        guard try await isReadable(RecurringGift.byStart) else { return nil }
        let latest = RecurringGiftKeys.gifts(to: event, madeAt: period.upperBound)
        let earliest = RecurringGiftKeys.gifts(to: event, madeAt: period.lowerBound)
        var ids: [RecurringGiftID] = []
        try await forEachPage(in: [KeyRange(latest.bytes, earliest.range.upper)]) { entries in
            ids += try await recurringGifts(indexedBy: entries).filter(\.isRunning).map(\.id)
        }
        return ids
    }

    /// Returns the gifts that some entries of an event's lists refer to, in order.
    package func recurringGifts(indexedBy entries: [EntryPage.Entry]) async throws -> [RecurringGift] {
        let listed: [RecurringGiftIndexEntry] = try entries.map { try ScannedEntry($0).record() }
        let keys = listed.map { RecurringGiftKeys.gift($0.gift, of: $0.donor) }
        let found: [Stored<RecurringGift>] = try await records(at: keys)
        return found.map(\.record)
    }

    /// Returns the shares of gifts for the selected events, in order. It omits gifts that have none or are not running.
    package func shares(
        of gifts: [RecurringGift],
        where isOwn: (Event) -> Bool
    ) async throws -> [ReceivedRecurringGift] {
        let running = gifts.filter(\.isRunning)
        if running.isEmpty { return [] }
        let now = timestamp.instant
        let ids = Set(running.flatMap { $0.gift.allocations.map(\.event) }).sorted()
        let events = Dictionary(uniqueKeysWithValues: zip(ids, try await requiredEvents(ids)))
        let blocked = try await blocked(among: running.map(\.gift.donor))
        return running.compactMap { recurring in
            let gift = recurring.gift
            let isWhole = gift.allocations.allSatisfy { events[$0.event]?.acceptsRecurringGifts(at: now) == true }
            let isBlocked = blocked.contains(gift.donor)
            let shares = gift.allocations.compactMap { allocation -> ReceivedRecurringGift.Share? in
                guard let event = events[allocation.event], isOwn(event) else { return nil }
                let state = recurring.state(ofShareFor: event, isWhole: isWhole, isBlocked: isBlocked, at: now)
                return ReceivedRecurringGift.Share(
                    event: event.id,
                    cause: event.details.name,
                    money: Money(allocation.amount, gift.currency),
                    state: state,
                    yearly: Money(
                        state.isCharged ? allocation.amount * recurring.interval.datesPerYear : 0,
                        gift.currency
                    ),
                    next: state.isCharged ? recurring.next : nil
                )
            }
            return shares.isEmpty ? nil : ReceivedRecurringGift(record: recurring, shares: shares)
        }
    }
}

extension Sequence<RecurringGift> {
    /// The gifts in the order of an organization's list.
    package var newestFirst: [RecurringGift] { sorted { ($1.made, $1.id) < ($0.made, $0.id) } }
}
