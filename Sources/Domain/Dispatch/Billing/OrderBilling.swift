package import DomainCore
package import DomainPayments

/// The id of an invoice or a credit note.
package struct InvoiceID: HomedIdentifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The money side of an order. It is stored in the order's record, so it changes together with the order's status.
package struct OrderBilling: Record, Hashable {
    /// An estimate until the order has ended. It includes the tip of the current payment.
    package internal(set) var bill: OrderBill
    package internal(set) var promo: PromoTerms?
    /// The latest attempt to pay.
    package internal(set) var payment: OrderPayment?
    package internal(set) var invoice: InvoiceID?
    /// The sum of the credit notes.
    package internal(set) var credited: OrderBill
    /// The part of the bill that chargebacks currently reverse.
    package internal(set) var chargedBack: OrderBill
    /// The upper limit of the gross: the price that a manager has set, or 0 while an interrupted order awaits one.
    package internal(set) var correctedPrice: Int64?
    package internal(set) var correctionReason: String?
    /// The manager who made the latest correction. Nil for one that was stored below level 8.
    package internal(set) var correctedBy: UserID?
    /// The manager who confirmed cash in the associate's place, and whose account was booked with its commission and
    /// tax. Refunds reverse that booking. Only orders that a release below level 9 has closed have one.
    package internal(set) var cashGuarantor: UserID?
    package var unknownFields = UnknownFields()

    /// Creates the estimate of a request.
    package init(_ prices: BillPrices, minutes: Int?, promo: PromoTerms?) {
        bill = prices.bill(minutes: minutes, promo: promo)
        self.promo = promo
        credited = OrderBill(prices.currency)
        chargedBack = OrderBill(prices.currency)
    }

    package var refunded: Int64 { credited.total }
    package var disputed: Int64 { chargedBack.total }
    /// The amount that a manager can still refund.
    package var refundable: Int64 { invoice == nil || disputed > 0 ? 0 : bill.total - refunded }

    package init(from reader: inout RecordReader) throws(RecordError) {
        bill = try reader.record(1)
        promo = try reader.record(ifPresent: 2)
        payment = try reader.record(ifPresent: 3)
        invoice = try reader.id(ifPresent: 4)
        credited = try reader.record(ifPresent: 5) ?? OrderBill(bill.currency)
        chargedBack = try reader.record(ifPresent: 6) ?? OrderBill(bill.currency)
        correctedPrice = try reader.signed(ifPresent: 7)
        correctionReason = try reader.text(ifPresent: 8)
        cashGuarantor = try reader.id(ifPresent: 9)
        correctedBy = try reader.id(ifPresent: 10)
        guard credited.currency == bill.currency, chargedBack.currency == bill.currency else {
            throw RecordError("an order's amounts have different currencies")
        }
    }

    package func write(to writer: inout RecordWriter) {
        let zero = OrderBill(bill.currency)
        writer.record(1, bill)
        writer.record(2, promo)
        writer.record(3, payment)
        writer.id(4, invoice)
        writer.record(5, credited == zero ? nil : credited)
        writer.record(6, chargedBack == zero ? nil : chargedBack)
        writer.signed(7, correctedPrice)
        writer.text(8, correctionReason)
        writer.id(9, cashGuarantor)
        writer.id(10, correctedBy)
    }
}

/// An attempt to pay an order, or its waiver.
package struct OrderPayment: Record, Hashable {
    package let method: Method
    package internal(set) var status: Status
    /// When the attempt began, or when it succeeded or its cash was denied.
    package let at: Instant
    /// The card payment.
    package internal(set) var id: PaymentID?
    /// The method of a gateway payment that has succeeded without a card.
    package internal(set) var gatewayMethod: GatewayMethod?
    /// The reason for a waiver. The reason for a declined card is not copied here, because only the payer may read it.
    package internal(set) var reason: String?
    /// The page on which the requester enters or confirms their card. Not stored: it is set only in the response to
    /// the payment, and the card payment has its current value.
    package internal(set) var nextAction: String?
    package var unknownFields = UnknownFields()

    package enum Method: UInt64, Hashable, Sendable, CaseIterable {
        case wallet = 1
        case card = 2
        case cash = 3
        /// The total is 0, or it was waived.
        case nothing = 4

        /// The name used in the API.
        package var name: String { self == .nothing ? "none" : "\(self)" }
    }

    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The gateway has not decided.
        case processing = 1
        /// The requester pays cash, and the associate has not confirmed it.
        case awaitingCash = 2
        /// The associate or a manager has reported that no cash was received. A manager decides.
        case disputed = 3
        /// The card was declined, or a manager decided that no cash was paid.
        case declined = 4
        case succeeded = 5
        case waived = 6

        /// The name used in the API.
        package var name: String { self == .awaitingCash ? "awaiting-cash" : "\(self)" }
    }

    init(_ method: Method, _ status: Status, at: Instant, id: PaymentID? = nil, reason: String? = nil) {
        self.method = method
        self.status = status
        self.at = at
        self.id = id
        self.reason = reason
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        method = try reader.choice(1)
        status = try reader.choice(2)
        at = try reader.instant(3)
        id = try reader.id(ifPresent: 4)
        reason = try reader.text(ifPresent: 5)
        gatewayMethod = GatewayMethod(try reader.text(ifPresent: 6))
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, method)
        writer.choice(2, status)
        writer.instant(3, at)
        writer.id(4, id)
        writer.text(5, reason)
        writer.text(6, gatewayMethod?.name)
    }
}
