public import DomainCore
import DomainEvents
import DomainLedger
import KVStore

extension Reservations {
    /// Pays for held places from the holder's wallet. One commit moves the money, issues the tickets and ends the hold.
    ///
    /// - Parameters:
    ///   - hasSource: Whether the request names the wallet as its source. Free places need no source.
    ///   - answer: Builds the response.
    /// - Returns: The outcome. Refusals: `insufficient-funds`, `already-paid`, `payment-in-progress`,
    ///   `attendees-missing`, `balance-limit`, or `event-closed` if the event was cancelled or an admin has hidden it.
    ///   A hold can still be paid after the event was closed, unless the same payment includes a gift.
    /// - Throws: ``DomainError``: `not-found`, also for another user's reservation; `hold-expired`; `invalid` if the
    ///   source is missing; or ``TransactionError``.
    public func pay(
        _ id: ReservationID,
        fromWallet hasSource: Bool,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await pay(id, fromWallet: hasSource, as: nil, once: key, answer: answer)
    }

    /// Pays for held places from the wallet, or issues the free places of a guest.
    ///
    /// - Parameter guest: The caller's visit, if they are a guest. Its email address must be confirmed.
    package func pay(
        _ id: ReservationID,
        fromWallet hasSource: Bool,
        as guest: GuestMark?,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let user = key.caller
        let reservationKey = TicketKeys.reservation(id, of: user)
        let (found, foundAt) = try await payable(id, of: user)
        guard hasSource || found.record.total.amount == 0 else {
            throw DomainError.invalid("/source", "missing", "is required: the places cost \(found.record.total)")
        }
        let homes = Array(repeating: Home(of: found.record.event), count: Int(found.record.places) + 1)
        let ids = try await services.ids.mint(at: homes).sorted()
        var offer = try await offer(of: found.record)
        try await admitWithoutCard(found.record, guest, offer)
        // The first attempt uses the known record and checks its version. Retries read it again.
        var known: Stored<Reservation>? = found
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.reservationChange, id)) { txn in
            let (stored, now): (Stored<Reservation>, Instant)
            if let first = known {
                stored = first
                now = foundAt
                txn.check(reservationKey.bytes, .hasVersion(first.version))
                known = nil
            } else {
                guard let again = try await txn.record(Reservation.self, at: reservationKey) else {
                    throw DomainError.notFound
                }
                stored = again
                now = try await txn.now()
            }
            let (reservation, tickets) = try await sell(stored.record, ids, offer, at: now, in: txn)
            let shown = tickets.map { context.shown($0, to: user, offer.sales) }
            return .concluded(
                .answered(
                    answer(VisibleReservation(reservation: reservation, status: reservation.status, tickets: shown))
                )
            )
        } explaining: { reason, refused in
            if refused == TicketKeys.sales(of: found.record.event).bytes {
                offer = try await self.offer(of: found.record, insteadOf: offer.version)
                return nil
            }
            guard reason == .boundReached else { return nil }
            let isWallet = LedgerAccount.wallet(user).hasBalance(at: refused)
            return isWallet
                ? DomainError(.conflict, "insufficient-funds", "The wallet balance is too low.")
                : DomainError(.conflict, "balance-limit", "The amount exceeds the event's balance limit.")
        }
        return try runResult.concluded()
    }

    /// Returns a reservation, and the time against which the end of its hold is checked.
    ///
    /// A refused request commits no version check, so it would not notice a stale record. A cached record is therefore
    /// used only if nothing in it could cause a refusal.
    private func payable(_ id: ReservationID, of user: UserID) async throws -> (Stored<Reservation>, Instant) {
        let now = try await context.now()
        if let recent = context.recentHolds.take(id, of: user, at: now),
            let sales = try await context.offers.offer(of: recent.record.event, insteadOf: nil)?.sales,
            sales.status == .open, recent.record.hasAnswers(for: sales)
        {
            return (recent, now)
        }
        let snapshot = try await services.database.snapshot()
        guard let found = try await snapshot.record(Reservation.self, at: TicketKeys.reservation(id, of: user)) else {
            throw DomainError.notFound
        }
        return (found, snapshot.timestamp.instant)
    }

    func offer(of reservation: Reservation, insteadOf stale: Timestamp? = nil) async throws -> Offer {
        guard let offer = try await context.offers.offer(of: reservation.event, insteadOf: stale) else {
            throw TransactionError.unreadable("places of event \(reservation.event) are held, and it sells none")
        }
        // A refused request commits no version check, so cached questions must not cause a refusal. Read them again.
        if stale == nil, !reservation.hasAnswers(for: offer.sales) {
            return try await self.offer(of: reservation, insteadOf: offer.version)
        }
        return offer
    }

    /// Moves the money from the wallet, marks the reservation as paid and writes its tickets.
    ///
    /// - Parameter ids: One id for the transfer, followed by one per ticket.
    private func sell(
        _ held: Reservation,
        _ ids: [UInt64],
        _ offer: Offer,
        at now: Instant,
        in txn: Transaction
    ) async throws -> (Reservation, [Ticket]) {
        try held.requireHold(at: now)
        try await offer.requirePayable(in: txn)
        try held.requireAnswers(for: offer.sales)
        var reservation = held
        reservation.payment = nil
        reservation.guest?.isConfirmed = true
        try reservation.releaseClient(buyingFrom: offer.sales, at: now, in: txn)
        if held.total.amount > 0 {
            let transfer = Transfer(
                id: TransferID(ids[0]),
                from: .wallet(held.holder),
                to: .eventSales(held.event),
                held.total,
                .ticketSale,
                reference: held.id.rawValue
            )
            try Ledger.post(transfer, in: txn)
            reservation.sale = transfer.id
        }
        if let donation = try await includedDonation(of: held) {
            try await include(donation, in: &reservation, paidBy: nil, in: txn)
        }
        let tickets = reservation.makeTickets(ids.dropFirst().map { TicketID($0) })
        try reservation.take(.pay)
        try await txn.save(reservation, replacing: held)
        try await reservation.sell(tickets, services, in: txn)
        try reservation.scheduleAddedGift(paidBy: nil, at: services.now, in: txn)
        return (reservation, tickets)
    }
}

extension Reservation {
    /// Throws unless the places are still held, so that they can be paid for or released.
    func requireHold(at now: Instant) throws(DomainError) {
        switch status(at: now) {
        case .held: return
        case .processing: throw .paymentInProgress
        case .paid, .refunded: throw DomainError(.conflict, "already-paid", "The reservation is already paid.")
        case .expired, .released: throw DomainError(.gone, "hold-expired", "The places are not held any more.")
        case .cancelled: throw .salesClosed(.cancelled)
        }
    }
}

extension Offer {
    /// Throws unless a payment for the event's places may begin. The commit fails if the offer is stale.
    func requirePayable(in txn: Transaction) async throws {
        guard sales.status != .cancelled else { throw DomainError.salesClosed(.cancelled) }
        // A draft is hidden too, but its staff orders can be paid.
        if sales.isHidden, try await txn.requiredEvent(sales.event).isHiddenByAdmin {
            throw DomainError(.conflict, "event-closed", "The event takes no payments at present.")
        }
        check(in: txn)
    }
}

extension DomainError {
    static let paymentInProgress = DomainError(
        .conflict,
        "payment-in-progress",
        "A payment has begun whose outcome is not known yet."
    )
}
