import DomainAccounts
import DomainCore
import DomainEvents
import KVStore

/// Schedules ``TicketNews`` for each ticket holder of an event whose date or venue has changed, one page of tickets at
/// a time.
struct EventMoved: Job {
    static let kind = JobKind(167, "event-moved")
    /// The minimum time between two announcements. Changes in between are announced together, so that holders do not
    /// get an email for each correction.
    private static let interval = Duration.minutes(10)
    /// An announcement that is due within this time may already have begun, because nodes only estimate the time.
    private static let margin = Duration.seconds(30)

    let event: EventID
    let after: [UInt8]?
    /// The number of the page.
    let revision: UInt64
    var subject: UInt64 { event.rawValue }
    var unknownFields = UnknownFields()

    private init(_ event: EventID, after: [UInt8]? = nil, page: UInt64 = 0) {
        self.event = event
        self.after = after
        revision = page
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        after = try reader.bytes(ifPresent: 2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.bytes(2, after)
        writer.number(3, revision)
    }

    /// Schedules the announcement of a move, unless one that will include this change is still waiting.
    static func announce(_ event: EventID, at now: Instant, in txn: Transaction) async throws(TransactionError) {
        let key = TicketKeys.sales(of: event)
        guard var sales = try await txn.record(TicketSales.self, at: key)?.record else { return }
        if let due = sales.moveAnnouncedAt, due > now.advanced(by: margin) { return }
        let due = max(now, sales.moveAnnouncedAt?.advanced(by: interval) ?? now)
        sales.moveAnnouncedAt = due
        txn.put(sales, at: key)
        try txn.schedule(EventMoved(event), at: Home(of: event), due: due)
    }

    /// Notes that the announcement must be made again when the admin shows the event again.
    private func withhold(in txn: Transaction) async throws(TransactionError) {
        let key = TicketKeys.sales(of: event)
        guard var sales = try await txn.record(TicketSales.self, at: key)?.record else { return }
        sales.isMoveWithheld = true
        txn.put(sales, at: key)
    }

    static func handler() -> JobHandler {
        JobHandler.commit(EventMoved.self) { job, run in
            let (holders, next) = try await run.snapshot.ticketHolders(of: job.event, after: job.after)
            return { txn in
                if try await txn.requiredEvent(job.event).isHiddenByAdmin { return try await job.withhold(in: txn) }
                for user in holders {
                    try TicketNews(.moved, of: job.event, for: user, about: user).schedule(at: run.now, in: txn)
                }
                guard let next else { return }
                try txn.schedule(EventMoved(job.event, after: next, page: job.revision + 1), at: run.home, due: run.now)
            }
        }
    }
}
