package import DomainCore
package import DomainLedger

/// A transfer of an order or of an associate's account, or the gateway's fee for an order, in the form that a charity's
/// books need. An *order* is a service that an associate performs, not a purchase of tickets.
///
/// The ledger spreads these transfers over the accounts of all associates and homes, and names no seller. The commit
/// that makes such a transfer therefore also writes this record, which waits until the site's charity has booked it. It
/// is written on a platform too, where nobody books it.
///
/// The platform may later become a charity's site, which then books the waiting movements. An order's fee comes from
/// the gateway's balance transaction, because a fee that reconciliation posts names no payment.
package struct OrderMovement: DatedRecord, Hashable {
    /// The raw values are persisted.
    package enum Part: UInt64, Sendable {
        /// A card or wallet payment without its tax.
        case price = 1
        /// Tax that a card or a wallet has paid.
        case tax = 2
        /// Tax that an associate has collected in cash.
        case cashTax = 3
        case discount = 4
        case commission = 5
        case payout = 6
        /// An associate has repaid a debt from their wallet.
        case walletRepayment = 7
        /// An associate has repaid a debt into the platform's bank account.
        case bankRepayment = 8
        case writeOff = 9
        case fee = 10
    }

    /// The transfer's id or, for a fee, the order's.
    package let id: UInt64
    package let part: Part
    package let kind: Transfer.Kind
    /// The amount. It is negative for a reversal.
    package let money: Money
    package let madeAt: Instant
    /// The id of the order, payout, repayment or write-off.
    package var subject: UInt64
    /// The name of the order's payment method, such as `card` or `paypal`, if the movement has one.
    package var method: String?
    /// The number of the invoice or credit note.
    package var document: String?
    /// For a fee, the id of its balance transaction.
    package private(set) var gatewayID: String?
    /// The selling organization. Set only for the transfers of an order.
    package var seller: OrganizationID?
    /// For tax, the first day of its month in the seller's time zone.
    package var taxMonth: CalendarDate?
    /// Whether a reconciliation had booked the movement's money as unassigned before this record was written.
    package internal(set) var wasUnassigned = false
    /// Whether the site's charity has taken the movement into its books.
    var isBooked = false
    package var unknownFields = UnknownFields()

    /// Returns nil for a transfer that is not a movement, and for a payout that is not paid. A pending refund counts,
    /// because its credit note is already issued and the refund is never voided.
    package init?(_ transfer: Transfer, at madeAt: Instant) {
        guard let (part, money) = Self.classify(transfer) else { return nil }
        id = transfer.id.rawValue
        self.part = part
        kind = transfer.kind
        self.money = money
        self.madeAt = madeAt
        subject = transfer.reference
    }

    /// Creates the movement for an order's fee. It uses the balance entry, because a fee transfer that reconciliation
    /// has posted names no payment.
    init?(feeOf entry: BalanceEntry, order: UInt64) {
        let fee = entry.isConverted ? entry.convertedFee : entry.fee
        guard entry.outcome == .booked, fee != 0, let currency = (entry.money ?? entry.settled)?.currency else {
            return nil
        }
        id = order
        part = .fee
        kind = .gatewayFee
        money = Money(fee, currency)
        madeAt = entry.created
        subject = order
        gatewayID = entry.id
    }

    private static func classify(_ transfer: Transfer) -> (Part, Money)? {
        if let found = OrderPart(transfer) {
            return switch found.label {
            case .orderTax: (found.associate == nil ? .tax : .cashTax, found.money)
            case .orderDiscount: (.discount, found.money)
            case .orderCommission: (.commission, found.money)
            default: (.price, found.money)
            }
        }
        let money = transfer.money
        return switch (transfer.label, transfer.debit, transfer.credit) {
        case (.associateRepayment, _, _): (.walletRepayment, money)
        case (.repayment, _, .associate): (.bankRepayment, money)
        case (.writeOff, _, .associate): (.writeOff, money)
        case (.writeOffReversal, .associate, _): (.writeOff, Money(-money.amount, money.currency))
        case (nil, .associate, _) where transfer.kind == .payout && transfer.state == .posted: (.payout, money)
        default: nil
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.number(1)
        part = try reader.choice(2)
        kind = try reader.choice(3)
        money = try reader.money(4)
        madeAt = try reader.instant(5)
        subject = try reader.number(6)
        method = try reader.text(ifPresent: 7)
        document = try reader.text(ifPresent: 8)
        gatewayID = try reader.text(ifPresent: 9)
        seller = try reader.id(ifPresent: 10)
        taxMonth = try reader.text(ifPresent: 11).flatMap { CalendarDate($0) }
        wasUnassigned = try reader.flag(ifPresent: 12) ?? false
        isBooked = try reader.flag(ifPresent: 13) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, id)
        writer.choice(2, part)
        writer.choice(3, kind)
        writer.money(4, money)
        writer.instant(5, madeAt)
        writer.number(6, subject)
        writer.text(7, method)
        writer.text(8, document)
        writer.text(9, gatewayID)
        writer.id(10, seller)
        writer.text(11, taxMonth?.description)
        writer.flag(12, wasUnassigned ? true : nil)
        writer.flag(13, isBooked ? true : nil)
    }
}
