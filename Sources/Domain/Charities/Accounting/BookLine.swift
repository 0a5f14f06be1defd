package import DomainCore

/// An account in an organization's own books. The raw values are persisted.
package enum BookAccount: UInt64, Hashable, Sendable, CaseIterable {
    /// The money that the platform holds for the organization's events. For the site's charity, the gateway's balance.
    case online = 1
    /// Cheques and cash that are not in a deposit.
    case undeposited = 2
    case bank = 3
    /// Offline gifts of another method, such as those on other platforms.
    case elsewhere = 4
    case gifts = 5
    case tickets = 6
    case refunds = 7
    case chargebacks = 8
    case fees = 9
    /// Debts that the platform has written off.
    case adjustments = 10
    case giftAid = 11
    /// Gift Aid that is claimed and not yet paid.
    case receivable = 12
    /// The counter-account for cheques and cash that became history after their month was closed, and for the gateway's
    /// balance before the first payment.
    case opening = 13
    /// The amount that the site's charity owes to associates, including their open payouts, less the amount that they
    /// owe.
    case helpers = 14
    /// The payments that other systems have taken on the gateway's account.
    case otherIncome = 20
    /// Both sides of the gateway's currency conversions.
    case conversions = 21
    /// The part of the gateway's balance that is not income, such as wallets, less the gateway's reserves.
    case unassigned = 22
    /// The tax on orders. Its balance is not carried forward, because Gala does not see the tax being paid.
    case tax = 23
    /// The income from orders.
    case commission = 24
    /// The cost of promo codes for orders.
    case discounts = 25

    /// An export names two accounts in each line, and reflection is slow.
    private static let names = Dictionary(uniqueKeysWithValues: allCases.map { ($0, "\($0)") })

    package var name: String { Self.names[self, default: ""] }

    /// Whether the account's balance is carried from one period to the next. The other assets are not carried, because
    /// Gala sees only a part of their movements.
    package var isCarried: Bool { self == .online || self == .undeposited || self == .receivable || self == .helpers }
}

/// One movement of an organization's money between two accounts. A line names no person, so correcting or erasing a
/// donor never changes it.
package struct BookLine: Record, Hashable {
    /// The raw values are persisted.
    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        case gift = 1
        case tickets = 2
        case refund = 3
        case chargeback = 4
        case fee = 5
        case payout = 6
        case deposit = 7
        case repayment = 8
        case adjustment = 9
        case giftAid = 10
        case giftAidPayment = 11
        /// An entry against ``BookAccount/opening``.
        case history = 12
        case otherIncome = 20
        case conversion = 21
        case unassigned = 22
        case order = 23
        case orderRefund = 24
        case orderChargeback = 25
        case tax = 26
        case commission = 27
        case discount = 28
        case helperPayout = 29
        case walletRepayment = 30

        private static let names = Dictionary(uniqueKeysWithValues: allCases.map { ($0, "\($0)") })

        package var name: String { Self.names[self, default: ""] }

        /// The counter-account to the line's asset.
        package var account: BookAccount {
            switch self {
            case .gift: .gifts
            case .tickets: .tickets
            case .refund: .refunds
            case .chargeback: .chargebacks
            case .fee: .fees
            case .payout, .deposit, .repayment, .giftAidPayment, .helperPayout: .bank
            case .adjustment: .adjustments
            case .giftAid: .giftAid
            case .history: .opening
            case .otherIncome: .otherIncome
            case .conversion: .conversions
            case .unassigned: .unassigned
            case .order, .orderRefund, .orderChargeback, .walletRepayment: .helpers
            case .tax: .tax
            case .commission: .commission
            case .discount: .discounts
            }
        }
    }

    package let kind: Kind
    package let asset: BookAccount
    /// The amount by which the asset changes.
    package internal(set) var money: Money
    /// The day on which the money moved.
    package let date: CalendarDate
    /// The day in the books. It is later than `date` if the month of `date` was already closed.
    package internal(set) var bookedOn: CalendarDate
    package internal(set) var event: EventID?
    /// The id of the gift, reservation, order, payout or deposit.
    package internal(set) var subject: UInt64?
    package internal(set) var method: String?
    /// The number of a cheque or invoice, or the bank's reference.
    package internal(set) var reference: String?
    package internal(set) var gatewayID: String?
    /// When the line was booked, if it changes an offline payment of a closed month.
    var correctedAt: Instant?
    /// Whether the line concerns tickets. The flag is not stored, but follows from the ledger account or the
    /// ``Booking``.
    package internal(set) var isSale = false
    package var unknownFields = UnknownFields()

    package var isTicketRefund: Bool { kind == .refund && isSale }
    /// Whether the line is an offline gift or sale, or a reversal or refund of one.
    var isOfOfflinePayment: Bool { asset != .online && [.gift, .tickets, .refund].contains(kind) }
    package var debit: BookAccount { money.amount < 0 ? kind.account : asset }
    package var credit: BookAccount { money.amount < 0 ? asset : kind.account }

    init(_ kind: Kind, _ money: Money, in asset: BookAccount, on date: CalendarDate) {
        self.kind = kind
        self.asset = asset
        self.money = money
        self.date = date
        bookedOn = date
    }

    /// Returns a line about the same subject that takes an amount out of an asset.
    func deducting(_ amount: Int64, as kind: Kind, from asset: BookAccount, on date: CalendarDate) -> BookLine {
        var line = BookLine(kind, Money(-amount, money.currency), in: asset, on: date)
        line.event = event
        line.subject = subject
        line.method = method
        line.reference = reference
        line.isSale = isSale
        return line
    }

    func reversed(on date: CalendarDate) -> BookLine { deducting(money.amount, as: kind, from: asset, on: date) }

    mutating func add(_ other: BookLine) { money = Money(money.amount + other.money.amount, money.currency) }

    package init(from reader: inout RecordReader) throws(RecordError) {
        kind = try reader.choice(1)
        asset = try reader.choice(2)
        money = try reader.money(3)
        date = try reader.calendarDate(4)
        bookedOn = try reader.calendarDate(5)
        event = try reader.id(ifPresent: 6)
        subject = try reader.number(ifPresent: 7)
        method = try reader.text(ifPresent: 8)
        reference = try reader.text(ifPresent: 9)
        gatewayID = try reader.text(ifPresent: 10)
        correctedAt = try reader.instant(ifPresent: 11)
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, kind)
        writer.choice(2, asset)
        writer.money(3, money)
        writer.text(4, date.description)
        writer.text(5, bookedOn.description)
        writer.id(6, event)
        writer.number(7, subject)
        writer.text(8, method)
        writer.text(9, reference)
        writer.text(10, gatewayID)
        writer.instant(11, correctedAt)
    }
}

extension RecordReader {
    mutating func calendarDate(_ field: Int) throws(RecordError) -> CalendarDate {
        guard let date = CalendarDate(try text(field)) else { throw RecordError("field \(field) is not a date") }
        return date
    }
}
