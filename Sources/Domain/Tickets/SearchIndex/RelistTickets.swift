import DomainCore
import KVStore

/// Rebuilds listings after an event's dates or a user's profile have changed, one page at a time.
struct RelistTickets: Job {
    static let kind = JobKind(42, "relist-tickets")

    private enum Source: UInt64 {
        case event = 1
        case user = 2
    }

    private let source: Source
    let subject: UInt64
    private var after: [UInt8]?
    /// The revision is 0 for the first page, and a new id for each later page, so that concurrent passes keep their own
    /// cursors.
    private(set) var revision: UInt64 = 0
    var unknownFields = UnknownFields()

    init(of event: EventID) {
        source = .event
        subject = event.rawValue
    }

    init(naming user: UserID) {
        source = .user
        subject = user.rawValue
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        source = try reader.choice(1)
        subject = try reader.number(2)
        after = try reader.bytes(ifPresent: 3)
        revision = try reader.number(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, source)
        writer.number(2, subject)
        writer.bytes(3, after)
        writer.number(4, revision)
    }

    func schedule(at home: Home, due: Instant, in txn: Transaction) throws(TransactionError) {
        // The same job may be waiting already.
        txn.cancel(self, at: home, due: due)
        try txn.schedule(self, at: home, due: due)
    }

    static func handler() -> JobHandler {
        JobHandler.commit(RelistTickets.self) { job, run in
            let (tickets, cursor) = try await job.page(in: run.snapshot)
            try await ListingWriter(run.group.database).refresh(tickets)
            guard let cursor else { return { _ in } }
            let next = job.resuming(after: cursor, revision: try await run.mint(1)[0])
            return { txn in try txn.schedule(next, at: run.home, due: run.now) }
        }
    }

    private func resuming(after cursor: [UInt8], revision: UInt64) -> Self {
        var next = self
        next.after = cursor
        next.revision = revision
        return next
    }

    private func page(in snapshot: Snapshot) async throws -> (tickets: [TicketIndexEntry], next: [UInt8]?) {
        if source == .user { return try await snapshot.tickets(naming: UserID(subject), after: after) }
        let page = try await snapshot.tickets(of: EventID(subject), PageRequest(after: after))
        return (page.items.map { TicketIndexEntry($0.record) }, page.next)
    }
}

extension Snapshot {
    /// Returns one page of the tickets that a user holds or has bought. A ticket may occur twice.
    func tickets(
        naming user: UserID,
        after cursor: [UInt8]?
    ) async throws -> (tickets: [TicketIndexEntry], next: [UInt8]?) {
        let lists = [TicketKeys.tickets(of: user), TicketKeys.reservations(of: user)]
        // The page is small, because a reservation has up to a hundred tickets.
        let page = try await entries(under: lists, PageRequest(limit: 20, after: cursor))
        let tickets = try page.items.flatMap { item -> [TicketIndexEntry] in
            let row = try ScannedEntry(item)
            guard row.table == .reservations else { return [try row.record()] }
            let sale: Reservation = try row.record()
            return sale.tickets.map { TicketIndexEntry($0, of: sale.event) }
        }
        return (tickets, page.next)
    }
}
