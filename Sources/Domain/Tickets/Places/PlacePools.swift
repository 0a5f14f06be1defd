import DomainCore
import DomainEvents
import KVStore

/// Counts the places that one round of ``PlacesReturned`` can offer to an event's waitlist.
///
/// A place is the admission of one person. The event and each of its ticket types have a pool of places, and a hold
/// takes its places from both pools. The counters of ``PlaceCount`` and the type's settings divide each pool:
///
///     size = blocked + free + returned + held + sold
///
///     free ── reserve ──▶ held ── pay ──▶ sold
///     returned ── offer to the waitlist ──▶ held
///     held, sold ── hold ends, or unused ticket ends ──▶ free, or returned if the event has a waitlist
///     returned ── no waiting entry can use them ──▶ free
///
/// *Blocked* places are withheld from sale, and staff can issue them. *Returned* places are set aside for the waitlist,
/// so new buyers cannot reserve them. *Held* places have no counter, because they are the remainder. A pool without a
/// limit has the size ``TicketSales/unlimited``.
///
/// No place is sold twice, because the transaction that writes a hold also subtracts its places from `free` or
/// `returned`, with a floor of zero. The store checks the floor at commit and refuses the whole transaction if a
/// counter would become negative. Buyers therefore take no lock (see ``PlaceClaim``). A payment only converts places
/// that are already held, and a late payment for an expired hold must claim its places again. ``TicketSums`` verifies
/// the counters against the reservations and tickets.
///
/// A `PlacePools` value reads the counters once, and tracks the offers of a round in memory. ``settle(isLast:in:)``
/// then changes the counters in the transaction that writes those offers. Returned places are used before free ones.
struct PlacePools {
    let sales: TicketSales
    let types: [TicketTypeID: TicketType]
    private var ofEvent: Pool
    private var ofTypes: [TicketTypeID: Pool]
    /// The ``ClientShare`` of each client that has been read so far. A *client* is the network of an unconfirmed guest.
    private var shares: [UInt64: ClientShare] = [:]

    private struct Pool {
        let returned: Int64
        let free: Int64
        /// Places that this round has offered.
        var taken: Int64 = 0
        /// Places set aside for entries whose ticket type is not on sale yet.
        var kept: Int64 = 0

        var left: Int64 { returned + free - taken - kept }
    }

    /// Whether a waitlist entry can be served.
    enum Eligibility: Hashable {
        /// Enough places are available for the whole entry.
        case fits
        /// Enough places are available, and the sale starts at this time.
        case fitsLater(Instant)
        /// The entry must keep waiting, because too few places are left or its client already holds its share of them.
        case mustWait
        /// The sale has ended, so the entry can never be served.
        case saleEnded
    }

    /// Returns nil if the event has no ticket types.
    init?(of event: EventID, _ view: some RecordView) async throws(TransactionError) {
        guard let offer = try await Offers.read(event, view) else { return nil }
        let counts = try await PlaceCounts(of: event, view)
        func pool(_ type: TicketTypeID?) -> Pool { Pool(returned: counts[.returned, type], free: counts[.free, type]) }
        sales = offer.sales
        types = Dictionary(uniqueKeysWithValues: offer.types.map { ($0.id, $0) })
        ofEvent = pool(nil)
        ofTypes = types.mapValues { pool($0.id) }
    }

    /// Returns whether an entry can be offered its places at `now`.
    ///
    /// - Parameter view: The view from which the pools were read.
    mutating func eligibility(
        of queued: QueuedEntry,
        _ now: Instant,
        _ view: some RecordView
    ) async throws(TransactionError) -> Eligibility {
        guard let type = types[queued.type], let pool = ofTypes[queued.type], sales.status == .open else {
            return .saleEnded
        }
        if let ends = type.details.saleEnds ?? sales.ends, ends <= now { return .saleEnded }
        guard min(ofEvent.left, pool.left) >= places(for: queued) else { return .mustWait }
        if let starts = type.details.saleStarts, now < starts { return .fitsLater(starts) }
        guard let client = queued.client else { return .fits }
        let share = try await share(of: client, view)
        let limit = type.details.placesLimitPerUser
        let ceiling = share.ceiling(of: type.id, limitPerUser: limit, free: pool.left, freeOfEvent: ofEvent.left)
        // If the limit per user was lowered below the entry's quantity, the entry must not wait forever. It is judged
        // by the limit here, and the round then ends it.
        return share[type.id] + min(places(for: queued), limit) <= ceiling ? .fits : .mustWait
    }

    private mutating func share(
        of client: UInt64,
        _ view: some RecordView
    ) async throws(TransactionError) -> ClientShare {
        if let share = shares[client] { return share }
        let share = try await ClientShare(of: client, types.values.sorted { $0.id < $1.id }, in: view)
        shares[client] = share
        return share
    }

    /// Whether the event has no places left to offer.
    var isEmpty: Bool { ofEvent.left == 0 }

    func places(for queued: QueuedEntry) -> Int64 { queued.quantity * (types[queued.type]?.details.admits ?? 1) }

    mutating func take(_ queued: QueuedEntry) {
        let places = places(for: queued)
        ofEvent.taken += places
        ofTypes[queued.type]?.taken += places
        if let client = queued.client { shares[client]?[queued.type] += places }
    }

    /// Withholds places from new buyers until they can be offered to the entry. It keeps only what is left, because the
    /// places for an entry on an earlier page of the queue may be gone by now.
    mutating func keep(_ queued: QueuedEntry) {
        let quantity = min(places(for: queued), ofEvent.left, ofTypes[queued.type]?.left ?? 0)
        ofEvent.kept += quantity
        ofTypes[queued.type]?.kept += quantity
    }

    /// Deducts the offered places from the counters.
    ///
    /// - Parameter isLast: Whether no remaining entry can be served. The returned places that were neither offered nor
    ///   kept then go on sale.
    func settle(isLast: Bool, in txn: Transaction) throws(TransactionError) {
        try settle(ofEvent, nil, isLast, txn)
        for (type, pool) in ofTypes.sorted(by: { $0.key < $1.key }) { try settle(pool, type, isLast, txn) }
    }

    private func settle(
        _ pool: Pool,
        _ type: TicketTypeID?,
        _ isLast: Bool,
        _ txn: Transaction
    ) throws(TransactionError) {
        // Returned places are offered first.
        let remaining = isLast ? pool.kept : max(pool.kept, pool.returned - pool.taken)
        let fewer = pool.returned - remaining
        let more = fewer - pool.taken
        if fewer != 0 {
            try txn.add(-fewer, to: TicketKeys.places(.returned, of: sales.event, type).bytes, floor: 0)
        }
        if more != 0 { try txn.add(more, to: TicketKeys.places(.free, of: sales.event, type).bytes, floor: 0) }
    }
}
