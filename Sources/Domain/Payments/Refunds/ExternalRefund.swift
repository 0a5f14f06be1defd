import DomainCore
package import KVStore

/// A refund that the gateway has made without a request from this cluster, usually in its dashboard.
struct ExternalRefund: Record, Hashable {
    /// The gateway's id.
    let id: String
    let payment: PaymentID
    let payer: UserID
    /// The ``Refund``s for the part that the payment's recipients still held. There are two only if one payment covered
    /// both tickets and an added gift.
    let refunds: [RefundID]
    /// The remainder of the amount, which was withheld from the payer or is reclaimed from them. See ``Repayment``.
    let overlap: Int64
    /// The part of `overlap` that takes back money which failed external refunds have credited to the wallet.
    let offset: Int64
    /// Whether the refund has failed, and the return of its money to the gateway is booked.
    var hasFailed = false
    var unknownFields = UnknownFields()

    init(_ id: String, of payment: Payment, refunds: [RefundID], overlap: Int64, offset: Int64 = 0) {
        self.id = id
        self.payment = payment.id
        payer = payment.payer
        self.refunds = refunds
        self.overlap = overlap
        self.offset = offset
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.text(1)
        payment = try reader.id(2)
        payer = try reader.id(3)
        let first: RefundID? = try reader.id(ifPresent: 4)
        overlap = try reader.signed(5)
        hasFailed = try reader.flag(ifPresent: 6) ?? false
        offset = try reader.signed(ifPresent: 7) ?? 0
        let second: RefundID? = try reader.id(ifPresent: 8)
        refunds = [first, second].compactMap(\.self)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, id)
        writer.id(2, payment)
        writer.id(3, payer)
        writer.id(4, refunds.first)
        writer.signed(5, overlap)
        writer.flag(6, hasFailed ? true : nil)
        writer.signed(7, offset == 0 ? nil : offset)
        writer.id(8, refunds.dropFirst().first)
    }

    var key: DomainKey { RefundKeys.external(of: payment, payer).appending(id) }
}

extension RefundKeys {
    static func external(of payment: Payment) -> DomainKey { external(of: payment.id, payment.payer) }

    fileprivate static func external(of payment: PaymentID, _ payer: UserID) -> DomainKey {
        DomainKey(.externalRefunds, in: Bucket(of: payer)).appending(payer).appending(payment)
    }
}

/// A purpose with ``PaymentPurpose/recipients(of:)`` that records external refunds in its own records.
package protocol RefundablePurpose: PaymentPurpose {
    /// Prepares the purpose's writes for an external refund, and adjusts the order if necessary.
    func refundedExternally(
        _ order: inout RefundOrder
    ) async throws -> @Sendable (Refund, Transaction) async throws -> Void
}

/// A purpose that may owe its payer the money that a chargeback returns to the recipients.
package protocol OwingPurpose: PaymentPurpose {
    /// Prepares the writes for a return, correction or refund after which a part of the payment is still charged back.
    func chargebackReduced(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void
}
