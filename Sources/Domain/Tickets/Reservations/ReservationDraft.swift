public import DomainCore

/// A request to reserve places.
public struct ReservationDraft: Hashable, Sendable {
    public var event: EventID
    public var items: [Item]
    /// The promo code to apply, if any.
    public var promoCode: String?
    /// The duration of the hold in seconds, or nil for the default. See ``TicketSettings/holdSeconds``.
    public var holdSeconds: Int64?

    /// The maximum number of ticket types per reservation.
    public static let itemsLimit = 20
    /// The maximum number of places per reservation.
    public static let placesLimit: Int64 = 100

    /// The requested places of one ticket type.
    public struct Item: Hashable, Sendable {
        public var type: TicketTypeID
        /// The number of places, or of tables if the type admits several guests.
        public var quantity: Int64

        public init(type: TicketTypeID, quantity: Int64) {
            self.type = type
            self.quantity = quantity
        }
    }

    public init(event: EventID, items: [Item], promoCode: String? = nil, holdSeconds: Int64? = nil) {
        self.event = event
        self.items = items
        self.promoCode = promoCode
        self.holdSeconds = holdSeconds
    }

    /// Validates the fields without reading the store.
    ///
    /// - Throws: One error that lists every violation.
    func validate(_ settings: TicketSettings) throws(DomainError) {
        var faults = ValidationErrorCollector()
        if !(1...Self.itemsLimit).contains(items.count) {
            faults.add("/items", "out-of-range", "must be 1 to \(Self.itemsLimit) ticket types")
        }
        var seen: Set<TicketTypeID> = []
        var places: Int64 = 0
        for (position, item) in items.prefix(Self.itemsLimit).enumerated() {
            if !(1...Self.placesLimit).contains(item.quantity) {
                faults.add("/items/\(position)/quantity", "out-of-range", "must be from 1 to \(Self.placesLimit)")
            } else {
                places += item.quantity
            }
            if !seen.insert(item.type).inserted {
                faults.add("/items/\(position)/ticketTypeId", "duplicate", "must name each ticket type once")
            }
        }
        if places > Self.placesLimit {
            faults.add("/items", "out-of-range", "must be at most \(Self.placesLimit) places in total")
        }
        if let holdSeconds, !(1...Int64(settings.holdSeconds)).contains(holdSeconds) {
            faults.add("/holdSeconds", "out-of-range", "must be from 1 to \(settings.holdSeconds)")
        }
        try faults.finish()
    }
}

extension [Reservation.Item] {
    /// Throws if the items have too many places in total. ``ReservationDraft`` cannot check this itself, because it
    /// does not know how many guests each ticket type admits.
    func requirePlacesLimit() throws(DomainError) {
        guard reduce(0, { $0 + $1.places }) > ReservationDraft.placesLimit else { return }
        throw .invalid("/items", "out-of-range", "must be at most \(ReservationDraft.placesLimit) places in total")
    }
}
