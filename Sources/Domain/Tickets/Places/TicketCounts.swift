import DomainCore
package import DomainEvents
package import KVStore

/// Counts an event's sold tickets, in total and by time of sale, and its used tickets.
///
/// The commit that sells, uses or ends a ticket also changes the counters, if the ticket has ``Ticket/countedAt``. A
/// migration sets that field in the tickets that were sold below level 3, but it may have missed one that a node sold
/// before it learned of that level. The counters are complete exactly when their total equals the number of sold
/// places. Otherwise, readers count the missing tickets themselves.
///
/// Tickets are not counted from the ledger, as money is, because free tickets have no ledger entry.
package struct TicketCounts: Hashable, Sendable {
    /// The number of tickets that occupy a place. It includes complimentary tickets, and tickets that were refunded
    /// after they were used.
    package let sold: Int64
    package let used: Int64
    /// The places that can be reserved, or nil if they are unlimited.
    package let available: Int64?
    private let event: EventID
    private let isComplete: Bool

    private init(withoutTickets event: Event) {
        self.event = event.id
        sold = 0
        used = 0
        available = event.details.capacity
        isComplete = true
    }

    /// Reads the counts of several events. The events that sell no tickets need only one round trip together.
    package static func read(of events: [Event], in snapshot: Snapshot) async throws -> [TicketCounts] {
        var counts: [TicketCounts] = []
        for (event, sales) in zip(events, try await snapshot.entries(at: events.map { TicketKeys.sales(of: $0.id) })) {
            counts.append(sales == nil ? Self(withoutTickets: event) : try await Self(of: event, in: snapshot))
        }
        return counts
    }

    package init(of event: Event, in snapshot: Snapshot) async throws {
        guard let offer = try await Offers.read(event.id, snapshot) else {
            self = Self(withoutTickets: event)
            return
        }
        self.event = event.id
        let places = Availability(offer, try await PlaceCounts(of: event.id, snapshot), at: snapshot.timestamp)
        let counted = try await snapshot.counters([Self.key(.sold, event.id), Self.key(.used, event.id)])
        sold = places.capacity.sold
        let ofTypes = places.types.map { offered in offered.places.available.map { $0 * offered.type.details.admits } }
        let total = ofTypes.contains(nil) ? nil : ofTypes.reduce(0) { $0 + ($1 ?? 0) }
        available = [total, places.capacity.available].compactMap(\.self).min()
        isComplete = counted[0] == places.capacity.sold
        var used = counted[1]
        if counted[0] != places.capacity.sold {
            try await snapshot.allTickets(of: event.id).forEachPage { tickets in
                used += Int64(tickets.count { $0.record.countedAt == nil && $0.record.use != nil })
            }
        }
        self.used = used
    }

    /// Returns ``sold`` by the time of sale.
    ///
    /// - Parameter snapshot: The snapshot that these counts were read from.
    package func history(in snapshot: Snapshot) async throws -> [QuarterHour: Int64] {
        var history: [QuarterHour: Int64] = [:]
        for try await item in snapshot.allEntries(under: Self.key(.soldInPeriod, event)) {
            let row = try ScannedEntry(item)
            history[QuarterHour(number: try row.number(at: 9))] = try row.counter()
        }
        if isComplete { return history }
        try await snapshot.allTickets(of: event).forEachPage { tickets in
            for (_, soldAt) in try await Self.uncounted(tickets, snapshot) {
                history[QuarterHour(of: soldAt), default: 0] += 1
            }
        }
        return history
    }

    // MARK: Writing

    enum Count: UInt8 {
        case sold = 1
        case used = 2
        case soldInPeriod = 3
    }

    static func key(_ count: Count, _ event: EventID) -> DomainKey {
        DomainKey(.ticketCounts, in: Bucket(of: event)).appending(event).appending(byte: count.rawValue)
    }

    /// Updates the counters for a ticket that begins (`delta` is 1) or ceases (`delta` is -1) to occupy a place.
    static func add(_ delta: Int64, for ticket: Ticket, in txn: Transaction) throws(TransactionError) {
        guard let time = ticket.countedAt else { return }
        try txn.add(delta, to: key(.sold, ticket.event).bytes)
        try txn.add(delta, to: key(.soldInPeriod, ticket.event).appending(QuarterHour(of: time).number).bytes)
    }

    static func addUse(_ delta: Int64 = 1, of ticket: Ticket, in txn: Transaction) throws(TransactionError) {
        if ticket.countedAt != nil { try txn.add(delta, to: key(.used, ticket.event).bytes) }
    }

    /// Returns the tickets that take a place and are not counted, with their times of sale.
    static func uncounted(
        _ tickets: [Stored<Ticket>],
        _ snapshot: Snapshot
    ) async throws -> [(ticket: Stored<Ticket>, soldAt: Instant)] {
        let tickets = tickets.filter { $0.record.countedAt == nil && $0.record.takesPlace }
        // Only the sale writes a ticket's index entry, so the entry's version is the time of sale.
        let entries: [Stored<TicketIndexEntry>] = try await snapshot.records(
            at: tickets.map { TicketKeys.event(of: $0.record.id) }
        )
        return zip(tickets, entries).map { ($0, $1.version.instant) }
    }
}
