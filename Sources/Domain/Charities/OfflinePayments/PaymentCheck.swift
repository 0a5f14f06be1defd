import DomainCore
import DomainDonors
import DomainNotifications
import DomainTickets
import KVStore

/// Checks that the movements of a changed payment can have happened, and reports errors at the fields of the change.
struct PaymentCheck {
    let change: PaymentChange
    let old: RecordedPayment
    let new: OfflinePayment
    let now: Instant

    private var depositedOn: CalendarDate? { new.inHand > 0 ? old.deposit?.date : nil }

    /// - Throws: ``DomainError`` `invalid` or `illegal-transition`.
    func run() throws {
        guard new.refunds.count <= max(OfflinePayments.maxRefunds, old.payment.refunds.count) else {
            throw PaymentChange.conflict(
                "A payment can have \(OfflinePayments.maxRefunds) refunds. Correct the last one to the sum of both."
            )
        }
        if new.bouncedOn != nil, new.refunds.contains(where: \.isFromHand) {
            throw PaymentChange.conflict("A payment cannot both bounce and be handed back. Correct it first.")
        }
        var errors = ValidationErrorCollector()
        if change.correction != nil { checkReceipt(&errors) }
        try errors.finish()
        if new.postmarkedOn != old.payment.postmarkedOn {
            try Postmark.check(new.postmarkedOn, receivedOn: new.date)
        }
        checkRefunds(&errors)
        if let day = new.bouncedOn, day != old.payment.bouncedOn || day < new.date {
            let pointer = change.correction == nil ? "/date" : "/bouncedOn"
            let first = depositedOn.map { ($0, "the deposit") } ?? (new.date, "the payment")
            check(day, at: pointer, since: first, &errors)
        }
        try errors.finish()
    }

    /// Checks the amount, day, reference and status with which the money was received.
    private func checkReceipt(_ errors: inout ValidationErrorCollector) {
        if !(1...OfflineGift.maxAmount).contains(new.money.amount) {
            errors.add("/amount", "out-of-range", "must be from 1 to \(OfflineGift.maxAmount) minor units")
        } else if new.money != old.payment.money, new.money.amount < new.refunded {
            errors.add("/amount", "out-of-range", "must be at least the \(text(new.refunded)) that you have refunded")
        }
        if !new.date.hasBegun(at: now) {
            errors.add("/date", "out-of-range", "must be a day from 1970 to today")
        } else if let depositedOn, new.date > depositedOn {
            let rule = "must not be after its deposit on \(depositedOn). If that is wrong, cancel the deposit"
            errors.add("/date", "out-of-range", rule)
        }
        if let reference = new.reference, reference != old.payment.reference {
            errors.check("/reference", reference, characters: 1...OfflineGift.referenceCharacters)
        }
        if new.status == .removed, !new.refunds.isEmpty, new != old.payment {
            let rule = "cannot be removed while it has refunds. Remove those too, or record that it bounced"
            errors.add("/status", "conflict", rule)
        }
    }

    private func checkRefunds(_ errors: inout ValidationErrorCollector) {
        var rest = new.money.amount
        for (index, refund) in new.refunds.enumerated() {
            defer { rest -= refund.amount }
            guard change.correction != nil || index >= old.payment.refunds.count else { continue }
            let prefix = change.correction == nil ? "" : "/refunds/\(index)"
            if refund.amount < 1 || refund.amount > rest {
                let rule = "must be more than 0, and at most the remaining \(text(rest))"
                return errors.add(prefix + "/amount", "out-of-range", rule)
            }
            check(refund.date, at: prefix + "/date", since: (new.date, "the payment"), &errors)
            if refund.isFromHand, let reason = reasonAgainstHanding(refund) {
                errors.add(prefix + "/from", "conflict", "must be the bank: " + reason)
            }
        }
    }

    private func reasonAgainstHanding(_ refund: OfflineRefund) -> String? {
        if new.method.account != .hand { return "only a cheque or cash can be handed back" }
        if new.method == .cheque, refund.amount != new.money.amount { return "a cheque is handed back as a whole" }
        guard let day = old.deposit?.date, day < refund.date else { return nil }
        return "the money was deposited on \(day)"
    }

    private func check(
        _ day: CalendarDate,
        at pointer: String,
        since first: (day: CalendarDate, name: String),
        _ errors: inout ValidationErrorCollector
    ) {
        if first.day <= day, day.hasBegun(at: now) { return }
        errors.add(pointer, "out-of-range", "must be a day from \(first.name), on \(first.day), to today")
    }

    private func text(_ amount: Int64) -> String { Money(amount, new.money.currency).text(in: .english) }
}
