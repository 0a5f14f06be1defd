package import DomainCore
package import DomainDonations
import DomainPayments
import KVStore

/// Replacing the card of a recurring gift. The old card stays in use until the gateway has saved the new one. The new
/// card resumes a gift that has lapsed because its payments failed.
extension RecurringGifts {
    /// How long a session is polled if the gateway never says how it ended.
    private static let cardChangeTimeout = Duration.days(3)

    /// Opens a page on which the donor enters a new card. It replaces the present card or the wallet, and any page that
    /// was opened before.
    ///
    /// - Returns: The outcome. Refusal: `illegal-transition`.
    /// - Throws: ``DomainError``: `not-found`, `invalid`; ``GatewayUnavailable``; or
    ///   ``TransactionError``.
    package func changeCard(
        _ id: RecurringGiftID,
        returnURL: String,
        by user: UserID,
        once key: RequestKey?,
        answer: (RecurringGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let known = try await find(id, user, services.database.snapshot()).record
        let session: Result<CardChange, any Error>
        // A replay must get its recorded outcome, so the error is thrown only within the request.
        do { session = .success(try await openSession(for: known, returnURL)) } catch { session = .failure(error) }
        if case .failure(let error) = session {
            guard let key, try await services.database.snapshot().get(key.place.bytes) != nil else { throw error }
        }
        let number = try await services.ids.mint(1)[0]
        return try await Requests(services).run(key, .init(.cardChange, id)) { txn in
            guard case .success(let opened) = session else { throw DomainError.stale }
            let old = try await find(id, user, txn).record
            var gift = old
            try gift.requireStarted()
            gift.cardChange = opened
            try await txn.update(gift, replacing: old)
            txn.put(RecurringGiftIndexEntry(gift), at: RecurringGiftKeys.cardChange(opened.session))
            let job = CardChangeJob(gift, session: opened.session, number: number)
            try txn.schedule(job, at: Home(namedBy: id), due: services.now.advanced(by: .seconds(10)))
            return answer(gift)
        }
    }

    private func openSession(for gift: RecurringGift, _ returnURL: String) async throws -> CardChange {
        guard let payments = donations.payments else {
            throw DomainError.invalid("/source/type", "unsupported-source", Payments.missingGateway)
        }
        try gift.requireStarted()
        var faults = ValidationErrorCollector()
        try payments.check(
            gift.gift.total,
            by: .checkout(returnURL: returnURL),
            source: "/source/type",
            amount: "/source/type",
            currency: "/source/type",
            &faults
        )
        try faults.finish()
        let screening = try await payments.admit(gift.gift.donor, as: gift.gift.guest)
        try await prepareCardPage(for: gift)
        // The callback of a decline names no session, and a gift is stored under its donor.
        let reference = "\(gift.id)/\(gift.gift.donor)"
        var request = CheckoutRequest(.setup(reference: reference, gift.gift.currency), successURL: returnURL)
        request.description = "Gala recurring donation \(gift.id)"
        request.customer = gift.card?.customer
        switch await payments.createSession(request, for: gift.gift.donor, timeout: payments.answerTime) {
        case .success(let session): return CardChange(session: session.id, url: session.url, screening: screening)
        case .failure(let error) where error.kind == .rejected:
            throw DomainError.invalid("/source/returnUrl", "invalid", error.message)
        case .failure: throw GatewayUnavailable("The payment gateway cannot open its card page now.")
        }
    }

    /// Prepares for a page that saves a card for the gift.
    ///
    /// A lost charge is usually found among those of the card's customer. Without that customer, a page that the store has
    /// lost may have created a new one, whose charges only the account's own list shows.
    func prepareCardPage(for gift: RecurringGift) async throws {
        guard let payments = donations.payments else { return }
        if let card = gift.card, try await payments.prepareCustomer(of: card) { return }
        try await reconciliation.catchUp()
    }

    /// Handles a callback about a session. Sessions that change no card are ignored.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    package func heard(ofSession id: String) async throws {
        let key = RecurringGiftKeys.cardChange(id)
        guard let entry = try await services.database.snapshot().record(RecurringGiftIndexEntry.self, at: key)?.record
        else { return }
        if case .failure(let error) = try await readSession(id, of: entry.gift, entry.donor) {
            throw GatewayUnavailable(error.message)
        }
    }

    /// Counts a card that was declined on a card change's page, and closes the page once a limit is reached.
    ///
    /// - Parameters:
    ///   - reference: The reference that the page was opened with.
    ///   - event: The id of the callback's event.
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    package func heard(ofDeclineFor reference: String, ledger: String, event: String, at time: Instant) async throws {
        let parts = reference.split(separator: "/").map(String.init)
        guard parts.count == 2, let id = RecurringGiftID(parts[0]), let donor = UserID(parts[1]),
            let payments = donations.payments, try await payments.ledger.owns(ledger)
        else { return }
        let key = RecurringGiftKeys.gift(id, of: donor)
        guard
            let change = try await services.database.snapshot().record(RecurringGift.self, at: key)?.record.cardChange,
            try await payments.countDecline(for: id.rawValue, of: donor, change.screening, event: event, at: time)
        else { return }
        _ = try await services.database.transact { txn in
            guard let old = try await txn.record(RecurringGift.self, at: key)?.record,
                old.awaitsCard(from: change.session)
            else { return }
            var gift = old
            gift.cardChange?.end(as: .expired)
            try await txn.update(gift, replacing: old)
        }
        // If this fails, the change's job closes the page.
        let gateway = try await payments.matchingGateway()
        _ = await payments.send { await gateway.expireSession(change.session, attempt: $0, timeout: .seconds(5)) }
    }

    /// Reads a session and, if it has ended and is still the gift's, applies it.
    func readSession(
        _ id: String,
        of gift: RecurringGiftID,
        _ donor: UserID
    ) async throws -> GatewayResponse<CheckoutSession> {
        guard let payments = donations.payments, let gateway = try? await payments.matchingGateway() else {
            return .failure(GatewayError(.unsupported, "This node has no payment gateway of the ledger's mode."))
        }
        let response = await payments.observed(gateway.fetchSession(id, timeout: payments.answerTime))
        guard case .success(let session) = response, session.status == .complete || session.status == .expired else {
            return response
        }
        let key = RecurringGiftKeys.gift(gift, of: donor)
        let number = try await services.ids.mint(1)[0]
        _ = try await services.database.transact { txn in
            guard let old = try await txn.record(RecurringGift.self, at: key)?.record, old.awaitsCard(from: id)
            else { return }
            var gift = old
            gift.cardChange?.end(as: session.keptCard == nil ? .expired : .succeeded)
            if let card = session.keptCard { try await gift.replaceCard(with: card, number, at: txn.now(), in: txn) }
            try await txn.update(gift, replacing: old)
        }
        return response
    }

    var cardChangeHandler: JobHandler {
        JobHandler.call(
            CardChangeJob.self,
            limit: 4,
            { job, _ in try await finish(job) },
            conclude: { job, result, run, txn in
                let age = run.now.duration(since: run.firstTry)
                guard result == .done else {
                    let delay = Duration.seconds(min(max(age.components.seconds / 4, 10), 300))
                    return age > Self.cardChangeTimeout ? .dead : .again(after: delay)
                }
                txn.delete(RecurringGiftKeys.cardChange(job.session))
                return .over
            }
        )
    }

    private func finish(_ job: CardChangeJob) async throws -> CallResult {
        let response = try await readSession(job.session, of: job.gift, job.donor)
        guard case .success(let session) = response, let payments = donations.payments,
            let gateway = payments.gateway
        else { return .refusedForNow(reason: "The session cannot be read.") }
        let key = RecurringGiftKeys.gift(job.gift, of: job.donor)
        let gift = try await services.database.snapshot().record(RecurringGift.self, at: key)?.record
        switch session.status {
        case .expired: return .done
        case .open, .processing:
            if gift?.awaitsCard(from: job.session) != true {
                _ = await payments.send { await gateway.expireSession(job.session, attempt: $0, timeout: .seconds(10)) }
            }
            return .refusedForNow(reason: "The card page has not been closed yet.")
        case .complete:
            // A card that the gift has adopted is deleted when it is replaced, or when the gift ends.
            guard let card = session.keptCard, gift?.card != card else { return .done }
            let result = GatewayResult(await gateway.detachCard(card, timeout: .seconds(10)))
            guard case .unknown(let reason) = result else { return .done }
            return .refusedForNow(reason: reason)
        }
    }
}

extension RecurringGift {
    /// How long an old card is kept for a payment in progress. No confirmation is sent later than that.
    private static let cardGracePeriod = Duration.hours(1)

    /// Uses a new card from now on, and resumes the gift if it has lapsed and the card can pay it.
    ///
    /// - Parameter number: A unique number for the job that deletes the old card.
    mutating func replaceCard(
        with new: KeptCard,
        _ number: UInt64,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        if let old = card, old != new {
            let due = now.advanced(by: undecided == nil ? .zero : Self.cardGracePeriod)
            try txn.schedule(CardDeletion(old, of: id, number: number), at: Home(namedBy: id), due: due)
        }
        try revise(in: txn) {
            $0.card = new
            $0.isFromCard = true
        }
        if stopCause == .cardUnusable { stopCause = try await txn.hasOpenDispute(self) ? .disputed : nil }
        if hasLapsed, !isTooSmall { try resume(at: now, in: txn) }
    }

    fileprivate func awaitsCard(from session: String) -> Bool {
        status != .ended && cardChange?.session == session && cardChange?.status == .processing
    }

    /// Throws unless the first donation was paid and the gift has not ended.
    func requireStarted() throws(DomainError) {
        guard isRunning else { throw .illegalTransition(from: status.name, possible: []) }
    }
}
