package import DomainCore
package import DomainLedger
package import DomainNotifications
package import KVStore

/// One event's share of a donation, for webhooks. It holds only ids, because a posted entry never changes. The receiver
/// gets an organizer's view of the entry: the message and, unless the gift is anonymous, the donor.
package struct DonationPayload: WebhookPayload {
    package static let needsOrdering = false

    package let event: EventID
    package let transfer: TransferID
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { transfer.rawValue }

    init(_ leg: Donation.Leg) {
        event = leg.event
        transfer = leg.transfer
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(3)
        transfer = try reader.id(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(3, event)
        writer.id(4, transfer)
    }

    /// Reads the transfer's entry in the cause's history.
    package func posting(in snapshot: Snapshot) async throws -> Posting? {
        guard let posted = try await snapshot.transfer(transfer)?.record else { return nil }
        let key = LedgerKeys.entry(of: .cause(event), posted.entry, in: posted.causeHome)
        guard let entry = try await snapshot.get(key.bytes) else { return nil }
        return try Posting(EntryPage.Entry(key: key.bytes, entry: entry))
    }
}

/// One event's share of a donation after a refund or a chargeback, for webhooks. Nothing in it identifies the donor.
package struct DonationBalancePayload: WebhookPayload {
    package static let types: [WebhookEvent] = [.donationRefunded, .donationDisputed]

    package let leg: Donation.Leg
    package let currency: Currency
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { leg.transfer.rawValue }

    init(_ leg: Donation.Leg, _ currency: Currency) {
        self.leg = leg
        self.currency = currency
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        leg = try reader.record(3)
        guard let currency = Currency(try reader.text(4)) else { throw RecordError("field 4 is not a currency") }
        self.currency = currency
    }

    package func write(to writer: inout RecordWriter) {
        writer.record(3, leg)
        writer.text(4, currency.code)
    }
}
