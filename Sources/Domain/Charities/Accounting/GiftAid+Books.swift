import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainDonations
import DomainDonors
import DomainPayments
import KVStore

/// A claim is income on the day on which it is made, and receivable until HMRC pays it.
extension GiftAid {
    /// Records or corrects HMRC's payment of a claim. Idempotent.
    ///
    /// - Parameters:
    ///   - day: The day of the payment, or nil to mark the claim as unpaid again.
    ///   - amount: The amount in pence, which is negative for a repayment to HMRC. Nil means the amount that is due.
    ///     Any difference from that amount, such as interest, is booked as Gift Aid.
    /// - Throws: `invalid` or `claim-withdrawn`.
    package func setPaid(_ id: GiftAidClaimID, on day: CalendarDate?, amount: Int64?) async throws -> GiftAidClaim {
        try await services.database.transact { try await setPaid(id, on: day, amount: amount, in: $0) }.value
    }

    func setPaid(
        _ id: GiftAidClaimID,
        on day: CalendarDate?,
        amount: Int64?,
        in txn: Transaction
    ) async throws -> GiftAidClaim {
        try await authorizeChange(in: txn)
        let old = try await txn.giftAidSchedule(id, of: organization)
        if old.claim.isWithdrawn { throw DomainError(.conflict, "claim-withdrawn", "The claim is withdrawn.") }
        let zone = try await txn.bookZone(of: organization)
        let claimed = zone.date(at: old.claim.createdAt)
        let today = zone.date(at: try await txn.now())
        if let day, day < claimed || day > today.adding(days: 1) {
            throw DomainError.invalid(
                "/date",
                "out-of-range",
                "must be a day from the claim's, \(claimed), to today"
            )
        }
        let range = (old.claim.due < 0 ? -OfflineGift.maxAmount : 0)...OfflineGift.maxAmount
        if let amount, !range.contains(amount) {
            let rule = "must be from \(range.lowerBound) to \(range.upperBound) pence"
            throw DomainError.invalid("/amount", "out-of-range", rule)
        }
        var new = old
        new.claim.paidOn = day
        new.claim.paid = day == nil ? nil : amount ?? old.claim.due
        if new == old { return old.claim }
        try await txn.save(new, replacing: old)
        try await txn.book(new)
        try await log(
            ActivityAction("gift-aid-paid", "changed the payment of a Gift Aid claim"),
            id.rawValue,
            in: txn
        )
        return new.claim
    }
}

extension GiftAidClaim {
    /// The amount that HMRC owes for the claim, in pence.
    package var due: Int64 { tax - overclaimedTax }

    func bookLines(in zone: NamedTimeZone) -> [BookLine] {
        if isWithdrawn { return [] }
        let money = Money(due, GiftAidChoice.currency)
        var line = BookLine(.giftAid, money, in: .receivable, on: zone.date(at: createdAt))
        line.reference = "Claim \(id.rawValue)"
        guard let paidOn, let paid else { return [line] }
        return [
            line, line.deducting(due, as: .giftAidPayment, from: .receivable, on: paidOn),
            line.deducting(due - paid, as: .giftAid, from: .bank, on: paidOn),
        ]
    }
}

extension Transaction {
    /// Books a claim. A claim that was made below feature level 5 enters the books only when its payment is recorded.
    func book(_ schedule: GiftAidSchedule) async throws {
        let claim = schedule.claim
        let organization = schedule.claim.organization
        let lines = schedule.bookLines(in: try await bookZone(of: organization))
        try await Bookkeeper(of: organization, in: self).book(lines, as: claim.id)
    }
}
