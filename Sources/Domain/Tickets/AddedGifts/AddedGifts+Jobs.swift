import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
import DomainNotifications
import DomainPayments
import KVStore

/// The handlers of ``AddedGiftStep`` and ``PurchaseCardDeletion``.
extension AddedGifts {
    private static let pollInterval = Duration.seconds(60)
    /// How long the deletion of a saved card is retried.
    private static let cardDeletionTimeout = Duration.days(3)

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
                    let result = GatewayResult(await gateway.detachCard(job.card, timeout: .seconds(10)))
                    guard case .unknown(let reason) = result else { return .done }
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
        let order = draft
        let payment = try await draft.payments.prepare(draft.order)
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

    /// Schedules the deletion of the saved card. If `failed` is set, that gift was not made: the buyer is notified, and
    /// the gift is removed from the reservation.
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
            reservation.addedGift = nil
            reservation.addedDonation = nil
            reservation.giftTaxDetails = []
            try await txn.save(reservation, replacing: old)
        }
    }
}
