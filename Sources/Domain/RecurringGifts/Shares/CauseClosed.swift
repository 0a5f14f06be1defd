import DomainCore
import DomainDonations
import DomainEvents
import KVStore

/// Tells the donors of an event that was closed or cancelled that their shares for it have stopped. An event that is
/// hidden or over may return before a gift's next date, so its donors are told only when a date skips their share.
typealias CauseClosed = FanOut<GiftOfClosedCause>

/// Applies the closing of an event to one recurring gift. The job is stored in the donor's home.
struct GiftOfClosedCause: FanOutPart {
    static let kind = JobKind(51, "gift-of-closed-cause")
    /// Schedules a job for each recurring gift to a closed event.
    static let fanOut = JobKind(50, "cause-closed")
    let gift: RecurringGiftID
    let donor: UserID
    let event: EventID
    var subject: UInt64 { gift.rawValue }
    /// Keeps the jobs distinct if several of the recurring gift's events close at once.
    var revision: UInt64 { event.rawValue }
    var home: Home { Home(of: donor) }
    var unknownFields = UnknownFields()

    init(_ entry: RecurringGiftIndexEntry, at event: EventID) {
        gift = entry.gift
        donor = entry.donor
        self.event = event
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        donor = try reader.id(2)
        event = try reader.id(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, donor)
        writer.id(3, event)
    }

    static func list(of event: EventID) -> DomainKey { RecurringGiftKeys.gifts(to: event) }

    static func key(of gift: UInt64, in list: DomainKey) -> DomainKey { list.appending(gift) }
}

extension RecurringGifts {
    var closedCauseHandler: JobHandler {
        JobHandler.commit(GiftOfClosedCause.self) { job, run in
            { txn in
                guard let old = try await txn.recurringGift(job.gift, of: job.donor)?.record else { return }
                var gift = old
                switch gift.status {
                case .active:
                    let installment = try await installment(of: gift, in: txn)
                    // The gift's next date notifies the donor instead.
                    if installment.awaitsUpgrade(from: txn.level) { return }
                    try gift.follow(installment, at: run.now, in: txn)
                // The first donation may still succeed. Its settlement then schedules this job again.
                case .processing: gift.pauseReason = .eventClosed
                case .paused, .declined, .ended: return
                }
                try await txn.update(gift, replacing: old)
            }
        }
    }
}

extension Transaction {
    /// Schedules ``CauseClosed`` for an event that is closed or cancelled in this transaction.
    func stopRecurringGifts(to event: EventID, at now: Instant) async throws(TransactionError) {
        let first = try await scan(RecurringGiftKeys.gifts(to: event).range, limit: 1)
        // After many recent deletions, a scan can return no entries and still have more to read.
        guard !first.entries.isEmpty || first.next != nil else { return }
        try schedule(CauseClosed(event), at: Home(of: event), due: now)
    }
}
