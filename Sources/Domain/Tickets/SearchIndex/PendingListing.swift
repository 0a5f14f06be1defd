import DomainCore
import KVStore

/// Tickets of one event and holder whose ``TicketListing`` may be missing or stale.
struct PendingListing: TableRecord {
    let event: EventID
    let holder: UserID
    /// The tickets to list. The array is never empty.
    let tickets: [TicketID]
    let since: Instant
    var unknownFields = UnknownFields()

    static let table = RecordTable<PendingListing>(
        TableDeclaration(
            .pendingListings,
            "pending-ticket-listings",
            key: "event │ newest ticket first │ user",
            value: .record(PendingListing.self),
            personalData: .none
        ),
        indexes: [ofHolder],
        timers: [RecordTimer { (ListPendingTickets($0), $0.since) }]
    ) { key($0.tickets[0], of: $0.event, holder: $0.holder) }

    static let ofHolder = TableIndex<PendingListing>(
        .pendingListingsOfUsers,
        "pending-ticket-listings-of-users",
        key: "user │ event │ ticket",
        entries: {
            [IndexEntry(Table.pendingListingsOfUsers.rows(of: $0.holder).appending($0.event).appending($0.tickets[0]))]
        },
        record: {
            try key(TicketID($0.number(at: 16)), of: EventID($0.number(at: 8)), holder: UserID($0.number(at: 0)))
        }
    )

    static func key(_ first: TicketID, of event: EventID, holder: UserID) -> DomainKey {
        Table.pendingListings.rows(ownedBy: event).appendingNewestFirst(first).appending(holder)
    }

    /// Returns the key of the counter of an event's pending listings. With the count, a search need not scan the
    /// deleted records that await garbage collection.
    static func counter(of event: EventID) -> DomainKey { Table.pendingListingCounts.rows(ownedBy: event) }

    var references: [TicketIndexEntry] { tickets.map { TicketIndexEntry($0, of: event) } }

    fileprivate init(_ tickets: [TicketID], of event: EventID, holder: UserID, since: Instant) {
        self.tickets = tickets
        self.event = event
        self.holder = holder
        self.since = since
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        holder = try reader.id(2)
        tickets = try reader.numbers(3).map { TicketID($0) }
        since = try reader.instant(4)
        if tickets.isEmpty { throw RecordError("field 3 has no tickets") }
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.id(2, holder)
        writer.numbers(3, tickets.map(\.rawValue))
        writer.instant(4, since)
    }
}

extension Transaction {
    /// Marks the tickets of a sale as pending. For any number of tickets, this costs four writes in partitions that the
    /// sale writes to anyway.
    func scheduleListing(ofSold sale: Reservation, at now: Instant) async throws(TransactionError) {
        try await add(PendingListing(sale.tickets, of: sale.event, holder: sale.holder, since: now))
    }

    /// Marks one ticket as pending. Every change of a ticket's holder or name must call this in the same transaction.
    func scheduleListing(ofChanged ticket: Ticket, at now: Instant) async throws(TransactionError) {
        let new = PendingListing([ticket.id], of: ticket.event, holder: ticket.holder, since: now)
        guard let old = try await record(PendingListing.self, at: PendingListing.table.key(new))?.record else {
            return try await add(new)
        }
        // Rewrite the record. Its new version stops a job that read the ticket before this change.
        try await save(old, replacing: old)
    }

    private func add(_ pending: PendingListing) async throws(TransactionError) {
        try await save(pending, replacing: nil)
        try add(1, to: PendingListing.counter(of: pending.event).bytes)
    }
}

extension Snapshot {
    func pendingTickets(of event: EventID) async throws -> [TicketID] {
        let count = Int(try await count(at: PendingListing.counter(of: event)))
        guard count > 0 else { return [] }
        let pending = ListCursor(pageSize: min(count, PageRequest.limits.upperBound)) {
            try await records(PendingListing.self, under: Table.pendingListings.rows(ownedBy: event), $0)
        }
        // The counter is exact, so the scan need not pass over the deleted rows that follow.
        return try await pending.prefix(count).reduce(into: []) { $0 += $1.record.tickets }
    }
}
