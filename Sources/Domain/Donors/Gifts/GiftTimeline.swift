import DomainCalendar
import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// The causes' ledger histories and offline gifts, merged latest first, and limited roughly to the filter's period.
///
/// Offline gifts are indexed by day. Ledger entries are in the order of their ids, which follows the time of
/// settlement, so a binary search finds the period's end. A card gift is dated by its charge, which can be much earlier
/// than its settlement. The search therefore starts after the last settlement of a gift of the period, which the index
/// ``IndexedDonation/late`` provides.
///
/// A cursor has three parts: the length of the ledger's cursor, the ledger's cursor, and the offline gifts' cursor.
struct GiftTimeline {
    /// Far more than the time between minting an entry's id and committing it.
    private static let skew = Duration.minutes(10)
    private static let probeSize = 16

    private let reader: GiftReader
    private let filter: ReceivedGiftFilter
    private let histories: CauseHistories
    private let offlineLists: [DomainKey]

    private var snapshot: Snapshot { reader.snapshot }

    init(_ reader: GiftReader, _ filter: ReceivedGiftFilter) async throws {
        self.reader = reader
        self.filter = filter
        let events = reader.causes.keys.filter { $0 == filter.event ?? $0 }.sorted()
        histories = try await CauseHistories(of: filter.source == .offline ? [] : events, in: reader.snapshot)
        offlineLists = filter.source == .online ? [] : events.map { DonorKeys.gifts(to: $0, of: reader.organization) }
    }

    func page(_ page: PageRequest) async throws -> Page<ReceivedGift> {
        let cursor = page.after ?? []
        var onlineAfter = Array(cursor.dropFirst().prefix(Int(cursor.first ?? 0)))
        var offlineAfter = Array(cursor.dropFirst(1 + onlineAfter.count))
        if cursor.isEmpty, let last = filter.to, last <= snapshot.timestamp.instant.utcDay {
            onlineAfter = try await seek(endOf: last)
            offlineAfter = .newestFirst(UInt64(max(0, last.daysSince1970)))
        }
        var place: [UInt8] { [UInt8(truncatingIfNeeded: onlineAfter.count)] + onlineAfter + offlineAfter }
        func request(_ after: [UInt8]) -> PageRequest {
            PageRequest(limit: page.limit, after: after.isEmpty ? nil : after)
        }

        let online = try await onlineGifts(request(onlineAfter))
        let offline = try await offlineGifts(request(offlineAfter))
        var items: [ReceivedGift] = []
        var places: [[UInt8]] = []
        var a = 0
        var b = 0
        while true {
            let isOnlineRead = a == online.items.count
            let isOfflineRead = b == offline.items.count
            if isOnlineRead, let next = online.next { onlineAfter = next }
            if isOfflineRead, let next = offline.next { offlineAfter = next }
            if isOnlineRead && online.next != nil || isOfflineRead && offline.next != nil { break }
            if isOnlineRead, isOfflineRead { return Page(items: items, places: places, next: nil) }
            if items.count == page.limit { break }
            if isOfflineRead || !isOnlineRead && Self.isLater(online.items[a], than: offline.items[b]) {
                items.append(online.items[a])
                onlineAfter = online.places[a]
                a += 1
            } else {
                items.append(offline.items[b])
                offlineAfter = offline.places[b]
                b += 1
            }
            places.append(place)
        }
        return Page(items: items, places: places, next: place)
    }

    private static func isLater(_ a: ReceivedGift, than b: ReceivedGift) -> Bool {
        (a.date, a.createdAt) > (b.date, b.createdAt)
    }

    private func onlineGifts(_ page: PageRequest) async throws -> Page<ReceivedGift> {
        let found = try await histories.donations(page)
        let start = filter.from.map(reader.zone.startOfDay) ?? Instant(milliseconds: 0)
        let kept = found.items.prefix { $0.at.instant.advanced(by: Self.skew) >= start }
        return Page(
            items: try await reader.rows(Array(kept)),
            places: Array(found.places.prefix(kept.count)),
            next: kept.count < found.items.count ? nil : found.next
        )
    }

    private func offlineGifts(_ page: PageRequest) async throws -> Page<ReceivedGift> {
        let found = try await snapshot.merged(offlineLists, page)
        let kept = try found.items.map { try DonorKeys.listed($0.key) }.prefix { $0.date >= filter.from ?? $0.date }
        let gifts = try await snapshot.listedOfflineGifts(kept.map(\.gift), of: reader.organization)
        return Page(
            items: gifts.map { reader.row(.offline($0)) },
            places: Array(found.places.prefix(kept.count)),
            next: kept.count < found.items.count ? nil : found.next
        )
    }

    /// Returns a ledger cursor that skips later entries but no gift of the period. An empty cursor is the beginning.
    private func seek(endOf day: CalendarDate) async throws -> [UInt8] {
        guard !histories.isEmpty else { return [] }
        let settled = try await snapshot.lastSettlement(
            ofGiftsTo: reader.organization,
            from: filter.from.map(reader.zone.startOfDay) ?? Instant(milliseconds: 0),
            before: reader.zone.startOfDay(day.adding(days: 1))
        )
        let bound = settled.advanced(by: Self.skew)
        // The entries from `high` upwards are too late.
        var low = UInt64(0)
        var high = UInt64.max
        var probe = UInt64.max
        while high - low > 1 {
            let page = try await histories.donations(
                among: PageRequest(limit: Self.probeSize, after: .newestFirst(probe))
            )
            let late = page.items.prefix { $0.at.instant > bound }.count
            if late > 0 {
                high = ~page.places[late - 1].reduce(0) { $0 << 8 | UInt64($1) }
                if late < page.items.count || page.next == nil || high <= low { break }
            } else if page.items.isEmpty, probe == high, let next = page.next, next.count == 8 {
                // The history begins with refunds or fees.
                high = ~next.reduce(0) { $0 << 8 | UInt64($1) }
                probe = high
                continue
            } else {
                low = probe
            }
            probe = low + (high - low) / 2
        }
        return .newestFirst(high)
    }
}

extension [UInt8] {
    /// The bytes of a number in a key that sorts higher numbers first.
    static func newestFirst(_ number: UInt64) -> [UInt8] {
        Swift.withUnsafeBytes(of: (~number).bigEndian) { Array($0) }
    }
}

extension Snapshot {
    /// Merges any number of lists, and reads a few hundred of them in each request.
    func merged(_ lists: [DomainKey], _ page: PageRequest) async throws -> Page<EntryPage.Entry> {
        var found: [(place: [UInt8], entry: EntryPage.Entry)] = []
        // Entries after this cursor may be preceded by some that have not been read.
        var horizon: [UInt8]?
        for start in stride(from: 0, to: lists.count, by: 256) {
            let part = try await entries(under: Array(lists[start...].prefix(256)), page)
            found += zip(part.places, part.items).map { ($0, $1) }
            if let next = part.next, horizon.map({ next.lexicographicallyPrecedes($0) }) ?? true { horizon = next }
        }
        found.removeAll { horizon?.lexicographicallyPrecedes($0.place) ?? false }
        found.sort { $0.place.lexicographicallyPrecedes($1.place) }
        let kept = found.prefix(page.limit)
        let next = found.count > kept.count ? kept.last?.place : horizon
        return Page(items: kept.map(\.entry), places: kept.map(\.place), next: next)
    }
}
