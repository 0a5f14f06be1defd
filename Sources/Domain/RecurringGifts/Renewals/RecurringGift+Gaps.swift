import DomainCalendar
import DomainCore
import DomainDonations
import DomainPayments
import KVStore

/// Recurring gifts after a ``DataGap``, a period whose charges, changes and new gifts may have been lost in a restore.
extension RecurringGift {
    /// A shorter gap is unlikely to contain a donor's change, and does not justify an email to all donors.
    private static let longGap = Duration.hours(1)
    /// The time that a donor has to repeat a lost change.
    private static let noticePeriod = Duration.days(3)
    /// How far the gateway's clock may be behind the cluster's.
    private static let clockMargin = Duration.hours(1)

    /// Returns the description of one date of this gift that is stored with its charge at the payment gateway.
    func occurrence(on date: Instant) -> ChargeMemo.Occurrence {
        // A fourth number says that the day is in the organization's time zone.
        let schedule = [interval.months, interval.seconds, day] + (zone == .utc ? [] : [1])
        return .init(of: id, at: date, schedule: schedule.map { UInt64($0) })
    }

    /// Returns whether a charge that has no payment counts as the donation of `date`.
    func isPaid(on date: Instant, by charge: PaymentIntent) -> Bool {
        if let paid = charge.memo?.occurrence, paid.subject == id.rawValue {
            return dates(until: paid.date, from: paid.date).next > date
        }
        // Earlier releases name no date.
        return charge.created.map { $0.advanced(by: Self.clockMargin) >= date } ?? true
    }

    /// Returns the gap of which the donor must be notified before the next donation, if any.
    ///
    /// A short gap counts if a wallet was to pay in it. The donor may have changed to a card that has paid, and only
    /// reconciliation finds that charge.
    func unannouncedGap(among gaps: DataGaps) -> DataGap? {
        gaps.recent.first { gap in
            guard gap.until > announcedGap ?? made else { return false }
            return gap.until.duration(since: gap.since) >= Self.longGap || !isFromCard && date <= gap.until
        }
    }

    /// Notifies the donor that changes may be lost, and postpones the donation that is due.
    mutating func announce(_ gap: DataGap, at now: Instant, in txn: Transaction) throws(TransactionError) {
        announcedGap = now
        try wait(for: date, until: now.advanced(by: Self.noticePeriod), in: txn)
        try notify(.dataLost, gap.since, at: now, in: txn)
    }
}

extension Transaction {
    /// Moves a recurring gift past the date of a rebuilt donation, or creates the gift if it was lost too.
    ///
    /// - Parameter keepsCard: Whether the charge has saved its card, as a first donation and a repair do.
    /// - Throws: ``RebuildObstacle`` if the date has another donation.
    func continueRecurringGift(
        after donation: Donation,
        of gift: Gift,
        _ paid: ChargeMemo.Occurrence,
        keepsCard: Bool
    ) async throws {
        guard let id = donation.recurringGift, (3...4).contains(paid.schedule.count),
            (1...31).contains(paid.schedule[2]),
            let interval = GiftInterval(months: paid.schedule[0], seconds: paid.schedule[1])
        else { throw RebuildObstacle.damagedMemo }
        let day = Int(paid.schedule[2])
        let zone = paid.schedule.count == 4 ? try await scheduleZone(of: gift, at: .managedRecurringGifts) : .utc
        guard let old = try await record(RecurringGift.self, at: RecurringGiftKeys.gift(id, of: gift.donor))?.record
        else {
            let draft = RecurringGiftDraft(gift, interval, from: .init(source: ""))
            var made = RecurringGift(id, draft, first: donation, made: paid.date, in: zone, .processing)
            made.day = day
            return try await insert(made)
        }
        try await requireUnpaid(paid.date, of: old)
        guard old.isRunning else { return }
        var recurring = old
        recurring.lastDonation = donation.id
        let isRepair = keepsCard && paid.date > old.made && old.undecided == nil
        if isRepair { recurring.undecided = .init(donation: donation.id, revision: old.revision, isRepair: true) }
        let next = interval.dates(until: paid.date, from: paid.date, day: day, in: zone).next
        guard next > old.date else {
            if isRepair { try await update(recurring, replacing: old) }
            return
        }
        recurring.day = day
        recurring.zone = zone
        recurring.failures = 0
        // The donor has lowered the amount, either in the gap or since.
        if gift.total.amount < old.gift.total.amount, gift.allocations.map(\.event) == old.gift.allocations.map(\.event)
        {
            recurring.gift.allocations = gift.allocations
            recurring.gift.options.coveredFee = gift.options.coveredFee
        }
        try recurring.wait(for: next, in: self)
        try await update(recurring, replacing: old)
    }

    private func requireUnpaid(_ date: Instant, of gift: RecurringGift) async throws {
        for try await stored in all(Donation.self, under: DonationKeys.history(of: gift.gift.donor)) {
            let other = stored.record
            guard other.recurringGift == gift.id, other.status != .declined, let paid = other.date else { continue }
            if paid < date { return }
            guard paid == date else { continue }
            guard other.status == .succeeded else {
                throw DomainError(.conflict, "payment-in-progress", "Another payment for its date is not settled yet.")
            }
            throw RebuildObstacle(
                "It paid for a date of a recurring gift that has another donation.",
                event: gift.gift.allocations.first?.event
            )
        }
    }
}
