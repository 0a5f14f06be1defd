import DomainCore
import DomainEvents
import KVStore

/// The per-event state that every ticket sale depends on. It exists for each event that has ticket types.
///
/// Nodes cache it together with the event's types: see ``Offers``. Every change to the types or to these fields
/// rewrites this record, and every sale checks the cached version at commit. A sale therefore needs no reads and never
/// uses a stale price.
struct TicketSales: Record, Hashable {
    let event: EventID
    let currency: Currency
    /// The event's status. A closed event accepts no new holds from buyers, but its organizers can still issue
    /// complimentary tickets and make staff orders. A cancelled one accepts no reservations or online payments.
    var status: Event.Status
    /// The event's capacity, or nil if unlimited.
    var capacity: Int64?
    /// The time at which the event is over, which is the default end of its sales.
    var ends: Instant?
    /// The number of ticket types.
    var typeCount: UInt64 = 0
    /// The 32-byte key that signs the event's ticket codes.
    var secret: [UInt8]
    /// The key with which scanners verify the codes.
    var publicKey: [UInt8]
    /// Whether the event has a waitlist. If so, returned places are set aside for it.
    var hasWaitlist = false
    /// Whether the event is a draft or is hidden by an admin. Buyers then cannot reserve places or join the waitlist,
    /// but they can still pay for a hold or get an offer.
    var isHidden: Bool
    /// The organizer's questions for each ticket.
    var questions: TicketQuestions?
    /// The due time of the latest ``EventMoved``.
    var moveAnnouncedAt: Instant?
    /// Whether the announcement of a move was withheld while an admin hid the event. The holders are notified once the
    /// event is shown again.
    var isMoveWithheld = false
    var unknownFields = UnknownFields()

    /// The size used if no limit is set. It exceeds anything that can be sold.
    static let unlimited: Int64 = 1 << 40

    init(of event: Event, secret: [UInt8], publicKey: [UInt8]) {
        self.event = event.id
        currency = event.currency
        status = event.status
        isHidden = event.isHidden
        capacity = event.details.capacity
        ends = event.details.ends
        self.secret = secret
        self.publicKey = publicKey
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        guard let currency = Currency(try reader.text(2)) else { throw RecordError("field 2 is not a currency") }
        self.currency = currency
        status = try reader.choice(3)
        capacity = try reader.signed(ifPresent: 4)
        ends = try reader.instant(ifPresent: 5)
        typeCount = try reader.number(6)
        secret = try reader.bytes(7)
        publicKey = try reader.bytes(8)
        hasWaitlist = try reader.flag(ifPresent: 9) ?? false
        questions = try reader.record(ifPresent: 10)
        moveAnnouncedAt = try reader.instant(ifPresent: 11)
        isMoveWithheld = try reader.flag(ifPresent: 12) ?? false
        isHidden = try reader.flag(ifPresent: 105) ?? false
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.text(2, currency.code)
        writer.choice(3, status)
        writer.signed(4, capacity)
        writer.instant(5, ends)
        writer.number(6, typeCount)
        writer.bytes(7, secret)
        writer.bytes(8, publicKey)
        writer.flag(9, hasWaitlist ? true : nil)
        writer.record(10, questions)
        writer.instant(11, moveAnnouncedAt)
        writer.flag(12, isMoveWithheld ? true : nil)
        writer.flag(105, isHidden ? true : nil)
    }
}

extension DomainError {
    /// The new size is less than the places already sold, held, blocked or set aside for the waitlist.
    static let capacityBelowSold = DomainError(
        .conflict,
        "capacity-below-sold",
        "More places than that are sold, held or blocked."
    )
}

extension Transaction {
    /// Reads the sales record of an event that must have one. A concurrent change to it restarts this transaction.
    func ticketSales(of event: EventID) async throws(TransactionError) -> TicketSales {
        guard let sales = try await record(TicketSales.self, at: TicketKeys.sales(of: event)) else {
            throw .unreadable("places of event \(event) are taken, and it sells none")
        }
        return sales.record
    }

    /// Propagates a change of an event to its sales record, in the same transaction.
    ///
    /// - Throws: `capacity-below-sold` surfaces at commit as ``TransactionError/refused(_:key:)``. See
    ///   ``TransactionError/isCapacityBelowSold``.
    func changeTicketSales(of event: Event, at now: Instant) async throws(TransactionError) {
        let key = TicketKeys.sales(of: event.id)
        guard var sales = try await record(TicketSales.self, at: key)?.record else { return }
        let delta = (event.details.capacity ?? TicketSales.unlimited) - (sales.capacity ?? TicketSales.unlimited)
        let isOver = sales.status == .open && event.status != .open
        if event.status == .cancelled, sales.status != .cancelled {
            try schedule(SaleCancelled(event.id), at: Home(of: event.id), due: now)
        }
        let isShownAgain = sales.isHidden && !event.isHidden
        sales.status = event.status
        sales.isHidden = event.isHidden
        sales.capacity = event.details.capacity
        sales.ends = event.details.overAt
        let announcesMove = sales.isMoveWithheld && !event.isHiddenByAdmin
        if announcesMove { sales.isMoveWithheld = false }
        put(sales, at: key)
        if announcesMove { try await EventMoved.announce(event.id, at: now, in: self) }
        if delta != 0 { try change(places: delta, of: event.id, hasWaitlist: sales.hasWaitlist) }
        guard sales.hasWaitlist, delta > 0 || isOver || isShownAgain else { return }
        try schedule(PlacesReturned(event.id, cause: 0), at: Home(of: event.id), due: now)
    }

    /// Adds or removes places of a ticket type, or of the event if `type` is nil. Added places go on sale or to the
    /// waitlist. Removed places must be free, or the commit is refused. A caller that adds places for the waitlist must
    /// schedule ``PlacesReturned``.
    func change(
        places delta: Int64,
        of event: EventID,
        _ type: TicketTypeID? = nil,
        hasWaitlist: Bool
    ) throws(TransactionError) {
        let count: PlaceCount = hasWaitlist && delta > 0 ? .returned : .free
        try add(delta, to: TicketKeys.places(count, of: event, type).bytes, floor: 0)
    }

    /// Returns released places to sale or to the waitlist.
    ///
    /// - Parameter cause: The id of the record that released them. It distinguishes jobs that are due at the same time.
    func releasePlaces(
        _ places: [TicketTypeID: Int64],
        of sales: TicketSales,
        because cause: some Identifier,
        at now: Instant
    ) throws(TransactionError) {
        let sum = places.values.reduce(0, +)
        guard sum > 0 else { return }
        try change(places: sum, of: sales.event, hasWaitlist: sales.hasWaitlist)
        for (type, count) in places.sorted(by: { $0.key < $1.key }) {
            try change(places: count, of: sales.event, type, hasWaitlist: sales.hasWaitlist)
        }
        guard sales.hasWaitlist else { return }
        try schedule(PlacesReturned(sales.event, cause: cause.rawValue), at: Home(of: sales.event), due: now)
    }
}

extension TransactionError {
    /// Whether the transaction was refused because it would remove places that are not free.
    var isCapacityBelowSold: Bool {
        guard case .refused(.boundReached, let key) = self, let reader = try? KeyReader(key) else { return false }
        return reader.table == .ticketPlaces
    }
}
