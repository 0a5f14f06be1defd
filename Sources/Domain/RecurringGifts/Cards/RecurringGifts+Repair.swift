package import DomainCore
package import DomainDonations
import DomainPayments
import KVStore

/// A *repair* is the donor's payment of a date whose card payment has failed. It uses the checkout of a first gift, so
/// the donor is present if their bank wants a confirmation, and the card is saved.
///
/// The repair is the gift's one undecided donation, so no retry of the same date can begin meanwhile. Its success moves
/// the gift past that date, replaces the card and resumes the gift. Its failure changes nothing.
extension RecurringGifts {
    /// Opens the checkout for the date that is due.
    ///
    /// - Parameter key: Its caller is the donor.
    /// - Returns: The outcome. Refusals: `nothing-due`, `payment-in-progress`, `dispute-open`, and those of a donation.
    /// - Throws: ``DomainError``: `not-found`, `invalid`, `precondition-failed`, `upgrade-not-finished`;
    ///   ``GatewayUnavailable``; or ``TransactionError``.
    package func repair(
        _ id: RecurringGiftID,
        returnURL: String,
        once key: RequestKey,
        answer: @Sendable (RecurringGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let donor = key.caller
        var snapshot = try await services.database.snapshot()
        var unexplained: [PaymentIntent] = []
        // A replay must get its recorded outcome, whatever has happened to the gift since.
        if try await snapshot.get(key.place.bytes) == nil {
            let found = try await find(id, donor, snapshot).record
            guard services.database.level >= .managedRecurringGifts else { throw DomainError.upgradeNotFinished }
            // The store may have lost a retry or a repair that was paid. Rebuilding it leaves nothing due.
            if found.isFromCard, found.isRunning { try await prepareCardPage(for: found) }
            unexplained = try await unexplainedCharges(of: found) ?? []
            snapshot = try await services.database.snapshot()
        }
        guard let known = try await snapshot.recurringGift(id, of: donor)?.record else { throw DomainError.notFound }
        let date = try await snapshot.dueDate(of: known, at: snapshot.timestamp.instant)
        let payable = try await installment(of: known, in: snapshot).gift
        let title = known.interval.checkoutItem
        var order = try await donations.order(payable ?? known.gift, by: .checkout(returnURL: returnURL), title: title)
        order.order.keepsCard = true
        // After a restore, only the charges of this card's customer show that the date is paid.
        order.order.keptCard = known.card
        order.order.begun = snapshot.timestamp.instant
        order.order.occurrence = date.map(known.occurrence)
        order.donation.recurringGift = id
        order.donation.date = date
        let donation = order.donation.id
        return try await donations.pay(order, once: key) { txn in
            let old = try await find(id, donor, txn).record
            guard old.undecided == nil else { throw DomainError.paymentUnderWay }
            if try await txn.hasOpenDispute(old) { throw DomainError.disputeOpen }
            guard let due = try await txn.dueDate(of: old, at: txn.now()),
                !unexplained.contains(where: { old.isPaid(on: due, by: $0) })
            else { throw DomainError.nothingDue }
            guard let current = try await installment(of: old, in: txn).gift else { throw DomainError.noOpenShare }
            guard due == date, current == payable else { throw DomainError.stale }
            var gift = old
            gift.lastDonation = donation
            gift.undecided = .init(donation: donation, revision: gift.revision, isRepair: true)
            try await txn.update(gift, replacing: old)
        } answer: { donation, txn in
            answer(try await txn.recurringGift(awaiting: donation))
        }
    }

    /// Returns the date that a repair would pay now, or nil if none is due or an upgrade is not finished.
    ///
    /// - Parameter last: The donation ``RecurringGift/lastDonation``.
    package func repairableDate(of gift: RecurringGift, after last: Donation) -> Instant? {
        services.database.level >= .managedRecurringGifts ? gift.dueDate(after: last, at: services.now) : nil
    }
}

extension RecordView {
    fileprivate func dueDate(of gift: RecurringGift, at now: Instant) async throws(TransactionError) -> Instant? {
        try await donation(gift.lastDonation, of: gift.gift.donor).flatMap { gift.dueDate(after: $0.record, at: now) }
    }
}

extension RecurringGift {
    /// Whether the gift is paused because its payments have failed.
    package var hasLapsed: Bool { status == .paused && pauseReason == .notPaid && stopCause != .disputed }

    /// Returns the date that a repair pays, or nil if no card payment has failed. Of several unpaid dates, it is the
    /// latest.
    ///
    /// - Parameter last: The donation ``lastDonation``.
    fileprivate func dueDate(after last: Donation, at now: Instant) -> Instant? {
        guard isFromCard, !isPart, hasLapsed || status == .active && failures > 0 else { return nil }
        if date <= now { return dates(until: now).last }
        return last.status == .declined ? last.date : nil
    }

    /// Returns the next date after a repair has paid for `paid`.
    package func nextDate(afterPaying paid: Instant) -> Instant {
        date > paid ? date : dates(until: paid, from: paid).next
    }

    mutating func finishRepair(
        paidBy donation: Donation,
        with card: KeptCard?,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        failures = 0
        try wait(for: nextDate(afterPaying: donation.date ?? date), in: txn)
        if let card { try await replaceCard(with: card, donation.id.rawValue, at: now, in: txn) }
    }
}

extension DomainError {
    fileprivate static let nothingDue = DomainError(
        .conflict,
        "nothing-due",
        "No card payment of this recurring donation has failed."
    )
    fileprivate static let paymentUnderWay = DomainError(
        .conflict,
        "payment-in-progress",
        "Another payment of this recurring donation is not settled yet."
    )
}
