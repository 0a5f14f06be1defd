import DomainCore
import DomainPayments
import KVStore

/// Limits the places that one client, identified by its network, may hold for guests with unconfirmed addresses.
///
/// Visits and addresses cost nothing, so without a limit one client could hold all places of an event. A client gets at
/// most half of the places that are left, or one full order if that is more, whether it reserves them or the waitlist
/// offers them. Confirmed and paid places no longer count, so a crowd that shares one network address can still buy all
/// places.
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
        // A digest of 16 bits of FNV-1a identifies nobody, and limits the number of counter rows.
        let name = "\(event) \(CardTesting.clientNetwork ?? "")"
        return UInt64(name.utf8.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 } & 0xFFFF)
    }

    subscript(type: TicketTypeID) -> Int64 {
        get { held[type] ?? 0 }
        set { held[type] = newValue }
    }

    /// Returns the maximum number of places of a type that the client may hold. One full order of `limitPerUser` places
    /// is always allowed.
    func ceiling(of type: TicketTypeID, limitPerUser: Int64, free: Int64, freeOfEvent: Int64) -> Int64 {
        // The sums of free and held places below do not change when the client makes concurrent holds.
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

    /// Reads the counters for a guest's new hold in one round trip. It reads nothing for a user with an account.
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

    /// Assigns a new hold to the request's client, and returns the claims that count the hold towards the client's
    /// share.
    func claimForClient(_ hold: inout Reservation, replacing replaced: Reservation?) -> [PlaceClaim] {
        guard hold.guest?.isConfirmed == false else { return [] }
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
            // A replacement with fewer places is always allowed. If too few places are free, the share is not applied,
            // so that the refusal is `sold-out`.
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
    /// Counts the places of a waitlist offer towards the share of the client that joined the waitlist, if the entry has
    /// a client.
    mutating func assign(to client: UInt64?, in txn: Transaction) throws(TransactionError) {
        self.client = client
        for (key, item) in clientCounters { try txn.add(item.places, to: key.bytes) }
    }

    /// Removes a hold that was paid or confirmed from its client's share. It also schedules the waitlist's job, because
    /// entries may have been waiting for that share.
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

    /// Removes a hold from its client's share.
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

/// Checks that each client's counters equal the places of its holds.
struct UnconfirmedPlaceSums: GlobalVerificationRule {
    private var differences: [DomainKey: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .unconfirmedPlaces || item.table == .reservations else { return nil }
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
