package import DomainCore
package import KVStore

/// A donation that is charged together with tickets. Its amount goes to the event's gifts, and the remainder of the
/// payment goes to the event's sales.
///
/// The buyer expects one charge for one button, so the reservation and an ordinary donation share the payment. The
/// gateway reports fees, disputes and refunds from its dashboard for the whole charge, and Gala divides them among the
/// parts. A ``Refund`` has one purpose, so a refund from the dashboard becomes two. A return that equals exactly one of
/// the parts is not divided, unless it equals the gift and also the price of some tickets.
package struct GiftPart: Record, Hashable {
    /// The donation's id.
    package let donation: UInt64
    /// In minor units.
    package let amount: Int64
    package var unknownFields = UnknownFields()

    package init(_ donation: some Identifier, amount: Int64) {
        self.donation = donation.rawValue
        self.amount = amount
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        donation = try reader.number(1)
        amount = try reader.signed(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, donation)
        writer.signed(2, amount)
    }
}

extension Payment {
    /// The donation that all or a part of the payment is for.
    package var donationID: UInt64? { purpose.kind == .donation ? purpose.id : giftPart?.donation }

    /// Returns the purpose of the money that goes to a fund.
    package func purpose(of fund: Fund) -> Purpose {
        guard let giftPart, fund == .gifts else { return purpose }
        return Purpose(.donation, id: giftPart.donation)
    }
}

extension Snapshot {
    /// Returns the part of a payment's chargebacks that concerns one of its purposes.
    package func chargeback(of payment: Payment, for kind: Payment.Purpose.Kind) async throws(TransactionError) -> Int64
    {
        guard payment.giftPart != nil, payment.disputed != 0 else { return payment.disputed }
        let gift = try await giftChargebacks(of: payment).values.reduce(0, +)
        return kind == .donation ? gift : payment.disputed - gift
    }
}
