import DomainCore
import DomainDonations
import DomainEvents
import DomainNotifications
import KVStore

/// Reports a change of a recurring gift to the webhooks of each receiving organization.
///
/// That takes up to five operations for each cause, for which the commit of a payment to many causes has no room. The
/// jobs of one gift share a serial queue, so its changes are reported in order.
struct RecurringGiftChanged: Job {
    static let kind = JobKind(59, "recurring-gift-webhooks")
    static let handler = JobHandler.commit(RecurringGiftChanged.self) { job, _ in
        { txn in try await job.publish(in: txn) }
    }

    let gift: RecurringGiftID
    /// Nil if the gift has started.
    let before: RecurringGiftPayload?
    /// Nil if the gift has ended.
    let after: RecurringGiftPayload?
    let at: Instant
    var subject: UInt64 { gift.rawValue }
    var unknownFields = UnknownFields()

    init(from old: RecurringGift?, to new: RecurringGift, at now: Instant) {
        gift = new.id
        before = RecurringGiftPayload(old)
        after = RecurringGiftPayload(new)
        at = now
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        before = try reader.record(ifPresent: 2)
        after = try reader.record(ifPresent: 3)
        at = try reader.instant(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.record(2, before)
        writer.record(3, after)
        writer.instant(4, at)
    }

    fileprivate func publish(in txn: Transaction) async throws(TransactionError) {
        // A change never adds an event. A new gift may name an unknown one, which its commit then refuses.
        var causes: [Event] = []
        for share in (before ?? after)?.allocations ?? [] {
            if let cause = try await txn.event(share.event) { causes.append(cause) }
        }
        for (organization, own) in Dictionary(grouping: causes, by: \.organizationID).sorted(by: { $0.key < $1.key }) {
            let old = before?.part(for: own)
            let new = after?.part(for: own)
            if let new, new != old {
                try await txn.publish(old == nil ? .recurringStarted : .recurringUpdated, new, to: organization, at: at)
            } else if new == nil, var last = old {
                last.status = .ended
                try await txn.publish(.recurringEnded, last, to: organization, at: at)
            }
        }
    }
}

extension Transaction {
    /// Saves a recurring gift, and reports a change of its status or amounts to webhooks.
    func update(_ gift: RecurringGift, replacing old: RecurringGift) async throws(TransactionError) {
        try await save(gift, replacing: old)
        try await publishChange(from: old, to: gift)
    }

    /// Reports the change to the webhooks of each receiving organization. An anonymous recurring gift is never
    /// reported, because its id encodes the donor's home and would link its donations.
    func publishChange(from old: RecurringGift?, to new: RecurringGift) async throws(TransactionError) {
        guard !new.gift.isAnonymous, new.isRunning || old?.isRunning == true,
            old?.status != new.status || old?.gift.allocations != new.gift.allocations
        else { return }
        let change = RecurringGiftChanged(from: old, to: new, at: try await now())
        guard level >= .recurringGiftChangeJobs else { return try await change.publish(in: self) }
        try await schedule(change, inLine: change.subject, at: Home(of: new.gift.donor), due: change.at)
    }
}
