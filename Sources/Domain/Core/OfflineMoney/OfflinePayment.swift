/// Money that an organization has received outside the payment gateway, for a gift, an order or a promise (a guest's
/// pledge at a paddle raise). *Hand* means cash and cheques that have not been deposited yet.
///
///     payer ── received ──▶ hand ── deposited ──▶ bank
///       ▲                    │                     │
///       └────────────────────┴─────────────────────┘  bounced, refunded
///
/// The books, deposits and amounts due are derived from this value, so a correction only replaces it. The movement
/// from hand to bank belongs to the deposit, which takes ``inHand`` and gives it back on ``bouncedOn``.
package struct OfflinePayment: Hashable, Sendable {
    /// The raw values are persisted.
    package enum Method: UInt64, Hashable, Sendable, CaseIterable {
        case cash = 1
        case cheque = 2
        case transfer = 3
        case other = 4

        package var name: String {
            switch self {
            case .cash: "cash"
            case .cheque: "cheque"
            case .transfer: "transfer"
            case .other: "other"
            }
        }

        /// The account that receives the money.
        package var account: Account {
            switch self {
            case .cash, .cheque: .hand
            case .transfer: .bank
            case .other: .elsewhere
            }
        }

        /// The account that holds the money after any deposit.
        package var finalAccount: Account { account == .hand ? .bank : account }
    }

    /// Where the money is. `elsewhere` is for the method `other`, whose money is neither in hand nor in the bank.
    package enum Account: Hashable, Sendable { case hand, bank, elsewhere }

    package enum Status: Hashable, Sendable {
        case received
        case bounced(on: CalendarDate)
        /// The record was a mistake. It has no movements.
        case removed
    }

    package struct Movement: Hashable, Sendable {
        package enum Kind: Hashable, Sendable { case received, bounced, refunded }

        package let kind: Kind
        package let date: CalendarDate
        /// The change of the account, in minor units.
        package let amount: Int64
        package let account: Account
    }

    package var money: Money
    /// The day on which it was received.
    package var date: CalendarDate
    /// See ``Postmark``.
    package var postmarkedOn: CalendarDate?
    package var method: Method
    package var reference: String?
    package var refunds: [OfflineRefund] = []
    package var status = Status.received
    /// The earlier values of ``date``, oldest first.
    package var formerDates: [FormerDate] = []
    /// The earlier values of ``bouncedOn``, oldest first.
    package var formerBounceDates: [FormerDate] = []

    package init(_ money: Money, on date: CalendarDate, by method: Method, reference: String?) {
        self.money = money
        self.date = date
        self.method = method
        self.reference = reference
    }

    /// The date on the payment's tax documents: that of its postmark, or else the day on which it was received.
    package var taxDay: CalendarDate { Postmark.taxDay(postmarkedOn, receivedOn: date) }

    /// Whether the payment has bounced or was removed.
    package var isVoid: Bool { status != .received }

    package var bouncedOn: CalendarDate? { if case .bounced(let day) = status { day } else { nil } }

    /// In minor units.
    package var refunded: Int64 { refunds.reduce(0) { $0 + $1.amount } }

    /// The amount that the organization has kept.
    package var net: Money { Money(isVoid ? 0 : money.amount - refunded, money.currency) }

    /// The amount that a deposit takes or took to the bank, in minor units.
    package var inHand: Int64 {
        guard status != .removed, method.account == .hand else { return 0 }
        return refunds.reduce(money.amount) { $0 - ($1.isFromHand ? $1.amount : 0) }
    }

    /// The receipt, the refunds and the bounce, in this order.
    package var movements: [Movement] {
        if status == .removed { return [] }
        var all = [Movement(kind: .received, date: date, amount: money.amount, account: method.account)]
        for refund in refunds {
            let account = refund.isFromHand ? .hand : method.finalAccount
            all.append(Movement(kind: .refunded, date: refund.date, amount: -refund.amount, account: account))
        }
        if let bouncedOn {
            all.append(Movement(kind: .bounced, date: bouncedOn, amount: -money.amount, account: method.account))
        }
        return all
    }

    /// Returns whether two payments differ in more than their refunds.
    package func differsInReceipt(from other: OfflinePayment) -> Bool {
        (money, date, postmarkedOn, method, reference, status) != (
            other.money, other.date, other.postmarkedOn, other.method, other.reference, other.status
        )
    }

    /// Cancels the payment. If staff have recorded a refund, the payment bounces on the day of its arrival, so that the
    /// refund stays in the books. Otherwise the payment is removed.
    package mutating func void() {
        status = refunds.contains(where: \.isByHand) ? .bounced(on: date) : .removed
    }
}
