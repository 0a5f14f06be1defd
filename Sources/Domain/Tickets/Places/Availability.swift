public import DomainCore
package import DomainEvents
public import KVStore

/// A snapshot of an event's remaining places.
public struct Availability: Hashable, Sendable {
    /// The timestamp of the snapshot.
    public let at: Timestamp
    /// The counts for the event as a whole.
    public let capacity: Places
    /// The counts for each ticket type, in order of creation.
    public let types: [OfType]

    /// Counts of places by state. The available places are the size minus all other counts.
    public struct Places: Hashable, Sendable {
        /// The total, or nil if unlimited.
        public let size: Int64?
        /// Places taken by tickets.
        public let sold: Int64
        /// Places held by reservations that have no tickets yet. A staff order with an unpaid invoice counts as sold.
        public let held: Int64
        /// Places that organizers have withheld from sale.
        public let blocked: Int64
        /// Places that were returned and are set aside for the waitlist.
        public let returned: Int64
        /// Places that can be reserved, or nil if unlimited.
        public let available: Int64?
    }

    /// The availability of one ticket type.
    public struct OfType: Hashable, Sendable {
        public let type: TicketType
        /// Whether the type is on sale at the snapshot's time, regardless of remaining places.
        public let isOnSale: Bool
        /// The type's counts, in tables if it admits several guests. `available` is capped by the event's remaining
        /// places.
        public let places: Places
    }
}

extension TicketTypes {
    /// Returns an event's current availability. It checks no permission.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    public func availability(of event: EventID) async throws -> Availability {
        let snapshot = try await context.services.database.snapshot()
        guard let event = try await snapshot.event(event) else {
            throw DomainError.notFound
        }
        return try await availability(of: event, in: snapshot)
    }

    package func availability(of event: Event, in snapshot: Snapshot) async throws(TransactionError) -> Availability {
        guard let offer = try await Offers.read(event.id, snapshot) else {
            let size = event.details.capacity
            let all = Availability.Places(size: size, sold: 0, held: 0, blocked: 0, returned: 0, available: size)
            return Availability(at: snapshot.timestamp, capacity: all, types: [])
        }
        return Availability(offer, try await PlaceCounts(of: event.id, snapshot), at: snapshot.timestamp)
    }
}

extension Snapshot {
    /// Returns the timestamp of the last change to an event or to any of its ticket types.
    package func lastChangeToOffer(at event: EventID) async throws(TransactionError) -> Timestamp {
        try await entries(at: [EventKeys.event(event), TicketKeys.sales(of: event)])
            .compactMap { $0?.version }.max() ?? .zero
    }
}

/// All counters of an event's places.
struct PlaceCounts {
    /// The counters, keyed by the id of their ticket type, or by 0 for the event.
    private var counts: [UInt64: [UInt8: Int64]] = [:]

    init(of event: EventID, _ view: some RecordView) async throws(TransactionError) {
        for item in try await view.allEntries(under: TicketKeys.places(of: event)).collect() { try take(item) }
    }

    private mutating func take(_ item: EntryPage.Entry) throws(TransactionError) {
        guard case .counter(let value) = item.entry.content else {
            throw .unreadable("a count of places is not a counter")
        }
        do throws(RecordError) {
            var reader = try KeyReader(item.key)
            _ = try reader.number()
            let type = try reader.number()
            let count = try reader.byte()
            counts[type, default: [:]][count] = value
        } catch {
            throw .unreadable("a key of an event's places: \(error)")
        }
    }

    subscript(_ count: PlaceCount, _ type: TicketTypeID? = nil) -> Int64 {
        counts[type?.rawValue ?? 0]?[count.rawValue] ?? 0
    }
}

extension Availability {
    init(_ offer: Offer, _ counts: PlaceCounts, at timestamp: Timestamp) {
        let sales = offer.sales
        let free = counts[.free]
        types = offer.types.map { type in
            let details = type.details
            let isUnlimited = details.quantity == nil && sales.capacity == nil
            return OfType(
                type: type,
                isOnSale: sales.status == .open && !sales.isHidden
                    && type.isOnSale(at: timestamp.instant, eventEnds: sales.ends),
                places: Places(
                    size: details.quantity.map { $0 * details.admits },
                    blocked: details.blockedPlaces,
                    sold: counts[.sold, type.id],
                    returned: counts[.returned, type.id],
                    free: counts[.free, type.id],
                    available: isUnlimited ? nil : min(counts[.free, type.id], free),
                    per: details.admits
                )
            )
        }
        capacity = Places(
            size: sales.capacity,
            blocked: offer.types.reduce(0) { $0 + $1.details.blockedPlaces },
            sold: offer.types.reduce(0) { $0 + counts[.sold, $1.id] },
            returned: counts[.returned],
            free: free,
            available: sales.capacity == nil ? nil : free
        )
        at = timestamp
    }
}

extension Availability.Places {
    /// Derives the held places from the other counts. See ``PlaceCount``.
    ///
    /// - Parameter unit: The number of places that count as one unit, such as a table. A unit of which any place is
    ///   sold counts as sold.
    fileprivate init(
        size: Int64?,
        blocked: Int64,
        sold: Int64,
        returned: Int64,
        free: Int64,
        available: Int64?,
        per unit: Int64 = 1
    ) {
        self.size = size.map { $0 / unit }
        self.sold = (sold + unit - 1) / unit
        held = ((size ?? TicketSales.unlimited) - blocked - returned - free - sold) / unit
        self.blocked = blocked / unit
        self.returned = returned / unit
        self.available = available.map { $0 / unit }
    }
}
