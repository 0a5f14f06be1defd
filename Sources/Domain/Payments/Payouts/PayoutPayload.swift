package import DomainCore
import DomainEvents
package import DomainNotifications
import KVStore

/// An event's payout after a change of status, for webhooks. It omits the bank account and the people involved.
package struct PayoutPayload: WebhookPayload {
    package static let types: [WebhookEvent] = [.payoutRequested, .payoutApproved, .payoutPaid, .payoutStopped]

    package let id: PayoutID
    package let event: EventID
    package let fund: Fund
    package let money: Money
    package let status: Payout.Status
    package let createdAt: Instant
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { id.rawValue }

    fileprivate init(_ payout: Payout) {
        id = payout.id
        event = payout.event
        fund = payout.purse
        money = payout.money
        status = payout.status
        createdAt = payout.made
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(3)
        event = try reader.id(4)
        fund = try reader.choice(5)
        money = try reader.money(7)
        status = try reader.choice(8)
        createdAt = try reader.instant(9)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(3, id)
        writer.id(4, event)
        writer.choice(5, fund)
        writer.money(7, money)
        writer.choice(8, status)
        writer.instant(9, createdAt)
    }
}

extension Transaction {
    /// Reports a payout's new status to the webhooks of its event's organization. An associate's payout is not
    /// reported.
    func publishStatus(of payout: Payout) async throws(TransactionError) {
        guard payout.associate == nil, let event = try await event(payout.event) else { return }
        let type: WebhookEvent =
            switch payout.status {
            case .requested: .payoutRequested
            case .approved: .payoutApproved
            case .paid: .payoutPaid
            case .rejected, .cancelled, .failed: .payoutStopped
            }
        try await publish(type, PayoutPayload(payout), to: event.organizationID)
    }
}
