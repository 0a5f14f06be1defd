import DomainCore
import DomainPayments

/// Deletes the card that the gateway saved for an added gift.
struct PurchaseCardDeletion: Job {
    static let kind = JobKind(155, "purchase-card-deletion")
    let payment: PaymentID
    let card: KeptCard
    var subject: UInt64 { payment.rawValue }
    var unknownFields = UnknownFields()

    init(_ card: KeptCard, of payment: PaymentID) {
        self.payment = payment
        self.card = card
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        card = try reader.record(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.record(2, card)
    }
}
