internal import DomainCore
internal import DomainPayments
internal import KVStore

extension FeatureLevel {
    /// The counts of the free places that each client holds for unconfirmed addresses.
    static let unconfirmedPlaces: FeatureLevel = 4
    /// The same counts for places with a price.
    static let unpaidHolds: FeatureLevel = 5
}

/// Visits and addresses cost nothing, so one client could hold all places of an event. It gets at most half of those
/// that are left, whether it reserves them or the waitlist offers them. Confirmed and paid places no longer count, so a
/// hall behind one address can still take them all.
struct ClientShare {
    private var held: [TicketTypeID: Int64]

    /// - Parameter held: The client's unconfirmed places at one event.
    init(held: [TicketTypeID: Int64]) { self.held = held }

    init(of client: UInt64, _ types: [TicketType], in view: some RecordView) async throws(TransactionError) {
        held = [:]
        for type in types {
            let entry = try await view.get(Self.key(of: client, type.id, type.event).bytes)
            if case .counter(let count) = entry?.content { held[type.id] = count }
        }
    }

    /// Returns a digest of the request's network. Clients whose addresses are unknown count as one.
    static func requestingClient(at event: EventID) -> UInt64 {
        // 16 bits of FNV-1a identify nobody, and bound the rows.
        let name = "\(event) \(CardTesting.clientNetwork ?? "")"
        return UInt64(name.utf8.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 } & 0xFFFF)
    }

    subscript(type: TicketTypeID) -> Int64 {
        get { held[type] ?? 0 }
        set { held[type] = newValue }
    }

    /// Returns the most places of a type that the client may hold. One full order, of `limitPerUser`, is always allowed.
    func ceiling(of type: TicketTypeID, limitPerUser: Int64, free: Int64, freeOfEvent: Int64) -> Int64 {
        // The client's concurrent holds do not change these sums.
        let heldOfEvent = held.values.reduce(0, +)
        let ofType = max((free + self[type]) / 2, limitPerUser)
        let ofEvent = max((freeOfEvent + heldOfEvent) / 2, limitPerUser) - (heldOfEvent - self[type])
        return min(ofType, ofEvent)
    }

    fileprivate static func key(of client: UInt64, _ type: TicketTypeID, _ event: EventID) -> DomainKey {
        Table.unconfirmedPlaces.rows(ownedBy: event).appending(type).appending(client)
    }
}

/// The counters that limit a guest's new hold: the client's share, and the places of the guest user.
struct HoldCounts {
    private let offer: Offer
    private let client: UInt64
    private var counts: [DomainKey: Int64] = [:]
    /// Whether the guest user would have more places than one person may, over all visits.
    private(set) var exceedsLimitPerUser = false

    /// Reads the counters of a guest's new hold in one round trip, and nothing for an account's.
    init(for hold: Reservation, _ offer: Offer, _ database: Database) async throws {
        self.offer = offer
        let event = hold.event
        let client = ClientShare.requestingClient(at: event)
        self.client = client
        guard hold.guest != nil else { return }
        var keys = [TicketKeys.places(.free, of: event)] + offer.types.map { ClientShare.key(of: client, $0.id, event) }
        for item in hold.items {
            keys += [TicketKeys.places(.free, of: event, item.type), TicketKeys.places(of: hold.holder, item.type)]
        }
        counts = Dictionary(uniqueKeysWithValues: zip(keys, try await database.snapshot().counters(keys)))
        exceedsLimitPerUser = hold.items.contains {
            self[TicketKeys.places(of: hold.holder, $0.type)] + $0.places > limitPerUser($0)
        }
    }

    /// Assigns a new hold to the request's client, and returns the claims that count it.
    func claimForClient(
        _ hold: inout Reservation,
        replacing replaced: Reservation?,
        level: FeatureLevel
    ) -> [PlaceClaim] {
        guard hold.guest?.isConfirmed == false, level >= (hold.total.amount == 0 ? .unconfirmedPlaces : .unpaidHolds)
        else { return [] }
        hold.client = client
        let event = hold.event
        let freeOfEvent = self[TicketKeys.places(.free, of: event)]
        let held = offer.types.map { ($0.id, self[ClientShare.key(of: client, $0.id, event)]) }
        let share = ClientShare(held: Dictionary(uniqueKeysWithValues: held))
        return hold.clientCounters.map { key, item in
            let free = self[TicketKeys.places(.free, of: event, item.type)]
            let limit = share.ceiling(
                of: item.type,
                limitPerUser: limitPerUser(item),
                free: free,
                freeOfEvent: freeOfEvent
            )
            let added = item.places - (replaced?.placesByType[item.type] ?? 0)
            // A hold may always shrink. Without enough places, the refusal is `sold-out`.
            let isLimited = added > 0 && added <= min(free, freeOfEvent)
            return PlaceClaim(key: key, delta: item.places, ceiling: isLimited ? limit : nil)
        }
    }

    private subscript(key: DomainKey) -> Int64 { counts[key] ?? 0 }

    private func limitPerUser(_ item: Reservation.Item) -> Int64 {
        offer.type(item.type)?.details.placesLimitPerUser ?? 0
    }
}

extension Reservation {
    /// Counts an offer to the waitlist for the client that has joined it, if there is one.
    mutating func assign(to client: UInt64?, in txn: Transaction) throws(TransactionError) {
        self.client = client
        for (key, item) in clientCounters { try txn.add(item.places, to: key.bytes) }
    }

    /// Stops counting a hold that is paid or confirmed. Entries of the waitlist may have waited for the client's share.
    mutating func releaseClient(
        buyingFrom sales: TicketSales,
        at now: Instant,
        in txn: Transaction
    ) throws(TransactionError) {
        if client != nil, sales.hasWaitlist {
            try txn.schedule(PlacesReturned(event, cause: id.rawValue), at: Home(of: event), due: now)
        }
        try releaseClient(in: txn)
    }

    /// Stops counting a hold.
    mutating func releaseClient(in txn: Transaction) throws(TransactionError) {
        for (key, item) in clientCounters { try txn.add(-item.places, to: key.bytes) }
        client = nil
    }

    fileprivate var clientCounters: [(key: DomainKey, item: Item)] {
        guard let client else { return [] }
        return items.map { (ClientShare.key(of: client, $0.type, event), $0) }
    }
}

extension DomainError {
    static let tooManyUnconfirmed = DomainError(
        .conflict,
        "too-many-unconfirmed",
        "Guests in this network hold too many places that are not paid or confirmed. Try again later, or sign in."
    )
}

/// Checks that the counters equal the holds.
struct UnconfirmedPlaceSums: GlobalVerificationRule {
    private var differences: [DomainKey: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        if item.table == .unconfirmedPlaces, case let count = try item.counter(), count != 0 {
            var reader = item.key
            let rows = Table.unconfirmedPlaces.rows(ownedBy: EventID(try reader.number()))
            differences[try rows.appending(reader.number()).appending(reader.number()), default: 0] += count
        } else if item.table == .reservations, case let held = try item.record(Reservation.self), held.isHeld {
            for (key, counted) in held.clientCounters { differences[key, default: 0] -= counted.places }
        }
        return []
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        differences.merge(later.differences, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        for difference in differences.values.sorted() where difference != 0 {
            report.breach("unconfirmed-places", "a client's counter differs by \(difference) from its holds")
        }
    }
}
