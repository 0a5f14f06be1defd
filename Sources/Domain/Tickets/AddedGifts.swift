package import DomainCore
package import DomainDonations
internal import DomainEvents
internal import DomainLedger
package import DomainNotifications
internal import DomainPayments
internal import KVStore

/// Gifts that buyers add to a purchase of tickets.
///
/// The gift is a donation with its own receipt and refunds. It is either a part of the payment for the places (see
/// ``Reservation/includesGift``), or a second payment from the same wallet or card, which cannot fail the purchase:
///
///     purchase paid ──▶ donation begun ──▶ donation decided ──▶ the gateway deletes the card
package struct AddedGifts: Sendable {
    private static let pollInterval = Duration.seconds(60)
    /// How long the deletion of a saved card is retried.
    private static let cardDeletionTimeout = Duration.seconds(3 * 86_400)

    private let services: Services
    private let donations: Donations
    private let notifier: Notifier

    package init(_ services: Services, donations: Donations, notifications: NotificationSettings) {
        self.services = services
        self.donations = donations
        notifier = Notifier(settings: notifications)
    }

    /// Sets the gift that Gala makes when the buyer pays for the held places. The call is idempotent.
    ///
    /// - Parameters:
    ///   - amount: Minor units, or nil for no gift.
    ///   - inSamePayment: Whether one payment covers both the places and the gift.
    /// - Throws: ``DomainError``: `not-found`, `invalid`, `event-closed`, `upgrade-not-finished`, and the errors of a
    ///   payment for places that are no longer held; or ``TransactionError``.
    package func set(
        _ amount: Int64?,
        inSamePayment: Bool,
        taxDetails: TaxDetails? = nil,
        for id: ReservationID,
        by user: UserID
    ) async throws {
        let key = TicketKeys.reservation(id, of: user)
        _ = try await services.database.transact { txn in
            guard let old = try await txn.record(Reservation.self, at: key)?.record else {
                throw DomainError.notFound
            }
            var reservation = old
            (reservation.addedGift, reservation.includesGift) = (amount, inSamePayment && amount != nil)
            reservation.giftTaxDetails = amount == nil ? [] : [taxDetails].compactMap(\.self)
            guard reservation != old else { return }
            if taxDetails != nil, try await txn.isErased(user) { throw DomainError.notFound }
            let isOpen = try await txn.isOpenCause(reservation.event, in: reservation.currency)
            try check(amount, reservation, isOpen: isOpen, at: try await txn.now())
            try await txn.save(reservation, replacing: old)
        }
    }

    @inline(never) private func check(
        _ amount: Int64?,
        _ held: Reservation,
        isOpen: Bool,
        at now: Instant
    ) throws(DomainError) {
        try held.requireHold(at: now)
        guard let amount else { return }
        guard services.database.level >= (held.includesGift ? .twoPartCharges : .realMoney) else {
            throw .upgradeNotFinished
        }
        let limit = Money.greatestAmount - (held.includesGift ? held.total.amount : 0)
        guard amount >= 1, amount <= limit else {
            throw .invalid("/amount", "out-of-range", "must be from 1 to \(limit) minor units")
        }
        guard held.total.amount > 0 else { throw .invalid("/amount", "free-places", "needs places that are paid for") }
        guard isOpen else { throw .noDonations(to: held.event) }
        if held.giftTaxDetails.isEmpty { return }
        guard services.database.level >= .taxFacts else { throw .upgradeNotFinished }
        let gift = held.gift(of: amount)
        try gift.validate()
        try gift.validateDeclaration()
    }

    // MARK: Jobs

    var handlers: [JobHandler] {
        [
            JobHandler.commit(AddedGiftStep.self) { job, run in try await plan(job, run) },
            JobHandler.call(
                PurchaseCardDeletion.self,
                limit: 4,
                { job, _ in
                    guard let gateway = try? await donations.payments?.matchingGateway() else {
                        return .refusedForNow(reason: "This node has no payment gateway of the ledger's mode.")
                    }
                    // A refusal means that the gateway no longer has the card.
                    guard case .unknown(let reason) = await gateway.forget(job.card, patience: .seconds(10)) else {
                        return .done
                    }
                    return .refusedForNow(reason: reason)
                },
                conclude: { _, result, run, _ in
                    if result == .done { return .over }
                    let isLate = run.now.duration(since: run.firstTry) > Self.cardDeletionTimeout
                    return isLate ? .dead : .again(after: Self.pollInterval)
                }
            ),
        ]
    }

    private func plan(_ job: AddedGiftStep, _ run: JobRun) async throws -> JobChanges {
        guard let reservation = try await run.snapshot.record(Reservation.self, at: job.key)?.record else {
            throw RecordError("reservation \(job.reservation) is missing")
        }
        var card: KeptCard?
        if let id = job.payment {
            card = try await run.snapshot.payment(id, of: job.holder)?.record
                .keptCard
        }
        // A payment that came too late has bought no places.
        guard let amount = reservation.addedGift, !reservation.includesGift, reservation.isSold,
            reservation.payment == job.payment
        else {
            return try await finish(job, card, failed: nil, run)
        }
        let gift = reservation.gift(of: amount)
        if let id = reservation.addedDonation {
            let status = try await run.snapshot.donation(id, of: job.holder)?
                .record.status
            guard status == .processing else {
                return try await finish(job, card, failed: status == .declined ? gift : nil, run)
            }
            return { txn in try txn.schedule(job.next, at: run.home, due: run.now.advanced(by: Self.pollInterval)) }
        }
        let isOpen = try await run.snapshot.isOpenCause(reservation.event, in: gift.currency)
        let isErased = try await run.snapshot.isErased(job.holder)
        if isOpen, !isErased,
            let writes = try await job.payment == nil ? fromWallet(gift, job, run) : from(card, gift, job, run)
        {
            return writes
        }
        return try await finish(job, card, failed: gift, run)
    }

    /// Plans the gift from the buyer's wallet, or returns nil if the balance is too low. If the balance drops before
    /// the commit, the commit is refused and the job is retried.
    private func fromWallet(_ gift: Gift, _ job: AddedGiftStep, _ run: JobRun) async throws -> JobChanges? {
        let balance = try await run.snapshot.balance(of: .wallet(gift.donor), gift.currency)
        guard balance >= gift.total.amount else { return nil }
        let ids = try await services.ids.mint(at: [Home(of: gift.donor), Home(of: gift.allocations[0].event)])
        let donation = Donation(ids, gift)
        return { txn in
            try donations.write(donation, in: txn)
            try await link(donation, job, in: txn)
        }
    }

    /// Plans the charge of the gift to the saved card, or returns nil if the card cannot be charged.
    private func from(_ card: KeptCard?, _ gift: Gift, _ job: AddedGiftStep, _ run: JobRun) async throws -> JobChanges?
    {
        guard let card, donations.payments?.gateway?.fault(in: gift.total) == nil else { return nil }
        // The cluster from which the data was copied may already have charged the card.
        let copied = try await run.snapshot.record(Effects.Setting.self, at: Effects.key)?.record.copiedUntil
        if let copied, run.writtenAt.instant <= copied { return { _ in } }
        var draft = try await donations.order(gift, by: .token(card.method, returnURL: nil))
        draft.order.keptCard = card
        draft.order.occurrence = .init(of: job.reservation, at: Instant(milliseconds: 0))
        try await donations.openCauses(of: draft.donation)
        let (order, payment) = (draft, try await draft.payments.prepare(draft.order))
        return { txn in
            try await order.payments.insert(payment, in: txn)
            try donations.hold(order.donation, paidBy: payment, in: txn)
            try await link(order.donation, job, in: txn)
            try txn.schedule(job.next, at: run.home, due: run.now.advanced(by: Self.pollInterval))
        }
    }

    private func link(_ donation: Donation, _ job: AddedGiftStep, in txn: Transaction) async throws {
        guard let old = try await txn.record(Reservation.self, at: job.key)?.record else { return }
        var reservation = old
        reservation.addedDonation = donation.id
        try await txn.save(reservation, replacing: old)
    }

    /// Schedules the deletion of the saved card, and notifies the buyer if their gift was not made.
    private func finish(
        _ job: AddedGiftStep,
        _ card: KeptCard?,
        failed: Gift?,
        _ run: JobRun
    ) async throws -> JobChanges {
        let notify: JobChanges?
        if let failed {
            let event = try await run.snapshot.storedEvent(failed.allocations[0].event)
            let message = Notifier.Message(
                user: job.holder,
                notice: Notices.addedGiftFailed,
                subject: NoticeSubject("reservation", job.reservation.rawValue),
                facts: [
                    NoticeArgument("amount", .money(failed.total)),
                    NoticeArgument("event", .text(event?.record.details.name ?? "")),
                ],
                cause: .recipient
            )
            notify = try await notifier.notify(message, run)
        } else {
            notify = nil
        }
        return { txn in
            if let card, let payment = job.payment {
                try txn.schedule(PurchaseCardDeletion(card, of: payment), at: run.home, due: run.now)
            }
            guard let notify else { return }
            try await notify(txn)
            guard let old = try await txn.record(Reservation.self, at: job.key)?.record else { return }
            var reservation = old
            (reservation.addedGift, reservation.addedDonation, reservation.giftTaxDetails) = (nil, nil, [])
            try await txn.save(reservation, replacing: old)
        }
    }
}

/// Begins the gift that was added to a purchase, or waits for the gateway's decision on the gift.
struct AddedGiftStep: Job {
    static let kind = JobKind(154, "added-gift")
    let reservation: ReservationID
    let holder: UserID
    /// The card payment for the places, or nil if the wallet paid.
    let payment: PaymentID?
    private(set) var revision: UInt64 = 0
    var subject: UInt64 { payment?.rawValue ?? reservation.rawValue }
    var unknownFields = UnknownFields()

    var key: DomainKey { TicketKeys.reservation(reservation, of: holder) }

    var next: AddedGiftStep {
        var job = self
        job.revision += 1
        return job
    }

    init(_ reservation: Reservation, paidBy payment: PaymentID?) {
        self.reservation = reservation.id
        holder = reservation.holder
        self.payment = payment
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
        payment = try reader.id(ifPresent: 3)
        revision = try reader.number(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
        writer.id(3, payment)
        writer.number(4, revision)
    }
}

/// Deletes the card that the gateway saved for an added gift.
struct PurchaseCardDeletion: Job {
    static let kind = JobKind(155, "purchase-card-deletion")
    let payment: PaymentID
    let card: KeptCard
    var subject: UInt64 { payment.rawValue }
    var unknownFields = UnknownFields()

    init(_ card: KeptCard, of payment: PaymentID) {
        self.payment = payment
        self.card = card
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        card = try reader.record(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.record(2, card)
    }
}

extension Reservation {
    /// Schedules the job for a gift that is a second payment. The caller is the transaction that takes the money for
    /// the places.
    func scheduleAddedGift(paidBy payment: Payment?, at now: Instant, in txn: Transaction) throws(TransactionError) {
        guard addedGift != nil && !includesGift || payment?.keepsCard == true else { return }
        try txn.schedule(AddedGiftStep(self, paidBy: payment?.id), at: Home(of: holder), due: now)
    }
}

extension Notices {
    static let addedGiftFailed = Notice(
        154,
        "added-gift-failed",
        .receipts,
        [
            .english: .init(
                "Your gift of {amount} was not made",
                "The gift that you added to your tickets for {event} could not be made. You were not charged for "
                    + "it. Your tickets are not affected."
            ),
            .german: .init(
                "Ihre Spende von {amount} wurde nicht ausgeführt",
                "Die Spende zu Ihren Tickets für {event} konnte nicht ausgeführt werden. Dafür wurde kein Geld abgebucht. "
                    + "Ihre Tickets sind nicht betroffen."
            ),
            .spanish: .init(
                "Su donación de {amount} no se ha realizado",
                "No se ha podido realizar la donación que añadió a sus entradas para {event}. No se ha cobrado nada por "
                    + "ella. Sus entradas no se ven afectadas."
            ),
            .french: .init(
                "Votre don de {amount} n'a pas été effectué",
                "Le don ajouté à vos billets pour {event} n'a pas pu être effectué. Rien n'a été débité pour ce don. Vos "
                    + "billets ne sont pas concernés."
            ),
        ]
    )
    .exempt(.recipient)
}

extension Reservation {
    /// Returns the price of the places plus `gift`, which is in minor units.
    package func total(withGift gift: Int64?) -> Money { Money(total.amount + (gift ?? 0), currency) }
}
