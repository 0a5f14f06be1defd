import DomainCore
import DomainDonations
import DomainPayments
import KVStore

/// Changing the amount of a recurring gift. The change applies from the next donation that begins.
extension RecurringGifts {
    func changeAmounts(_ change: Change, of gift: inout RecurringGift, in txn: Transaction) throws {
        guard let allocations = try change.newAllocations(for: gift.gift.allocations.map(\.event)) else { return }
        if allocations != gift.gift.allocations { gift.isTooSmall = false }
        try setAllocations(allocations, of: &gift, at: change.amountPointer, in: txn)
    }

    /// - Parameter pointer: The JSON pointer for validation errors.
    func setAllocations(
        _ allocations: [Gift.Allocation],
        of gift: inout RecurringGift,
        at pointer: String,
        in txn: Transaction
    ) throws {
        var wanted = gift.gift
        wanted.allocations = allocations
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

extension RecurringGifts.Change {
    var amountPointer: String { amount == nil ? "/allocations" : "/amount" }

    /// Returns the new shares of `events`, or nil if the change has no amounts.
    func newAllocations(for events: [EventID]) throws(DomainError) -> [Gift.Allocation]? {
        if let amount {
            guard events.count == 1 else {
                throw .invalid(amountPointer, "several-events", "must be absent with several events: use allocations")
            }
            return [Gift.Allocation(event: events[0], amount: amount)]
        }
        guard let allocations else { return nil }
        guard allocations.map(\.event).sorted() == events.sorted() else {
            throw .invalid(amountPointer, "other-events", "must name each event of the recurring donation once")
        }
        return allocations
    }
}

extension RecurringGift {
    /// Changes the gift's amount or source, and keeps its dates. A renewal that has read the old values becomes stale.
    mutating func revise(in txn: Transaction, _ change: (inout RecurringGift) -> Void) throws(TransactionError) {
        guard status == .active else {
            // The revision also tells the gift's notifications apart.
            invalidateTimer()
            return change(&self)
        }
        let open = undecided?.revision == revision ? undecided : nil
        invalidateTimer()
        change(&self)
        try wait(for: date, until: nextTry == date ? nil : nextTry, in: txn)
        // A payment in progress is still retried if it fails.
        if let open { undecided = Undecided(donation: open.donation, revision: revision, isRepair: open.isRepair) }
    }
}
