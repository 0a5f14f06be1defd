import DomainCore
import DomainLedger

/// The money that one refund, or one change of a chargeback, has moved. In minor units.
struct OrderReversal: Record {
    /// The amount that the requester gets back. Negative if a chargeback is undone.
    let amount: Int64
    /// The change of the associate's balance.
    let associateChange: Int64
    /// The change of the balance of ``OrderBilling/cashGuarantor``.
    let guarantorChange: Int64
    var unknownFields = UnknownFields()

    /// Returns nil if nothing was reversed between two states of an order.
    init?(from old: Order, to new: Order) {
        let part = new.billing.credited + new.billing.chargedBack - old.billing.credited - old.billing.chargedBack
        guard part.total != 0 else { return nil }
        let booking = OrderBooking(-part, of: new)
        amount = part.total
        associateChange = booking.change(of: .associate(new.associate))
        guarantorChange = new.billing.cashGuarantor.map { booking.change(of: .associate($0)) } ?? 0
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        amount = try reader.signed(1)
        associateChange = try reader.signed(2)
        guarantorChange = try reader.signed(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.signed(1, amount)
        writer.signed(2, associateChange)
        writer.signed(3, guarantorChange)
    }
}
