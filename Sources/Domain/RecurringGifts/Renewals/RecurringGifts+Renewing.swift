import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
import DomainPayments
import KVStore

/// Renewals. The commit that begins a donation also advances the date, so each date is charged at most once despite
/// crashes and retries. After an outage, only the latest missed date is charged. The store may have lost that commit,
/// so a card's renewal first asks the gateway.
extension RecurringGifts {
    /// How long a renewal is postponed while the previous donation is undecided, or an upgrade is not finished.
    private static let postponement = Duration.hours(1)

    /// Makes the next donation from the wallet.
    func renew(_ job: Renewal<WalletPayer>, _ run: JobRun) async throws -> JobChanges {
        guard let known = try await job.due(in: run.snapshot) else { return { _ in } }
        let installment = try await dueInstallment(of: known, run.snapshot)
        guard let installment, let payable = chargeableGift(of: installment) else {
            return { txn in try await skip(job, installment, txn) }
        }
        let donations = donations
        var prepared = try await donations.place(payable)
        // If an event is not yet open in the donor's partition, credit the events in their own homes.
        if try await !run.snapshot.acceptsDonations(prepared) {
            prepared = try await donations.place(payable, in: .none)
        }
        let donation = prepared
        let gap = known.unannouncedGap(among: try await run.snapshot.dataGaps())
        let wallet = LedgerKeys.balance(of: .wallet(known.gift.donor), known.gift.currency).bytes
        return { txn in
            guard let old = try await job.begin(in: txn) else { return }
            var gift = old
            let now = try await txn.now()
            let dates = gift.dates(until: now)
            try gift.reachDate(with: installment, at: now, in: txn)
            if let gap {
                try gift.announce(gap, at: now, in: txn)
            } else if try await txn.counter(wallet) < donation.total.amount {
                try gift.fail(dates.last, before: dates.next, at: now, in: txn)
            } else {
                try donations.write(gift.begin(donation, for: dates.last), in: txn)
                gift.failures = 0
                try gift.wait(for: dates.next, in: txn)
            }
            try await txn.update(gift, replacing: old)
        }
    }

    /// Begins the next card payment. A ``PaymentJob`` then makes the charge.
    func renew(_ job: Renewal<CardPayer>, _ run: JobRun) async throws {
        guard let known = try await job.due(in: run.snapshot) else { return }
        let database = services.database
        let installment = try await dueInstallment(of: known, run.snapshot)
        guard let installment, let payable = chargeableGift(of: installment) else {
            _ = try await database.transact { txn in try await skip(job, installment, txn) }
            return
        }
        // Rebuilding a lost donation moves the gift to its next date, which makes this job stale.
        let unexplained = try await unexplainedCharges(of: known)
        let gap = known.unannouncedGap(among: try await database.snapshot().dataGaps())
        let order = try await order(payable, chargedTo: known.card)
        let copied = try await run.snapshot.record(Effects.Setting.self, at: Effects.key)?.record.copiedUntil
        let skipped = try await database.transact { txn -> Instant? in
            guard let old = try await job.begin(in: txn) else { return nil }
            var gift = old
            var skipped: Instant?
            let now = try await txn.now()
            let dates = gift.dates(until: now)
            try gift.reachDate(with: installment, at: now, in: txn)
            if gift.undecided != nil {
                try gift.wait(for: gift.date, until: now.advanced(by: Self.postponement), in: txn)
            } else if try await txn.hasOpenDispute(gift) {
                // A dispute pauses the gift when it opens, but one that opened under an earlier release has not.
                try gift.stop(.disputed, at: now, in: txn)
            } else if let unexplained, unexplained.contains(where: { old.isPaid(on: dates.last, by: $0) }) {
                gift.failures = 0
                try gift.wait(for: dates.next, in: txn)
            } else if unexplained == nil, let copied, gift.nextTry <= copied {
                // The cluster from which the data was copied may already have charged this date.
                gift.failures = 0
                try gift.wait(for: dates.next, in: txn)
                skipped = dates.last
            } else if let gap {
                try gift.announce(gap, at: now, in: txn)
            } else if let (order, prepared) = order {
                var payment = prepared
                payment.begun = now
                payment.memo?.occurrence = gift.occurrence(on: dates.last)
                try await order.payments.insert(payment, in: txn)
                try donations.hold(gift.begin(order.donation, for: dates.last), paidBy: payment, in: txn)
                try gift.wait(for: dates.next, in: txn)
                gift.undecided = .init(donation: gift.lastDonation, revision: gift.revision)
            } else {
                try gift.fail(dates.last, before: dates.next, at: now, in: txn)
            }
            try await txn.update(gift, replacing: old)
            return skipped
        }.value
        if let skipped { await donations.payments?.reportSkippedRenewal(of: known.id, on: skipped) }
    }

    /// Returns the latest charges of the gift's card that have no payment record, or nil if the gateway cannot list
    /// them.
    func unexplainedCharges(of gift: RecurringGift) async throws -> [PaymentIntent]? {
        guard let card = gift.card, let payments = donations.payments else { return [] }
        // The renewal is postponed anyway, unless the payment ends just now. The new one then asks the gateway itself.
        if gift.undecided != nil { return [] }
        return try await payments.recoverCharges(of: card)
    }

    /// Prepares the next payment. Returns nil if there is no saved card, or if cards cannot pay the amount.
    private func order(_ gift: Gift, chargedTo card: KeptCard?) async throws -> (CardGift, Payment)? {
        guard let card, donations.payments?.gateway?.fault(in: gift.total) == nil else { return nil }
        var order = try await donations.order(gift, by: .token(card.method, returnURL: nil))
        order.order.keptCard = card
        try await donations.openCauses(of: order.donation)
        return (order, try await order.payments.prepare(order.order))
    }

    /// Returns nil while the donor is blocked, because they could not end the gift.
    private func dueInstallment(of gift: RecurringGift, _ snapshot: Snapshot) async throws -> Installment? {
        guard try await snapshot.blocked(among: [gift.gift.donor]).isEmpty else { return nil }
        return try await installment(of: gift, in: snapshot)
    }

    private func chargeableGift(of installment: Installment) -> Gift? {
        installment.awaitsUpgrade(from: services.database.level) ? nil : installment.gift
    }

    /// Lets a date pass without a donation. The date is not charged later, unless it only waits for an upgrade.
    ///
    /// - Parameter installment: Nil if the donor is blocked.
    private func skip(_ job: Renewal<some RenewalPayer>, _ installment: Installment?, _ txn: Transaction) async throws {
        guard let old = try await job.begin(in: txn) else { return }
        var gift = old
        let now = try await txn.now()
        if installment?.gift != nil || installment?.awaitsUpgrade(from: txn.level) == true {
            try gift.wait(for: gift.date, until: now.advanced(by: Self.postponement), in: txn)
        } else {
            try gift.wait(for: gift.dates(until: now).next, in: txn)
            try gift.reachDate(with: installment, at: now, in: txn)
        }
        try await txn.update(gift, replacing: old)
    }
}

extension RecurringGift {
    /// Records whether the donor is blocked on this date, and which shares are skipped.
    ///
    /// - Parameter installment: Nil if the donor is blocked.
    fileprivate mutating func reachDate(
        with installment: Installment?,
        at now: Instant,
        in txn: Transaction
    ) throws(TransactionError) {
        if txn.level >= .managedRecurringGifts { wasDonorBlocked = installment == nil }
        if let installment { try follow(installment, at: now, in: txn) }
    }

    /// Links a donation to this recurring gift and to `date`.
    ///
    /// - Returns: The donation to write.
    fileprivate mutating func begin(_ prepared: Donation, for date: Instant) -> Donation {
        var donation = prepared
        donation.recurringGift = id
        donation.date = date
        lastDonation = donation.id
        return donation
    }
}

extension Snapshot {
    /// Returns whether all events are open in the homes in which `donation` would be written.
    fileprivate func acceptsDonations(_ donation: Donation) async throws(TransactionError) -> Bool {
        let keys = donation.legs.map { EventKeys.openCause($0.event, donation.currency, in: $0.home).bytes }
        return try await get(keys).allSatisfy { $0 != nil }
    }
}

extension Transaction {
    /// Applies the gateway's decision on a donation to its recurring gift, if any, which then continues, retries or is
    /// declined.
    func updateRecurringGift(_ donation: Donation, at now: Instant) async throws(TransactionError) {
        guard let id = donation.recurringGift else { return }
        let key = RecurringGiftKeys.gift(id, of: donation.donor)
        guard let old = try await record(RecurringGift.self, at: key)?.record else {
            throw .unreadable("recurring gift \(id) is missing")
        }
        var gift = old
        guard let undecided = gift.undecided, undecided.donation == donation.id else { return }
        gift.undecided = nil
        let failed = donation.status == .declined ? try await payment(of: donation) : nil
        switch (gift.status, donation.status) {
        case (.processing, .succeeded): try await begin(&gift, paidBy: donation, at: now)
        case (.processing, _):
            _ = try? gift.take(.decline)
        case (.ended, _):
            // The gift was ended before the payment was decided.
            if let card = gift.card { try schedule(CardDeletion(card, of: id), at: Home(namedBy: id), due: now) }
            if let card = try await card(of: donation), card != gift.card, gift.card == nil || undecided.isRepair {
                try schedule(CardDeletion(card, of: id, number: donation.id.rawValue), at: Home(namedBy: id), due: now)
            }
        case (_, .succeeded) where undecided.isRepair:
            try await gift.finishRepair(paidBy: donation, with: card(of: donation), at: now, in: self)
        // The donor was present, and the gift is as it was before they tried.
        case (_, _) where undecided.isRepair: break
        case (_, .declined) where failed?.cause == .cardUnusable && failed?.keptCard == gift.card:
            try gift.stop(.cardUnusable, at: now, in: self)
        case (.active, .declined) where failed?.cause?.isPlatformFailure == true:
            // The card is not at fault, so the attempt does not count and the donor is not notified.
            let again = now.advanced(by: .days(1))
            if undecided.revision == gift.revision, again < gift.date {
                try gift.wait(for: donation.date ?? gift.date, until: again, in: self)
            }
        case (.active, .declined) where undecided.revision == gift.revision:
            try gift.fail(donation.date ?? gift.date, before: gift.date, at: now, in: self)
        case (.active, .declined): try gift.notify(.failed, gift.nextTry, at: now, in: self)
        case (_, .succeeded): gift.failures = 0
        default: break
        }
        try await update(gift, replacing: old)
    }

    private func begin(
        _ gift: inout RecurringGift,
        paidBy donation: Donation,
        at now: Instant
    ) async throws(TransactionError) {
        let isClosed = gift.pauseReason == .eventClosed
        _ = try? gift.take(.begin)
        gift.card = try await card(of: donation)
        // The decision may have come after the next date.
        try gift.wait(for: gift.dates(until: now, from: gift.made).next, in: self)
        guard isClosed else { return }
        let job = GiftOfClosedCause(RecurringGiftIndexEntry(gift), at: gift.gift.allocations[0].event)
        try schedule(job, at: job.home, due: now)
    }

    private func card(of donation: Donation) async throws(TransactionError) -> KeptCard? {
        try await payment(of: donation)?.keptCard
    }

    func payment(of donation: Donation) async throws(TransactionError) -> Payment? {
        guard let payment = donation.payment else { return nil }
        return try await self.payment(payment, of: donation.donor)?.record
    }
}

extension Renewal {
    /// Returns the recurring gift if this job is its current timer and is due.
    ///
    /// An operator can replay a job that is still waiting. That must not charge the donor early, so the timer is set
    /// again.
    fileprivate func begin(in txn: Transaction) async throws(TransactionError) -> RecurringGift? {
        guard let old = try await due(in: txn) else { return nil }
        if try await old.nextTry <= txn.now() { return old }
        var gift = old
        try gift.wait(for: gift.date, until: gift.nextTry, in: txn)
        try await txn.update(gift, replacing: old)
        return nil
    }
}
