import DomainCore
import DomainEvents
import DomainLedger
import DomainNotifications
import KVStore

/// Voids an event's requested payouts, newest first and one per commit, until the remaining payouts are covered.
///
/// An approved payout may already have been sent, so the job only warns the admins if one stays uncovered. The job may
/// run late without harm, because `approve` checks the cover itself.
struct PayoutRecheck: Job {
    static let kind = JobKind(70, "payout-recheck")

    let event: EventID
    /// The id of the change that scheduled the job.
    let revision: UInt64
    var subject: UInt64 { event.rawValue }
    var unknownFields = UnknownFields()

    fileprivate init(_ event: EventID, revision: UInt64) {
        self.event = event
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        revision = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.number(2, revision)
    }

    static func handler(_ payouts: Payouts) -> JobHandler {
        JobHandler.commit(PayoutRecheck.self) { job, run in
            let open = try await payouts.openPayouts(of: job.event, run.snapshot)
            guard !open.isEmpty, let event = try await run.snapshot.event(job.event) else { return { _ in } }
            let requested = open.filter { $0.status == .requested }
            guard let (uncovered, reason) = try await payouts.firstUncovered(of: requested, event, run.snapshot) else {
                return try await payouts.warnings(about: open.filter { $0.status == .approved }, event, run.snapshot)
            }
            let next = try await run.mint(1)[0]
            return { txn in
                let key = PayoutKeys.payout(uncovered.id, of: job.event)
                if let old = try await txn.record(Payout.self, at: key)?.record, old.status == .requested {
                    var payout = old
                    payout.void(because: reason)
                    try await payouts.write(payout, replacing: old, of: event, entries: [], in: txn)
                }
                try txn.schedule(PayoutRecheck(job.event, revision: next), at: run.home, due: run.now)
            }
        }
    }
}

extension Payouts {
    fileprivate func firstUncovered(
        of open: [Payout],
        _ event: Event,
        _ snapshot: Snapshot
    ) async throws -> (Payout, reason: String)? {
        let newestOfSales = open.first { $0.purse == .sales }
        if event.status == .cancelled, let newestOfSales {
            return (newestOfSales, "The event was cancelled, so its sales go back to the buyers.")
        }
        let reason = "Chargebacks or refunds have taken the money."
        // Void the payouts of the fund that lacks money first. The other fund only covers that fund's deficit.
        var secondChoice: Payout?
        for payout in [newestOfSales, open.first { $0.purse == .gifts }].compactMap(\.self) {
            // Ignore the fee reserves: money that waits for its fee delays a payout, but does not void it.
            let balance = try await cover(of: event, payout.purse, snapshot).withoutFeeReserves
            if balance.unreserved(of: payout.purse) < 0 { return (payout, reason) }
            if balance.surplus(of: payout.purse) < 0 { secondChoice = payout }
        }
        return secondChoice.map { ($0, reason) }
    }

    /// Returns the writes that warn the admins of each approved payout that is no longer covered.
    fileprivate func warnings(about approved: [Payout], _ event: Event, _ snapshot: Snapshot) async throws -> JobChanges
    {
        var found: [Payout] = []
        for payout in approved where try await firstUncovered(of: [payout], event, snapshot) != nil {
            found.append(payout)
        }
        let uncovered = found
        return { txn in
            for payout in uncovered
            where try await txn.record(Payout.self, at: payout.key)?.record.status == .approved {
                try await txn.warnOfUncovered(payout)
            }
        }
    }
}

extension Transaction {
    /// Notifies the admins that an approved payout has lost its cover, once for each payout.
    func warnOfUncovered(_ payout: Payout) async throws {
        let detail = "Payout \(payout.id) of \(payout.money.text(in: .english)) has lost its cover since its approval."
        try await raise(Incident(.payoutUncovered, subject: payout.id.description, detail, at: now()))
    }

    /// Schedules a check of an event's open payouts after this commit.
    func recheckPayouts(of event: EventID, because cause: some Identifier, at now: Instant) throws(TransactionError) {
        try schedule(PayoutRecheck(event, revision: cause.rawValue), at: Home(of: event), due: now)
    }
}
