package import DomainCore
package import DomainPayments

/// Money for a sale that has gone through the ledger. Amounts are in minor units.
///
/// An ordinary sale has one such payment, which its ``Reservation`` stores in its own fields. A staff order that is
/// paid in parts can have several, which its ``StaffOrder`` lists.
package struct OnlinePayment: Record, Hashable {
    package let transfer: TransferID
    /// The card payment, or nil if a wallet paid.
    package let payment: PaymentID?
    package let amount: Int64
    /// The gateway's payment method, unless it is a card.
    package let gatewayMethod: GatewayMethod?
    /// The time of the charge. A part payment always has it. For an ordinary sale, see ``Reservation/charged``.
    package let charged: Instant?
    package internal(set) var refunded: Int64 = 0
    /// The part of ``refunded`` that has returned an overpayment, and therefore does not lower the order's price.
    var returnedExcess: Int64 = 0
    package var unknownFields = UnknownFields()

    /// `wallet`, `card` or the name of the gateway's method.
    package var method: String { payment == nil ? "wallet" : gatewayMethod?.name ?? "card" }
}

extension OnlinePayment {
    package init(from reader: inout RecordReader) throws(RecordError) {
        transfer = try reader.id(1)
        payment = try reader.id(ifPresent: 2)
        amount = try reader.signed(3)
        gatewayMethod = GatewayMethod(try reader.text(ifPresent: 4))
        charged = try reader.instant(ifPresent: 5)
        refunded = try reader.signed(ifPresent: 6) ?? 0
        returnedExcess = try reader.signed(ifPresent: 7) ?? 0
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, transfer)
        writer.id(2, payment)
        writer.signed(3, amount)
        writer.text(4, gatewayMethod?.name)
        writer.instant(5, charged)
        writer.signed(6, refunded == 0 ? nil : refunded)
        writer.signed(7, returnedExcess == 0 ? nil : returnedExcess)
    }
}

extension Reservation {
    /// The payments by card or wallet that have paid for the places, oldest first.
    package var onlinePayments: [OnlinePayment] {
        guard isSold, let sale else { return cardParts }
        return [
            OnlinePayment(
                transfer: sale,
                payment: payment,
                amount: total.amount,
                gatewayMethod: gatewayMethod,
                charged: charged,
                refunded: refunded.amount
            )
        ]
    }

    /// The card payments of a staff order that is paid in parts, oldest first.
    package var cardParts: [OnlinePayment] { staffOrder?.cardParts ?? [] }

    /// The ids of the card payments among ``onlinePayments``.
    package var cardPaymentIDs: [PaymentID] { onlinePayments.compactMap(\.payment) }

    /// Returns a card payment if it has paid for the places.
    func onlinePayment(_ id: PaymentID) -> OnlinePayment? { onlinePayments.first { $0.payment == id } }

    /// Returns the money that a payment has credited to the event.
    package func credit(of paid: OnlinePayment) -> PaymentCredit {
        var credit = PaymentCredit(event, .sales, amount: paid.amount, transfer: paid.transfer, subject: id)
        credit.refunded = paid.refunded
        return credit
    }
}
