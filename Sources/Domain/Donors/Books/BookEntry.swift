package import DomainCore
package import DomainLedger
package import DomainPayments
import KVStore

/// A change of one of an organization's assets, as its books have it. A line of the books that moves money between two
/// assets, such as a deposit, gives an entry for each.
package struct BookEntry: Sendable {
    /// The raw value is the name in queries.
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case gift, tickets, refund, chargeback
        case chargebackWon = "chargeback-won"
        case bounce
        /// A change to an offline payment of a closed month, or its removal. A ``BookEntrySource`` also gives a bounce
        /// this kind, because only the payment's record distinguishes them.
        case correction
        /// One of two entries that move a card payment from the day of its credit to the earlier day of its charge.
        case accrual
        case fee, payout, deposit, repayment, order, conversion, adjustment
        case giftAid = "gift-aid"
        case otherIncome = "other-income"

        /// The kinds that change what donors and buyers have paid.
        package static let payments: [Kind] = [.gift, .tickets, .bounce, .correction, .accrual]
        /// The kinds that change what they have got back.
        package static let returns: [Kind] = [.refund, .chargeback, .chargebackWon]
    }

    /// An account of the books that holds money, or a debt. The raw value is the name in queries.
    package enum Asset: String, Hashable, Sendable, CaseIterable {
        case online, undeposited, bank, elsewhere, receivable, helpers
    }

    package enum Origin: Sendable {
        indirect case ledger(Posting)
        /// The entry follows from the record of an offline gift.
        indirect case offlineGift(OfflineGift)
        /// The entry is stored in the books.
        case booking
    }

    package var kind: Kind
    /// The amount by which the asset changes.
    package var money: Money
    /// Nil for *history*: an offline gift from before the first day of the books.
    package var asset: Asset?
    /// The day on which the money moved.
    package let date: CalendarDate
    /// The day in the books. It is later than ``date`` if the month of that day was already closed.
    package let bookedOn: CalendarDate
    package let origin: Origin
    package var event: EventID?
    /// Nil unless the entry concerns an event's gifts or tickets.
    package var fund: Fund?
    /// The id of the gift, order, offline payment, payout or deposit. A return has the id of what it returns.
    package var subject: UInt64?
    /// The method of an offline payment.
    package var method: String?
    /// The number of a cheque or invoice, or the bank's reference.
    package var reference: String?
    /// When the entry was recorded. The books know that only of an accrual and of a change to a closed month.
    package var recordedAt: Instant?
    /// Whether this entry has the money of a *rebooked* sale: a payment for tickets that was entered, changed or settled
    /// after its month was closed. The payment's record does not have the days of the books.
    package var isOfRebookedSale = false

    package init(_ kind: Kind, _ money: Money, date: CalendarDate, bookedOn: CalendarDate, origin: Origin) {
        self.kind = kind
        self.money = money
        self.date = date
        self.bookedOn = bookedOn
        self.origin = origin
    }

    package var posting: Posting? { if case .ledger(let posting) = origin { posting } else { nil } }
}
