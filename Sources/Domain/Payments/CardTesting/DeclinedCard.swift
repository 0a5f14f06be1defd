package import DomainCore
package import KVStore

/// A card that the gateway refused. See ``CardTesting``.
struct DeclinedCard: Record, Hashable {
    /// The payment or, if a card was only to be saved, the id of the record that the card was meant for.
    let payment: PaymentID
    let payer: UserID
    /// The digest of the client's network, or nil if the decline does not count against an address.
    let client: UInt64?
    /// The visit of a guest, whose declines are counted per visit. See ``GuestMark/visit``.
    let visit: UInt64?
    let at: Instant
    var unknownFields = UnknownFields()

    init(_ payment: PaymentID, of payer: UserID, _ screening: Screening?, at time: Instant) {
        self.payment = payment
        self.payer = payer
        client = screening?.client
        visit = screening?.visit
        at = time
    }

    var home: Home { Home(of: payer) }

    var key: DomainKey { key(in: CardTesting.declines(of: payer, visit: visit)) }

    func key(in list: DomainKey) -> DomainKey { list.appendingNewestFirst(at.milliseconds).appending(payment) }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        payer = try reader.id(2)
        client = try reader.number(ifPresent: 3)
        at = try reader.instant(4)
        visit = try reader.number(ifPresent: 5)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.id(2, payer)
        writer.number(3, client)
        writer.instant(4, at)
        writer.number(5, visit)
    }
}

/// Counts a decline in the metrics of its events, and deletes the decline's rows at the end of the window. The job runs
/// once for each of these two steps.
struct DeclineJob: Job {
    static let kind = JobKind(81, "card-decline")

    let decline: DeclinedCard
    /// False for the first run, which updates the metrics. True for the second run, which deletes the rows.
    let isCounted: Bool
    var unknownFields = UnknownFields()

    var subject: UInt64 { decline.payment.rawValue }
    var revision: UInt64 { isCounted ? 1 : 0 }

    init(_ decline: DeclinedCard, isCounted: Bool) {
        self.decline = decline
        self.isCounted = isCounted
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        decline = try reader.record(1)
        isCounted = try reader.flag(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, decline)
        writer.flag(2, isCounted)
    }

    static func handler(_ payments: Payments) -> JobHandler {
        JobHandler.commit(DeclineJob.self) { job, run in
            let decline = job.decline
            if job.isCounted { return { txn in try await txn.remove(decline) } }
            let key = PaymentKeys.payment(decline.payment, of: decline.payer)
            if let payment = try await run.snapshot.record(Payment.self, at: key)?.record {
                let purpose = try payments.purpose(payment.purpose.kind)
                let events =
                    if let sale = purpose as? any SalePurpose {
                        try await sale.events(of: payment, in: run.snapshot)
                    } else { try await purpose.recipients(of: payment).map(\.event) }
                await payments.cardTesting.counts.count(for: events, at: run.now)
            } else {
                await payments.cardTesting.counts.count(for: [], at: run.now)
            }
            return { txn in
                let due = decline.at.advanced(by: CardTesting.window)
                try txn.schedule(DeclineJob(decline, isCounted: true), at: decline.home, due: due)
            }
        }
    }
}

/// A purpose that names no recipients until it has been paid.
package protocol SalePurpose: PaymentPurpose {
    /// Returns the events that a payment is meant for, whatever its status.
    func events(of payment: Payment, in snapshot: Snapshot) async throws -> [EventID]
}

/// The declines that this node has counted, for metrics. A job that is retried may count a decline twice.
package actor DeclineCounts {
    /// The maximum number of events with their own count. The event whose last decline is oldest is evicted first.
    package static let eventLimit = 50

    package private(set) var total = 0
    private var events: [EventID: (count: Int, last: Instant)] = [:]

    package init() {}

    package var byEvent: [(event: EventID, count: Int)] {
        events.sorted(by: { $0.key < $1.key }).map { ($0.key, $0.value.count) }
    }

    func count(for recipients: [EventID], at now: Instant) {
        total += 1
        for event in recipients {
            if events[event] == nil, events.count >= Self.eventLimit,
                let oldest = events.min(by: { ($0.value.last, $0.key) < ($1.value.last, $1.key) })
            {
                events[oldest.key] = nil
            }
            events[event] = ((events[event]?.count ?? 0) + 1, now)
        }
    }
}
