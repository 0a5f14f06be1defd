package import DomainCore
package import DomainDonations
import DomainEvents
package import DomainNotifications
import KVStore

/// One organization's shares of a recurring gift, for its webhooks.
package struct RecurringGiftPayload: WebhookPayload, Equatable {
    package static let types: [WebhookEvent] = [.recurringStarted, .recurringUpdated, .recurringEnded]

    package let id: RecurringGiftID
    package let donor: UserID
    package fileprivate(set) var status: RecurringGift.Status
    /// The name of the ``GiftInterval``.
    package let interval: String
    package let allocations: [Gift.Allocation]
    package let total: Money
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { id.rawValue }

    /// Returns nil unless the gift is running and has a share for one of the events.
    fileprivate init?(_ recurring: RecurringGift?, to events: [Event]) {
        guard let recurring, recurring.isRunning else { return nil }
        allocations = recurring.gift.allocations.filter { share in events.contains { $0.id == share.event } }
        if allocations.isEmpty { return nil }
        id = recurring.id
        donor = recurring.gift.donor
        status = recurring.status
        interval = recurring.interval.name
        total = Money(allocations.reduce(0) { $0 + $1.amount }, recurring.gift.currency)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(3)
        donor = try reader.id(4)
        status = try reader.choice(5)
        interval = try reader.text(7)
        allocations = try reader.records(8, as: RecurringGift.Share.self).map(\.allocation)
        total = try reader.money(9)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(3, id)
        writer.id(4, donor)
        writer.choice(5, status)
        writer.text(7, interval)
        writer.records(8, allocations.map { RecurringGift.Share($0) })
        writer.money(9, total)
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
        // A change never adds an event. A new gift may name an unknown one, which its commit then refuses.
        var causes: [Event] = []
        for share in (old ?? new).gift.allocations {
            if let cause = try await event(share.event) { causes.append(cause) }
        }
        for (organization, own) in Dictionary(grouping: causes, by: \.organizationID).sorted(by: { $0.key < $1.key }) {
            let before = RecurringGiftPayload(old, to: own)
            let after = RecurringGiftPayload(new, to: own)
            if let after, after != before {
                try await publish(before == nil ? .recurringStarted : .recurringUpdated, after, to: organization)
            } else if after == nil, var last = before {
                last.status = .ended
                try await publish(.recurringEnded, last, to: organization)
            }
        }
    }
}
