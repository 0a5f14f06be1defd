public import DomainCore
import DomainEvents
import DomainPayments
import KVStore

/// Holds places for users and sells them.
///
///     reserve     takes free places for the duration of the hold                one commit without reads
///     pay         moves the money, issues tickets, cancels the hold's timer     one commit, usually without reads
///     expire      frees the places, by a timer in the user's home               one commit for many holds
///
/// Free places are tracked by one counter per ticket type and one for the event. Both have a floor of zero, so places
/// are never oversold. Decrements of a counter do not conflict, so buyers do not block each other. A reservation does
/// read if the event's ``Offer`` is not cached, if it has a promo code, or if it is a guest's.
///
/// A reservation and its timer are stored with the buyer, and tickets with the event, so most holds and payments commit
/// in two partitions. Storing reservations with the event would let a hold commit in one round, but all buyers of a
/// popular event would write to one partition, and the wallet would still be elsewhere. A record for each seat would
/// take hundreds of times as many keys. A queue in front of each event would have to be replicated, and would add
/// latency when nobody contends.
public struct Reservations: Sendable {
    let context: TicketContext

    var services: Services { context.services }

    init(_ context: TicketContext) { self.context = context }

    // MARK: Reserving

    /// Holds all requested places or none. If the total price is zero, they are sold immediately, unless the event asks
    /// for names or answers.
    ///
    /// - Parameter answer: Builds the response.
    /// - Returns: The outcome. Refusals: `sold-out`, `not-on-sale`, `event-closed`, `limit-reached`, `promo-exhausted`.
    /// - Throws: ``DomainError`` `invalid` if the draft fails validation, or ``TransactionError``.
    public func reserve(
        _ draft: ReservationDraft,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await reserve(draft, as: nil, once: key, answer: answer)
    }

    /// Holds all requested places or none, optionally for a guest or as a replacement of an earlier hold.
    ///
    /// - Parameters:
    ///   - guest: The caller's visit, if they are a guest. Free places are then only held until the guest has confirmed
    ///     their address, and the request can also be refused with `too-many-unconfirmed`.
    ///   - replaced: A hold of the caller at the same event. The same commit releases it, so a refusal leaves it
    ///     unchanged. The new hold ends no later than the replaced one, so that changing a hold does not extend it.
    package func reserve(
        _ draft: ReservationDraft,
        as guest: GuestMark?,
        replacing replaced: Reservation? = nil,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try draft.validate(context.settings)
        let user = key.caller
        let id = ReservationID(try await services.ids.mint(at: [Home(of: user)])[0])
        var plan = try await self.plan(draft, id, for: user, guest, replacing: replaced, insteadOf: nil)
        var isFirstPlan = true
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.reservation, id)) { txn in
            let plan = try plan.get()
            if let replaced { try await release(replaced, for: plan.reservation, in: txn) }
            try await write(plan, in: txn)
            return .concluded(.answered(answer(plan.shown(context))))
        } explaining: { _, refusedKey in
            let refusal = Self.refusal(at: refusedKey)
            if refusal == .promoExhausted {
                return try await PromoCodes(context).refusal(of: draft, replacing: replaced)
            }
            guard refusal == nil || refusal == .limitReached else { return refusal }
            // The offer may be stale. That also applies to `limit-reached`: the partition that counts the user's places
            // cannot know that the limit has changed. Plan again with the current offer.
            let version = try? plan.get().offer.version
            isFirstPlan = false
            plan = try await self.plan(draft, id, for: user, guest, replacing: replaced, insteadOf: version)
            return version == (try? plan.get().offer.version) ? refusal : nil
        }
        // Cache the hold only if there was a single plan. After a second plan, the commit that succeeded may still be
        // that of the first plan, whose outcome was unknown.
        if !runResult.isReplay, runResult.subject != nil, isFirstPlan, case .success(let plan) = plan {
            context.recentHolds.insert(Stored(plan.reservation, version: runResult.at))
        }
        return try runResult.concluded()
    }

    /// A prepared reservation, with everything that its commit writes.
    private struct Plan {
        let offer: Offer
        let reservation: Reservation
        /// The tickets that are issued at once. Empty unless the total price is zero.
        let tickets: [Ticket]
        let promoCode: PromoCode?
        var clientClaims: [PlaceClaim] = []

        func shown(_ context: TicketContext) -> VisibleReservation {
            VisibleReservation(
                reservation: reservation,
                status: reservation.status,
                tickets: tickets.map { context.shown($0, to: reservation.holder, offer.sales) }
            )
        }
    }

    /// Prices a draft and prepares everything that its commit writes.
    ///
    /// - Parameter stale: The version of an offer known to be out of date.
    /// - Returns: The plan, or the reason for refusing. The reason is not thrown, because a replayed request must get
    ///   its recorded outcome instead.
    private func plan(
        _ draft: ReservationDraft,
        _ id: ReservationID,
        for user: UserID,
        _ guest: GuestMark?,
        replacing replaced: Reservation?,
        insteadOf stale: Timestamp?
    ) async throws -> Result<Plan, DomainError> {
        do {
            let now = try await context.now()
            let (offer, wanted) = try await offered(draft, insteadOf: stale, at: now)
            let promoCode = try await self.promoCode(draft)
            let step = context.payments.step(of: offer.sales.currency)
            let items = try promoCode?.discounted(wanted, step: step, at: now) ?? wanted
            let seconds = draft.holdSeconds ?? holdSeconds(of: items, for: guest)
            let expires = now.advanced(by: .seconds(seconds))
            var reservation = Reservation(
                id: id,
                of: user,
                to: draft.event,
                items,
                offer.sales.currency,
                made: now,
                expires: min(expires, replaced?.expires ?? expires)
            )
            reservation.promoCode = promoCode.map { PromoCode.keyText($0.code) }
            reservation.guest = guest
            let counts = try await HoldCounts(for: reservation, offer, services.database)
            if counts.exceedsLimitPerUser {
                try await requireGuestLimit(reservation, guest, offer, replacing: replaced)
            }
            guard reservation.total.amount <= Money.greatestAmount else {
                let limit = "must cost at most \(Money.greatestAmount) minor units in total"
                throw DomainError.invalid("/items", "out-of-range", limit)
            }
            // Free places are issued at once, unless a guest must confirm them or the organizer has questions. In those
            // cases they are held like places with a price.
            guard reservation.total.amount == 0, !reservation.needsConfirmation, offer.sales.questions?.isEmpty ?? true
            else {
                let claims = counts.claimForClient(&reservation, replacing: replaced)
                return .success(
                    Plan(
                        offer: offer,
                        reservation: reservation,
                        tickets: [],
                        promoCode: promoCode,
                        clientClaims: claims
                    )
                )
            }
            let tickets = try await makeTickets(of: &reservation)
            return .success(Plan(offer: offer, reservation: reservation, tickets: tickets, promoCode: promoCode))
        } catch let error as DomainError {
            return .failure(error)
        }
    }

    /// Returns the event's offer and the draft's items priced from it.
    ///
    /// A cached offer never causes a refusal by itself. It may predate a change that allows the sale, and a refusal
    /// commits no version check that would detect this.
    private func offered(
        _ draft: ReservationDraft,
        insteadOf stale: Timestamp?,
        at now: Instant
    ) async throws -> (Offer, [Reservation.Item]) {
        guard let offer = try await context.offers.offer(of: draft.event, insteadOf: stale) else {
            throw try await missingOfferError(draft.event)
        }
        if let items = try? Self.items(draft, offer, at: now) { return (offer, items) }
        guard let latest = try await context.offers.offer(of: draft.event, insteadOf: offer.version) else {
            throw try await missingOfferError(draft.event)
        }
        return (latest, try Self.items(draft, latest, at: now))
    }

    private func promoCode(_ draft: ReservationDraft) async throws -> PromoCode? {
        guard let text = draft.promoCode else { return nil }
        let snapshot = try await services.database.snapshot()
        // The node's estimate of the time can be earlier than the commit that ended the code.
        guard let code = try await snapshot.promoCode(text, of: draft.event),
            !code.hasEnded(at: snapshot.timestamp.instant)
        else { throw DomainError.unknownPromoCode }
        return code
    }

    private func missingOfferError(_ event: EventID) async throws -> DomainError {
        let snapshot = try await services.database.snapshot()
        guard try await snapshot.event(event) != nil else {
            return .invalid("/eventId", "unknown-event", "must be an event that exists")
        }
        return .invalid("/items/0/ticketTypeId", "unknown-ticket-type", "must be a ticket type of the event")
    }

    private static func items(
        _ draft: ReservationDraft,
        _ offer: Offer,
        at now: Instant
    ) throws(DomainError) -> [Reservation.Item] {
        if offer.sales.isHidden { throw .invalid("/eventId", "unknown-event", "must be an event that exists") }
        var faults = ValidationErrorCollector()
        var items: [Reservation.Item] = []
        var notOnSale: TicketType?
        for (position, item) in draft.items.enumerated() {
            guard let type = offer.type(item.type) else {
                let pointer = "/items/\(position)/ticketTypeId"
                faults.add(pointer, "unknown-ticket-type", "must be a ticket type of the event")
                continue
            }
            if !type.isOnSale(at: now, eventEnds: offer.sales.ends) { notOnSale = notOnSale ?? type }
            items.append(.init(item.quantity, of: type))
        }
        try faults.finish()
        try items.requirePlacesLimit()
        guard offer.sales.status == .open else { throw .salesClosed(offer.sales.status) }
        if let notOnSale {
            throw DomainError(.conflict, "not-on-sale", "Tickets \(notOnSale.details.name) are not sold at this time.")
        }
        return items
    }

    private func write(_ plan: Plan, in txn: Transaction) async throws(TransactionError) {
        let reservation = plan.reservation
        plan.offer.check(in: txn)
        for claim in reservation.claims(plan.offer, plan.promoCode) { try claim.take(in: txn) }
        for claim in plan.clientClaims { try claim.take(in: txn) }
        try await write(reservation, in: txn)
        if reservation.status == .paid { try await reservation.sell(plan.tickets, services, in: txn) }
    }

    /// Writes a new reservation, and asks a guest to confirm free places.
    func write(_ reservation: Reservation, in txn: Transaction) async throws(TransactionError) {
        try await txn.insert(reservation)
        guard reservation.status == .held, reservation.needsConfirmation else { return }
        try txn.schedule(FreePlacesHeld(reservation), at: Home(of: reservation.holder), due: services.now)
    }

    /// Returns the error for a refused hold, based on the counter that reached its bound.
    static func refusal(at refusedKey: [UInt8]) -> DomainError? {
        guard let reader = try? KeyReader(refusedKey) else { return nil }
        switch reader.table {
        case .ticketPlaces: return DomainError(.conflict, "sold-out", "Not enough places are left.")
        case .placesOfUsers: return .limitReached
        case .unconfirmedPlaces: return .tooManyUnconfirmed
        case .promoUses: return .promoExhausted
        default: return nil
        }
    }

    // MARK: Selling

    /// Marks a reservation as paid and creates its tickets. The ids are minted here because a transaction's closure may
    /// run several times.
    private func makeTickets(of reservation: inout Reservation) async throws -> [Ticket] {
        let homes = Array(repeating: Home(of: reservation.event), count: Int(reservation.places))
        let ids = try await services.ids.mint(at: homes).sorted().map { TicketID($0) }
        let tickets = reservation.makeTickets(ids)
        try reservation.take(.pay)
        return tickets
    }
}

extension Reservation {
    /// Assigns `ids` to the reservation and returns one ticket per place, in the order of the items.
    mutating func makeTickets(_ ids: [TicketID]) -> [Ticket] {
        precondition(ids.count == places, "there must be one ticket id per place")
        var left = ids[...]
        tickets = ids
        var made: [Ticket] = []
        for item in items {
            let own = Array(left.prefix(Int(item.places)))
            for (index, price) in item.pricesOfPlaces.enumerated() {
                let group = item.admits > 1 ? own[index - index % Int(item.admits)] : nil
                made.append(Ticket(id: own[index], of: self, item, price: price, group: group))
            }
            left = left.dropFirst(own.count)
        }
        for place in made.indices {
            made[place].attendee = attendee(at: place)
            made[place].hasShortCode = true
        }
        attendees = []
        return made
    }

    /// Converts held places to sold ones and writes their tickets. It also schedules ``TicketsBought``. `issuer` is the
    /// organizer who issues the tickets, or nil for a buyer's own purchase.
    func sell(
        _ tickets: [Ticket],
        _ services: Services,
        issuer: UserID? = nil,
        in txn: Transaction
    ) async throws(TransactionError) {
        let now = services.now
        precondition(status == .paid && self.tickets == tickets.map(\.id), "must be paid and own the tickets")
        for item in items {
            try txn.add(item.places, to: TicketKeys.places(.sold, of: event, item.type).bytes)
        }
        for var ticket in tickets {
            // The node's estimate of the time may be earlier than the reservation's creation.
            ticket.countedAt = max(now, made)
            try TicketCounts.add(1, for: ticket, in: txn)
            try await txn.insert(ticket)
        }
        try await txn.scheduleListing(ofSold: self, at: now)
        try txn.schedule(TicketsBought(self, issuer: issuer), at: Home(of: holder), due: now)
    }
}

extension DomainError {
    static let limitReached = DomainError(
        .conflict,
        "limit-reached",
        "The per-user limit for this ticket type would be exceeded."
    )
}

extension IdempotentRequest.RunResult {
    /// Returns the outcome of a request that completes in one commit.
    func concluded() throws(TransactionError) -> IdempotentResult {
        guard case .concluded(let conclusion) = progress else {
            throw .unreadable("a request of one commit is recorded as begun")
        }
        return IdempotentResult(conclusion, isReplay: isReplay, at: at)
    }
}
