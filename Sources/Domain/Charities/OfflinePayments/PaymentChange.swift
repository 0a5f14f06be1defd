import DomainAccounts
package import DomainCore
package import DomainDonors
package import DomainTickets
import KVStore

/// A change that staff make to an offline payment.
package enum PaymentChange: Sendable {
    /// Corrects a record that was wrong. No money has moved.
    case correct(Correction)
    case bounce(on: CalendarDate)
    case refund(Refund)

    // The routes of gifts and of sales have these shorthands.

    /// Records a bounce today if the payment is deposited. Otherwise it removes the payment or, if staff have recorded
    /// a refund, records a bounce on the day of its arrival, so that the refund stays in the books.
    case void
    /// Refunds the whole remainder from the bank account.
    case refundRest(on: CalendarDate)
    case removeLastRefund

    /// The new values of a payment. A nil property leaves its value unchanged. `.some(nil)` clears the reference or the
    /// postmark.
    package struct Correction: Sendable {
        package var amount: Int64?
        package var date: CalendarDate?
        package var method: OfflinePayment.Method?
        package var reference: String??
        package var postmarkedOn: CalendarDate??
        package var status: OfflinePayment.Status?
        /// Replaces all refunds.
        package var refunds: [Refund]?
        package var donor: DonorID?
        /// The cause that the payment is a gift to.
        package var event: EventID?
        /// The order that the payment is for.
        package var order: ReservationID?
        /// Whether the payment settles its order, whatever its amount.
        package var isFinal: Bool?

        package init(event: EventID? = nil) { self.event = event }
    }

    package struct Refund: Sendable {
        let amount: Int64
        let date: CalendarDate
        /// Whether the cheque or cash itself was handed back, instead of money from the bank account.
        let isFromHand: Bool
        /// Whether the buyer owes the refunded amount again. If false, the refund lowers the order's price, unless it
        /// returns an overpayment. If nil, a corrected refund keeps its value, and a new refund is due again if the
        /// order is unpaid.
        fileprivate(set) var isDueAgain: Bool?

        package init(_ amount: Int64, on date: CalendarDate, isFromHand: Bool = false, isDueAgain: Bool? = nil) {
            self.amount = amount
            self.date = date
            self.isFromHand = isFromHand
            self.isDueAgain = isDueAgain
        }
    }

    var correction: Correction? { if case .correct(let correction) = self { correction } else { nil } }

    /// Returns the payment after the change, which ``PaymentCheck`` has yet to validate.
    func applied(
        to old: RecordedPayment,
        today: CalendarDate,
        closedThrough lastClosed: CalendarDate?,
        now: Instant
    ) throws -> OfflinePayment {
        var payment = old.payment
        func stored(_ refund: Refund) -> OfflineRefund { refund.stored(for: old, at: now) }
        func former(_ date: CalendarDate?, ifChangedTo new: CalendarDate?) -> [FormerDate] {
            guard let date, let new, date != new else { return [] }
            return [FormerDate(date, until: now, isReversed: lastClosed.map { date <= $0 } ?? false)]
        }
        switch self {
        case .correct(let new):
            payment.money = Money(new.amount ?? payment.money.amount, payment.money.currency)
            payment.date = new.date ?? payment.date
            payment.method = new.method ?? payment.method
            if let reference = new.reference { payment.reference = reference }
            if let postmark = new.postmarkedOn { payment.postmarkedOn = postmark }
            payment.status = new.status ?? payment.status
            payment.formerDates += former(old.payment.date, ifChangedTo: payment.date)
            payment.formerBounceDates += former(old.payment.bouncedOn, ifChangedTo: payment.bouncedOn)
            if let refunds = new.refunds {
                var replaced = payment.refunds.filter { known in !refunds.contains { $0.describes(known) } }[...]
                payment.refunds = refunds.map { refund in
                    if let unchanged = old.payment.refunds.first(where: refund.describes) { return unchanged }
                    var corrected = refund
                    let previous = replaced.popFirst().flatMap { $0.isUnclassified ? nil : $0 }
                    corrected.isDueAgain = refund.isDueAgain ?? previous?.isDueAgain
                    // A refund that keeps its amount is not new to a schedule, which may have listed it.
                    guard let previous, previous.amount == refund.amount else { return stored(corrected) }
                    var kept = corrected.stored(for: old, at: previous.recordedAt)
                    kept.formerDates = previous.formerDates + former(previous.date, ifChangedTo: refund.date)
                    return kept
                }
            }
        case .bounce(let day):
            guard !payment.isVoid || payment.bouncedOn == day else {
                throw Self.conflict("The payment has already bounced or was removed. Correct it instead.")
            }
            payment.status = .bounced(on: day)
        case .refund(let refund):
            if payment.status == .removed { throw Self.conflict("The payment was removed. Correct it first.") }
            if payment.refunded == payment.money.amount { throw Self.conflict("All of it has been refunded.") }
            payment.refunds.append(stored(refund))
        case .void:
            if payment.isVoid { break }
            if old.gift == nil, payment.net.amount == 0 {
                throw DomainError.illegalTransition(from: "returned", possible: [])
            }
            payment.void()
            if let deposit = old.deposit, old.isDeposited {
                payment.status = .bounced(on: max(deposit.date, today))
            }
        case .refundRest(let day):
            if payment.isVoid { throw DomainError.illegalTransition(from: "void", possible: []) }
            if payment.net.amount > 0 { payment.refunds.append(stored(Refund(payment.net.amount, on: day))) }
        case .removeLastRefund:
            guard payment.refunds.popLast() != nil else { throw Self.conflict("The gift has no refund.") }
        }
        return payment
    }

    static func conflict(_ detail: String) -> DomainError { DomainError(.conflict, "illegal-transition", detail) }

    func action(from old: RecordedPayment, to new: RecordedPayment) -> ActivityAction {
        switch (self, old.purpose) {
        case (.correct, .gift) where old.event != new.event && old.payment == new.payment:
            ActivityAction("offline-gift-moved", "moved an offline gift to another cause")
        case (.correct, _): ActivityAction("offline-payment-corrected", "corrected an offline payment")
        case (.bounce, _): ActivityAction("offline-payment-bounced", "recorded that a payment bounced")
        case (.void, .gift): ActivityAction("offline-gift-voided", "voided an offline gift")
        case (.void, .sale): ActivityAction("offline-sale-voided", "voided a payment for tickets")
        case (.refund, .gift), (.refundRest, .gift):
            ActivityAction("offline-gift-refunded", "recorded a refund of an offline gift")
        case (.refund, .sale), (.refundRest, .sale):
            ActivityAction("offline-sale-returned", "returned a payment for tickets")
        case (.removeLastRefund, _): ActivityAction("offline-refund-removed", "removed a refund of an offline gift")
        }
    }
}

extension PaymentChange.Refund {
    fileprivate func describes(_ refund: OfflineRefund) -> Bool {
        (amount, date, isFromHand) == (refund.amount, refund.date, refund.isFromHand)
            && (isDueAgain == nil || isDueAgain == refund.isDueAgain && !refund.isUnclassified)
    }

    fileprivate func stored(for old: RecordedPayment, at now: Instant) -> OfflineRefund {
        var refund = OfflineRefund(date: date, amount: amount, recordedAt: now)
        refund.isByHand = true
        refund.isFromHand = isFromHand
        guard let order = old.order else { return refund }
        // Returning an overpayment never lowers the order's price.
        refund.isDueAgain = amount <= order.overpaid || isDueAgain ?? order.isUnpaid
        return refund
    }
}
