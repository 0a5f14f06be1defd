import DomainAccounts
import DomainCalendar
public import DomainCore
public import DomainDonations
import DomainEvents
package import DomainNotifications
package import DomainPayments
public import KVStore

/// Creates, changes and ends recurring gifts, paid from the donor's wallet or card. The renewal jobs are in
/// `RecurringGifts+Renewing.swift`.
public struct RecurringGifts: Sendable {
    /// How far ahead a donor may schedule the next donation.
    private static let horizon = Duration.days(366)

    let services: Services
    let donations: Donations
    let reconciliation: Reconciliation
    let notifier: Notifier

    /// Creates the service.
    ///
    /// - Parameters:
    ///   - donations: Makes the individual donations.
    ///   - reconciliation: Finds the lost charges that the customer of a gift's card does not show.
    ///   - notifications: The settings for notifying donors.
    package init(
        _ services: Services,
        donations: Donations,
        reconciliation: Reconciliation,
        notifications: NotificationSettings
    ) {
        self.services = services
        self.donations = donations
        self.reconciliation = reconciliation
        notifier = Notifier(settings: notifications)
    }

    // MARK: Creating

    /// Creates a recurring gift and makes its first donation immediately.
    ///
    /// - Parameter answer: Builds the response. The status is `processing` if the gateway has not decided on the first
    ///   donation.
    /// - Returns: The outcome. The refusals are those of a donation, and no recurring gift starts after one.
    /// - Throws: ``DomainError`` `invalid`, or `event-closed` if an event is over; or ``TransactionError``.
    public func make(
        _ draft: RecurringGiftDraft,
        once key: RequestKey,
        answer: @Sendable (RecurringGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try donations.validate(draft.gift)
        let id = RecurringGiftID(try await services.ids.mint(at: [Home(of: draft.gift.donor)])[0])
        let snapshot = try await services.database.snapshot()
        let now = snapshot.timestamp.instant
        try await snapshot.requireNotOver(draft.gift, at: now, unlessSeen: key)
        let zone = try await snapshot.scheduleZone(of: draft.gift, at: services.database.level)
        guard let card = draft.card else { return try await make(id, draft, at: now, in: zone, once: key, answer) }
        var order = try await donations.order(draft.gift, by: card.cardSource, title: draft.interval.checkoutItem)
        order.order.keepsCard = true
        order.order.begun = now
        order.donation.recurringGift = id
        order.donation.date = now
        let made = RecurringGift(id, draft, first: order.donation, made: now, in: zone, .processing)
        order.order.occurrence = made.occurrence(on: now)
        let refusal = try await donations.pledgeRefusal(of: draft.gift)
        return try await donations.pay(order, once: key) { txn in
            if let refusal { throw refusal }
            try await txn.insert(made)
        } answer: { donation, txn in
            // An earlier attempt of the request may have created it under another id.
            answer(try await txn.recurringGift(awaiting: donation))
        }
    }

    /// Creates a recurring gift paid from the wallet, in one commit with its first donation.
    private func make(
        _ id: RecurringGiftID,
        _ draft: RecurringGiftDraft,
        at now: Instant,
        in zone: NamedTimeZone,
        once key: RequestKey,
        _ answer: (RecurringGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var donation = try await donations.place(draft.gift)
        donation.recurringGift = id
        donation.date = now
        let made = RecurringGift(id, draft, first: donation, made: now, in: zone, .active)
        let refusal = try await donations.pledgeRefusal(of: draft.gift)
        return try await donations.give(donation, of: draft.gift, once: key, answer(made), refusal: refusal) {
            txn throws(TransactionError) in
            var gift = made
            try gift.wait(for: made.date, in: txn)
            try await txn.insert(gift)
            try await txn.publishChange(from: nil, to: gift)
        }
    }

    // MARK: Queries

    /// Returns a recurring gift, querying the gateway if its first payment, a repair or a card change is still processing.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if it has ended or belongs to another user; or ``TransactionError``.
    public func gift(_ id: RecurringGiftID, for user: UserID) async throws -> Stored<RecurringGift> {
        let found = try await find(id, user, services.database.snapshot())
        if let change = found.record.cardChange, change.status == .processing {
            guard await donations.payments?.monitor.admitPoll(by: .client, at: services.now) == true else {
                return found
            }
            _ = try await readSession(change.session, of: id, user)
            return try await find(id, user, services.database.snapshot())
        }
        guard found.record.awaitsDonorsPayment else { return found }
        let last = try await donations.donation(found.record.lastDonation, for: user, isPrivileged: false).record
        let latest = try await find(id, user, services.database.snapshot())
        var gift = latest.record
        if gift.awaitsDonorsPayment { gift.nextAction = last.nextAction }
        return Stored(gift, version: latest.version)
    }

    /// Returns whether this recurring gift of the user has ended, whoever ended it.
    package func hasEnded(_ id: RecurringGiftID, of user: UserID) async throws(TransactionError) -> Bool {
        let key = RecurringGiftKeys.gift(id, of: user)
        return try await services.database.snapshot().record(RecurringGift.self, at: key)?.record.status == .ended
    }

    /// Returns the recurring gifts of a donor and their guest users, newest first, omitting declined and ended ones.
    public func list(
        of user: UserID,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<Stored<RecurringGift>> {
        let snapshot = try await services.database.snapshot()
        return try await page.select(
            where: { $0.record.status != .declined && $0.record.status != .ended },
            in: { part throws(TransactionError) in
                try await snapshot.records(ofUserAndGuest: user, under: RecurringGiftKeys.gifts(of:), part)
            }
        )
    }

    /// Returns the latest donation of each recurring gift, in the same order, without querying the gateway.
    public func lastDonations(of gifts: [RecurringGift]) async throws(TransactionError) -> [Stored<Donation>] {
        try await services.database.snapshot().donations(gifts.map { ($0.lastDonation, $0.gift.donor) })
    }

    func find(
        _ id: RecurringGiftID,
        _ user: UserID,
        _ view: some RecordView
    ) async throws -> Stored<RecurringGift> {
        guard let found = try await view.record(RecurringGift.self, at: RecurringGiftKeys.gift(id, of: user)),
            found.record.status != .ended
        else { throw DomainError.notFound }
        return found
    }

    // MARK: Changing

    /// An update by the donor or by an organization. Nil fields are left unchanged.
    public struct Change: Sendable {
        /// True to resume, false to pause. Donations whose dates have passed during a pause are skipped.
        public var isActive: Bool?
        /// The time of the next donation. Later ones follow from it at the gift's interval.
        public var next: Instant?
        /// The new amount of a gift to one event, in minor units.
        package var amount: Int64?
        /// The new amounts. The events must stay the same.
        package var allocations: [Gift.Allocation]?

        public init(isActive: Bool? = nil, next: Instant? = nil) {
            self.isActive = isActive
            self.next = next
        }
    }

    /// Pauses, resumes or reschedules a recurring gift, or changes its amounts. A payment in progress is not affected.
    ///
    /// - Parameter version: The version that the donor last read.
    /// - Throws: ``DomainError``: `not-found`, `precondition-failed`, `invalid`, `illegal-transition`, `event-closed`,
    ///   `new-card-needed`, `dispute-open`; or ``TransactionError``.
    public func change(
        _ id: RecurringGiftID,
        _ change: Change,
        seen version: Timestamp,
        by user: UserID
    ) async throws -> Stored<RecurringGift> {
        try await edit(id, of: user, seen: version) { gift, txn in try await apply(change, to: &gift, in: txn) }
    }

    /// Commits a donor's change, unless the gift has changed since they read it.
    func edit(
        _ id: RecurringGiftID,
        of user: UserID,
        seen version: Timestamp,
        _ change: (inout RecurringGift, Transaction) async throws -> Void
    ) async throws -> Stored<RecurringGift> {
        let committed = try await services.database.transact { txn -> Stored<RecurringGift> in
            let found = try await find(id, user, txn)
            guard found.version == version else { throw DomainError.stale }
            var gift = found.record
            try await change(&gift, txn)
            if gift == found.record { return found }
            try await txn.update(gift, replacing: found.record)
            return Stored(gift, version: .zero)
        }
        let gift = committed.value.record
        let known = committed.value.version
        return Stored(gift, version: known == .zero ? committed.timestamp : known)
    }

    private func apply(_ change: Change, to gift: inout RecurringGift, in txn: Transaction) async throws {
        if change.isActive == nil, change.next == nil, change.amount == nil, change.allocations == nil { return }
        try gift.requireStarted()
        let now = try await txn.now()
        let amounts = gift.gift.allocations
        try changeAmounts(change, of: &gift, in: txn)
        if gift.gift.allocations != amounts { try gift.notify(.amountChanged, now, at: now, in: txn) }
        try Self.check(change.next, isActive: change.isActive ?? (gift.status == .active), at: now)
        if change.isActive == false {
            // The organization must not resume what the donor has paused too.
            if gift.pauseReason == .organizer { gift.pauseReason = .donor }
            try gift.pause(.donor, at: now, in: txn)
        } else if change.isActive == true {
            if !gift.withheld.isEmpty { try gift.revise(in: txn) { $0.clearPauses(of: $0.withheld) } }
            if gift.status == .paused {
                guard try await installment(of: gift, in: txn).gift != nil else { throw DomainError.noOpenShare }
                try await resume(&gift, in: txn)
            }
        }
        guard let next = change.next else { return }
        gift.failures = 0
        gift.zone = try await txn.scheduleZone(of: gift.gift, at: txn.level)
        gift.day = gift.zone.date(at: next).day
        try gift.wait(for: next, in: txn)
    }

    /// Resumes a paused gift, unless its card must not be charged.
    func resume(_ gift: inout RecurringGift, in txn: Transaction) async throws {
        guard gift.stopCause != .cardUnusable else { throw DomainError.newCardNeeded }
        if try await txn.hasOpenDispute(gift) { throw DomainError.disputeOpen }
        try gift.resume(at: await txn.now(), in: txn)
    }

    private static func check(_ next: Instant?, isActive: Bool, at now: Instant) throws(DomainError) {
        guard let next else { return }
        guard isActive else {
            throw .invalid("/nextAt", "paused", "must be absent while the recurring donation is paused")
        }
        guard next > now, next <= now.advanced(by: horizon) else {
            throw .invalid("/nextAt", "out-of-range", "must be in the future, and at most a year ahead")
        }
    }

    /// Ends a recurring gift permanently, and confirms that to the donor. Idempotent. A payment in progress is not
    /// affected, except that it is cancelled if it still waits at the gateway's checkout.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if it belongs to another user; or ``TransactionError``.
    public func end(_ id: RecurringGiftID, by user: UserID) async throws {
        let key = RecurringGiftKeys.gift(id, of: user)
        _ = try await services.database.transact { txn in
            guard let old = try await txn.record(RecurringGift.self, at: key)?.record else {
                throw DomainError.notFound
            }
            var gift = old
            try await end(&gift, in: txn)
            if gift != old { try await txn.update(gift, replacing: old) }
            guard old.isRunning, try await !txn.isErased(user) else { return }
            try gift.notify(.endedByDonor, services.now, at: services.now, in: txn)
        }
    }

    func end(_ gift: inout RecurringGift, in txn: Transaction) async throws {
        let status = gift.status
        guard try gift.take(.end) else { return }
        if status == .active { gift.invalidateTimer() }
        if gift.undecided != nil { try await closeCheckout(of: gift, in: txn) }
        // A payment in progress still needs the card, which is then deleted once the payment is decided.
        if let card = gift.card, gift.undecided == nil {
            try txn.schedule(CardDeletion(card, of: gift.id), at: Home(namedBy: gift.id), due: services.now)
        }
    }

    /// Closes the gateway's page if the last donation is still waiting for the donor there.
    private func closeCheckout(of gift: RecurringGift, in txn: Transaction) async throws(TransactionError) {
        let donor = gift.gift.donor
        let last = try await txn.donation(gift.lastDonation, of: donor)?.record
        guard let last, let payment = try await txn.payment(of: last), payment.checkout != nil else { return }
        try await Payments.abandon(payment.id, of: donor, at: services.now, in: txn)
    }
}

extension Transaction {
    /// Returns the recurring gift of a donation that the donor has begun, with the URL at which they must act.
    func recurringGift(awaiting donation: Donation) async throws(TransactionError) -> RecurringGift {
        guard let id = donation.recurringGift, var gift = try await recurringGift(id, of: donation.donor)?.record else {
            throw .unreadable("a recurring gift was begun and has no record")
        }
        gift.nextAction = donation.nextAction
        return gift
    }
}

extension DomainError {
    static let noOpenShare = DomainError(
        .conflict,
        "event-closed",
        "Its events accept no recurring donations now, or the remaining shares are too small for a card payment."
    )
}
