import APIPageFramework
import APIRequestHandling
import APISiteServices

/// An offline payment, for the partial `offline-payment-movements` and the heading of the payment's forms.
struct PaymentView: Sendable {
    struct Movement: Sendable {
        let what: String
        let day: String
        let amount: String
    }

    let link: String
    let summary: String
    let buyer: String?
    let orderLink: String?
    let donorChangeLink: String?
    let depositLink: String?
    /// A link for depositing a cheque or cash from before the books' first day, which the usual list does not offer.
    let lateDepositLink: String?
    let movements: [Movement]
    let isRemoved: Bool
    let canBounce: Bool
    let isChequeOrCash: Bool
    /// The amount that can still be refunded, or nil if there is none.
    let refundable: String?

    init(_ found: RecordedPayment) {
        let payment = found.payment
        let root = "/organizations/\(found.organization)"
        link = found.link
        summary = [MoneyText.short(payment.money), payment.method.name, payment.reference, payment.date.bookDay]
            .compactMap(\.self).joined(separator: " · ")
        buyer = found.order?.payerName
        orderLink = found.order.map { "/organize/\($0.event)/sales/\($0.id)" }
        donorChangeLink = found.gift.map { "\(root)/gifts/\($0.id)/move" }
        depositLink = found.isDeposited ? found.deposit.map { "\(root)/books/deposits/\($0.id)" } : nil
        let mayWait = found.gift?.historyBefore.map { Deposit.mayHold(payment, olderThan: $0) } ?? false
        lateDepositLink = mayWait ? "\(root)/books/deposits?history" : nil
        movements = found.movements.map { movement in
            let source = movement.kind == .refunded && movement.credit == .undeposited ? " from hand" : ""
            let what = CountText.capital(movement.kind.rawValue) + source
            return Movement(what: what, day: movement.date.bookDay, amount: MoneyText.exact(movement.money))
        }
        isRemoved = payment.status == .removed
        canBounce = !payment.isVoid && !payment.refunds.contains(where: \.isFromHand)
        isChequeOrCash = payment.method.account == .hand
        let rest = Money(payment.money.amount - payment.refunded, payment.money.currency)
        refundable = rest.amount > 0 && payment.status != .removed ? MoneyText.short(rest) : nil
    }
}

/// The preview of what a change to a payment would do to the books, which staff confirm before it is saved.
struct PaymentEffectView: Sendable {
    struct Row: Sendable {
        let account: String
        let day: String
        let amount: String
    }

    let payment: PaymentView
    let rows: [Row]
    let notes: [String]
    let confirmation: String
    let fields: [FormField]

    /// - Parameter promised: What the guest still owes afterwards, if the payment is for a promise.
    init(_ effect: PaymentEffect, promised: Money?, _ kind: PaymentForm, _ form: Form, _ visit: DonorsVisit) {
        let before = effect.before
        let after = effect.replacement ?? effect.after
        payment = PaymentView(before)
        confirmation = kind.confirmation
        fields = form.hidden.filter { $0.name != "step" }
        rows = effect.differences.map { change in
            let amount = change.account == .gifts || change.account == .tickets ? -change.amount : change.amount
            let text = (amount > 0 ? "+" : "") + MoneyText.exact(Money(amount, before.payment.money.currency))
            return Row(account: change.account.label, day: change.bookedOn.bookDay, amount: text)
        }
        var notes: [String] = []
        let summary = PaymentView(after).summary
        if summary != payment.summary { notes.append("The payment becomes: \(summary).") }
        if let event = visit.event(after.gift?.event), event.id != before.gift?.event {
            notes.append("It becomes a gift to \(event.details.name).")
        }
        if let old = before.deposit, let new = after.deposit, old.total != new.total {
            let from = MoneyText.exact(old.total)
            let to = MoneyText.exact(new.total)
            notes.append("The deposit of \(old.date.bookDay) changes from \(from) to \(to).")
        }
        for case let order? in [effect.after.order, effect.replacement?.order] where order.status == .paid {
            let price = MoneyText.exact(order.netPrice)
            let due = MoneyText.exact(order.due)
            notes.append("The tickets of \(order.payerName) stay valid. They cost \(price), of which \(due) is due.")
        }
        if let promised { notes.append("\(MoneyText.exact(promised)) of the promise is due.") }
        if let day = effect.lastClosed, min(before.payment.date, after.payment.date) <= day {
            notes.append("The closed months, up to \(day.bookMonth), do not change.")
        }
        self.notes = notes
    }
}

extension RecordedPayment {
    var link: String { "/organizations/\(organization)/offline-payments/\(id)" }
}

extension Reservation {
    var payerName: String { company ?? statedName ?? "a former guest" }
}
