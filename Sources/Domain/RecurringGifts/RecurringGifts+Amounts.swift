import DomainCore
import DomainDonations
import DomainPayments
import KVStore

/// Changing the amount of a recurring gift. The change applies from the next donation that begins.
extension RecurringGifts {
    func changeAmounts(_ change: Change, of gift: inout RecurringGift, in txn: Transaction) throws {
        var wanted = gift.gift
        let pointer = change.amount == nil ? "/allocations" : "/amount"
        if let amount = change.amount {
            guard wanted.allocations.count == 1 else {
                throw DomainError.invalid(
                    pointer,
                    "several-events",
                    "must be absent with several events: use allocations"
                )
            }
            wanted.allocations[0].amount = amount
        } else if let allocations = change.allocations {
            guard allocations.map(\.event).sorted() == wanted.allocations.map(\.event).sorted() else {
                throw DomainError.invalid(
                    pointer,
                    "other-events",
                    "must name each event of the recurring donation once"
                )
            }
            wanted.allocations = allocations
        }
        guard wanted != gift.gift else { return }
        try wanted.validate()
        var faults = ValidationErrorCollector()
        if wanted.total.amount > Money.greatestAmount {
            faults.add(pointer, "out-of-range", "must add up to at most \(Money.greatestAmount) minor units")
        } else if gift.isFromCard {
            donations.payments?.check(wanted.total, amount: pointer, currency: pointer, &faults)
        }
        try faults.finish()
        // The donor names the amount to charge, so a covered fee is part of it.
        if wanted.options.coveredFee > 0 { wanted.options.coveredFee = donations.cardFee.part(of: wanted.total.amount) }
        try gift.revise(in: txn) { $0.gift = wanted }
    }
}

extension RecurringGift {
    /// Changes the gift's amount or source, and keeps its dates. A renewal that has read the old values becomes stale.
    mutating func revise(in txn: Transaction, _ change: (inout RecurringGift) -> Void) throws(TransactionError) {
        guard status == .active else { return change(&self) }
        let open = undecided?.revision == revision ? undecided : nil
        invalidateTimer()
        change(&self)
        try wait(for: date, until: nextTry == date ? nil : nextTry, in: txn)
        // A payment in progress is still retried if it fails.
        if let open { undecided = Undecided(donation: open.donation, revision: revision) }
    }
}
