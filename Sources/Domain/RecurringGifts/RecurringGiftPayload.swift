package import DomainCore
package import DomainDonations
import DomainEvents
package import DomainNotifications

/// One organization's shares of a recurring gift, for its webhooks.
package struct RecurringGiftPayload: WebhookPayload, Equatable {
    package static let types: [WebhookEvent] = [.recurringStarted, .recurringUpdated, .recurringEnded]

    package let id: RecurringGiftID
    package let donor: UserID
    package internal(set) var status: RecurringGift.Status
    /// The name of the ``GiftInterval``.
    package let interval: String
    package private(set) var allocations: [Gift.Allocation]
    package private(set) var total: Money
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { id.rawValue }

    /// Holds the shares of all organizations. Returns nil unless the gift is running.
    init?(_ recurring: RecurringGift?) {
        guard let recurring, recurring.isRunning else { return nil }
        id = recurring.id
        donor = recurring.gift.donor
        status = recurring.status
        interval = recurring.interval.name
        allocations = recurring.gift.allocations
        total = recurring.gift.total
    }

    /// Returns only the shares for some events, or nil if there are none.
    func part(for events: [Event]) -> Self? {
        var part = self
        part.allocations.removeAll { share in !events.contains { $0.id == share.event } }
        part.total = Money(part.allocations.reduce(0) { $0 + $1.amount }, total.currency)
        return part.allocations.isEmpty ? nil : part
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
