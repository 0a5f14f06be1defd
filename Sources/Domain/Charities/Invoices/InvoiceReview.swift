package import DomainCore
package import DomainEvents
import DomainTickets
package import KVStore

/// Replaces the invoices whose event has moved to another day, or which lack a required note, a page at a time.
struct InvoiceReview: Job {
    static let kind = JobKind(161, "invoice-review")
    /// The wait before the job runs, so that it replaces no invoice for a typing mistake that staff correct in time.
    /// New invoices, and the announcement of a new date to ticket holders, do not wait for it.
    private static let delay = Duration.minutes(10)
    private static let pageSize = 25

    let organization: OrganizationID
    /// Nil for all events.
    let event: EventID?
    /// A timestamp or a newly minted id, which makes each job unique.
    let revision: UInt64
    let cursor: [UInt8]?
    var subject: UInt64 { organization.rawValue }
    var unknownFields = UnknownFields()

    static func schedule(for id: OrganizationID, event: EventID?, in txn: Transaction) async throws(TransactionError) {
        guard try await txn.newestInvoice(of: id) != nil else { return }
        let job = Self(organization: id, event: event, revision: try await txn.startTimestamp().rawValue, cursor: nil)
        try await txn.schedule(job, at: Home(of: id), due: txn.now().advanced(by: delay))
    }

    static let handler = JobHandler.commit(Self.self) { job, run in
        let snapshot = run.snapshot.remembering()
        let id = job.organization
        let request = PageRequest(limit: pageSize, after: job.cursor)
        let page = try await snapshot.records(SaleInvoice.self, under: SaleInvoice.keys(of: id), request).map(\.record)
        var found: [InvoiceWriter] = []
        for invoice in page.items where invoice.cancelledAt == nil && (job.event == nil || invoice.event == job.event) {
            // An erased buyer has no billing details, and gets no new invoice.
            guard let sale = try await snapshot.findReservation(invoice.reservation), sale.billing != nil else {
                continue
            }
            found.append(try await InvoiceWriter(for: sale, snapshot))
        }
        let writers = found
        let revision = try await run.mint(1)[0]
        return { txn in
            for writer in writers { _ = try await writer.update(.amountsAndRequiredDetails, in: txn) }
            guard let cursor = page.next else { return }
            let next = Self(organization: id, event: job.event, revision: revision, cursor: cursor)
            try txn.schedule(next, at: run.home, due: run.now)
        }
    }
}

extension InvoiceReview {
    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        event = try reader.id(ifPresent: 2)
        revision = try reader.number(3)
        cursor = try reader.bytes(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, event)
        writer.number(3, revision)
        writer.bytes(4, cursor)
    }
}

extension CharitiesCapability: EventObserver {
    /// Does nothing. An invoice keeps the event's name as it was issued, and a cancelled event affects it only through
    /// its sale.
    package static func eventChanged(_ event: Event, previousStatus: Event.Status, at now: Instant, in txn: Transaction)
    {}

    package static func eventMoved(
        _ event: Event,
        from previous: EventDetails,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        try await InvoiceReview.schedule(for: event.organizationID, event: event.id, in: txn)
    }
}
