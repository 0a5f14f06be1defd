public import DomainCore
import DomainEvents
public import DomainPayments
import KVStore

/// A request to refund a reservation.
public struct RefundDraft: Hashable, Sendable {
    /// The tickets to end. If nil, all remaining ones end, unless there is an ``amount``.
    public var tickets: [TicketID]?
    /// The amount to refund in minor units, which may be 0 if tickets are named. If nil, it is the tickets' price, less
    /// any money that has gone back without ending a ticket.
    public var amount: Int64?
    public var reason: String?
    /// Whether to refund to the buyer's wallet even though a card paid. Only a buyer with an account may ask for this.
    public var isForWallet: Bool

    public init(
        tickets: [TicketID]? = nil,
        amount: Int64? = nil,
        reason: String? = nil,
        isForWallet: Bool = false
    ) {
        self.tickets = tickets
        self.amount = amount
        self.reason = reason
        self.isForWallet = isForWallet
    }

    fileprivate func validate() throws(DomainError) {
        var faults = ValidationErrorCollector()
        if let amount, amount < (tickets == nil ? 1 : 0) {
            faults.add("/amount", "out-of-range", "must be at least 1, or 0 together with ticketIds")
        }
        if let tickets, Set(tickets).count < tickets.count || tickets.isEmpty {
            faults.add("/ticketIds", "duplicate", "must name at least one ticket, and each once")
        }
        if let reason { faults.check("/reason", reason, characters: 1...500, lines: true) }
        try faults.finish()
    }
}

/// The result of refunding a reservation.
public struct TicketRefund: Hashable, Sendable {
    public let reservation: ReservationID
    /// The refunded tickets and amount.
    public let part: Reservation.Refund
    /// The event's currency.
    public let currency: Currency
    /// The refund of the money, with its destination and status, or nil if the amount is 0.
    public let money: Refund?
    /// If the money was divided among several card payments, the refunds after ``money``.
    package fileprivate(set) var further: [Refund] = []

    /// The whole amount, in minor units.
    package var amount: Int64 { further.reduce(part.amount) { $0 + $1.money.amount } }

    /// Whether the gateway has yet to decide on some of the money.
    package var isProcessing: Bool { money?.status == .processing || further.contains { $0.status == .processing } }
}

extension TicketRefund {
    /// Looks up the reservation's record of `money` in `view`.
    fileprivate init(_ money: Refund, in view: some RecordView) async throws(TransactionError) {
        let key = TicketKeys.reservation(ReservationID(money.purpose.id), of: money.payer)
        guard let reservation = try await view.record(Reservation.self, at: key)?.record,
            let part = reservation.refunds.first(where: { $0.id == money.id })
        else { throw .unreadable("no reservation lists refund \(money.id)") }
        self.init(reservation: reservation.id, part: part, currency: reservation.currency, money: money)
        for later in reservation.refunds where later.firstPart == money.id {
            guard let refund = try await view.refund(later.id, of: money.payer)?.record else {
                throw .unreadable("refund \(later.id) has no record")
            }
            further.append(refund)
        }
    }
}

extension Reservations {
    /// The maximum number of times that a refund is planned if the reservation changes concurrently.
    private static let maxRefundAttempts = 3

    /// Refunds money to its source and invalidates tickets.
    ///
    /// Buyers may return tickets that were neither used nor transferred, until the deadline of their terms. A free
    /// ticket has no deadline. Buyers cannot return paid tickets if it is unclear what an earlier refund was for. Only
    /// organizers may state an amount, or end tickets that are priced offline. This method returns no offline money.
    /// Organizers have no deadline, and may end used and transferred tickets. For everybody, the tickets of a table end
    /// together, and no money is refunded while a dispute is open. After a final chargeback, the remaining money goes
    /// to the wallet, because the card accepts no refund.
    ///
    /// - Parameter answer: Builds the response. A card refund may still be processing.
    /// - Returns: The outcome. Refusals: `not-refundable`, `not-paid`, `refund-too-large`, `disputed`, or
    ///   `insufficient-funds` if the money was paid out, unless a buyer returns tickets under the terms of their sale.
    /// - Throws: ``DomainError``: `not-found`, also for another user's reservation; `forbidden`; `invalid`;
    ///   or ``TransactionError``.
    public func refund(
        _ id: ReservationID,
        _ draft: RefundDraft,
        once key: RequestKey,
        answer: (TicketRefund) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try draft.validate()
        if draft.isForWallet, key.caller.isGuest { throw DomainError.guestHasNoWallet("/to") }
        for _ in 0..<Self.maxRefundAttempts {
            let known = try await find(id, for: key.caller, in: services.database.snapshot())
            if draft.isForWallet, known.record.holder != key.caller {
                throw DomainError.invalid("/to", "unsupported", "must be source: only the buyer can choose the wallet")
            }
            do {
                return try await refund(known.record, draft, once: key, answer)
            } catch is RefundPlan.Outdated {}
        }
        throw TransactionError.overloaded
    }

    private func refund(
        _ known: Reservation,
        _ draft: RefundDraft,
        once key: RequestKey,
        _ answer: (TicketRefund) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var plan: RefundPlan
        switch try await self.plan(draft, known.id, for: key.caller) {
        case .success(let found): plan = found
        case .failure(let error):
            // An earlier attempt of the request may have begun the refund. If so, that refund is resumed instead of
            // reporting the error.
            let empty = RefundOrder(
                to: known.holder,
                of: .init(.reservation, known.id),
                paidBy: nil,
                known.currency,
                []
            )
            return try await context.refunds.give(empty, once: key) { _, _ in
                throw error
            } answer: { refund, txn in
                answer(try await TicketRefund(refund, in: txn))
            }
        }
        if plan.amount == 0 { return try await endFree(known, plan, draft, once: key, answer) }
        let parts = plan.parts
        let funded = try await plan.order(services)
        var isFirst = true
        return try await context.refunds.give(funded, once: key) { refund, txn in
            // The first attempt uses the plan just made. A retry plans again, because the conflicting write may have
            // changed it.
            if !isFirst { plan = try await self.plan(draft, known.id, for: key.caller).get() }
            isFirst = false
            guard plan.parts == parts else { throw RefundPlan.Outdated() }
            _ = try await plan.write(as: refund.id, followedBy: funded.further.map(\.id), at: services.now, in: txn)
        } answer: { refund, txn in
            answer(try await TicketRefund(refund, in: txn))
        }
    }

    /// Returns the current state of the ticket refund that `money` belongs to.
    public func refund(_ money: Refund) async throws -> TicketRefund {
        try await TicketRefund(money, in: services.database.snapshot())
    }

    /// Invalidates tickets for which no money is refunded.
    private func endFree(
        _ known: Reservation,
        _ first: RefundPlan,
        _ draft: RefundDraft,
        once key: RequestKey,
        _ answer: (TicketRefund) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id = RefundID(try await services.ids.mint(at: [Home(of: known.event)])[0])
        var plan = first
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.reservationChange, known.id)) { txn in
            guard plan.amount == 0 else { throw RefundPlan.Outdated() }
            let part = try await plan.write(as: id, at: services.now, in: txn)
            let given = TicketRefund(reservation: known.id, part: part, currency: known.currency, money: nil)
            return .concluded(.answered(answer(given)))
        } explaining: { _, _ in
            // The state changed concurrently, so plan again for the next attempt.
            switch try await self.plan(draft, known.id, for: key.caller) {
            case .success(let found): plan = found
            case .failure(let error): return error
            }
            return nil
        }
        return try runResult.concluded()
    }

    /// Plans a refund from the current state of the reservation.
    ///
    /// - Returns: The plan, or the reason for refusing. The reason is not thrown, because a replayed request must get
    ///   its recorded outcome instead.
    private func plan(
        _ draft: RefundDraft,
        _ id: ReservationID,
        for user: UserID
    ) async throws -> Result<RefundPlan, DomainError> {
        let snapshot = try await services.database.snapshot()
        let reservation = try await find(id, for: user, in: snapshot)
        do throws(DomainError) {
            try reservation.record.requireRefundable(by: draft)
        } catch {
            return .failure(error)
        }
        let held = reservation.record
        guard let offer = try await Offers.read(held.event, snapshot),
            let event = try await snapshot.event(held.event)
        else { throw TransactionError.unreadable("event \(held.event) has sold tickets, and sells none") }
        let isOrganizer = try await context.organizers.mayOrganize(user, event, in: snapshot)
        let all: [Stored<Ticket>] = try await snapshot.records(
            at: held.tickets.map { TicketKeys.ticket($0, of: held.event) }
        )
        let balance = try await snapshot.saleBalance(of: held)
        if held.status == .refunded, balance.left == 0 { return .failure(.fullyRefunded) }
        let now = snapshot.timestamp.instant
        do throws(DomainError) {
            if draft.amount != nil, !isOrganizer { throw .forbidden }
            let ending = try Self.tickets(draft, all)
            try Self.requireWhole(ending.map(\.record), of: all.map(\.record))
            if !isOrganizer, held.isPricedOffline {
                throw .notRefundable("These tickets are paid to the organizer directly. Contact the organizer.")
            }
            if !isOrganizer { try Self.check(ending.map(\.record), of: held.holder, offer, at: now) }
            // Until the bank decides a dispute, no money can be refunded, and the amount due for a ticket is unknown.
            let areTicketsFree = held.cardParts.isEmpty && ending.allSatisfy { $0.record.price.amount == 0 }
            let isFree = draft.amount.map { $0 == 0 } ?? areTicketsFree
            if balance.chargeback.isOpen, !isFree { throw .disputed }
            if !isOrganizer, !isFree, balance.isAdvanceAmbiguous {
                throw .notRefundable("A part of this purchase has already been refunded. Contact the organizer.")
            }
            var plan = try RefundPlan(reservation, balance, ending: ending, amount: draft.amount, reason: draft.reason)
            plan.author = user
            plan.isForWallet = draft.isForWallet
            // A refund is owed even after a payout only under the terms of the original sale. Otherwise an organizer
            // could extend the deadline after a payout, and both the organizer and the buyer would have the money.
            plan.isOwed =
                !isOrganizer
                && ending.filter { $0.record.price.amount > 0 }.allSatisfy {
                    offer.type($0.record.type)?.wasSoldAsRefundable($0.record, at: now) == true
                }
            return .success(plan)
        } catch {
            return .failure(error)
        }
    }

    /// Returns the tickets that `draft` invalidates.
    private static func tickets(
        _ draft: RefundDraft,
        _ all: [Stored<Ticket>]
    ) throws(DomainError) -> [Stored<Ticket>] {
        if draft.amount != nil, draft.tickets == nil { return [] }
        let left = all.filter { $0.record.status == .valid || $0.record.status == .used }
        guard let wanted = draft.tickets else {
            if left.isEmpty, all.contains(where: { $0.record.status == .suspended }) { throw .disputed }
            guard !left.isEmpty else { throw .notRefundable("No refundable tickets remain.") }
            return left
        }
        var found: [Stored<Ticket>] = []
        for (position, id) in wanted.enumerated() {
            guard all.contains(where: { $0.record.id == id }) else {
                throw .invalid("/ticketIds/\(position)", "unknown-ticket", "must be a ticket of this reservation")
            }
            guard let ticket = left.first(where: { $0.record.id == id }) else {
                if all.contains(where: { $0.record.id == id && $0.record.status == .suspended }) { throw .disputed }
                throw .notRefundable("Ticket \(id) was already refunded.")
            }
            found.append(ticket)
        }
        return found
    }

    /// Throws unless the buyer may return all of `tickets`.
    private static func check(
        _ tickets: [Ticket],
        of buyer: UserID,
        _ offer: Offer,
        at now: Instant
    ) throws(DomainError) {
        for ticket in tickets {
            guard ticket.status == .valid, ticket.holder == buyer else {
                throw .notRefundable("Ticket \(ticket.id) was used or transferred. Contact the organizer.")
            }
            guard offer.type(ticket.type)?.allowsReturn(of: ticket, at: now) == true else {
                throw .notRefundable("Ticket \(ticket.id) can no longer be returned. Contact the organizer.")
            }
        }
    }

    /// Throws if a refund ends only some of a table's tickets.
    private static func requireWhole(_ ending: [Ticket], of all: [Ticket]) throws(DomainError) {
        let ids = Set(ending.map(\.id))
        let groups = Set(ending.compactMap(\.group))
        let isPartial = all.contains { ticket in
            ticket.isLive && !ids.contains(ticket.id) && ticket.group.map(groups.contains) == true
        }
        if isPartial { throw .invalid("/ticketIds", "incomplete", "must be all tickets of a table") }
    }
}

extension Reservation {
    fileprivate func requireRefundable(by draft: RefundDraft) throws(DomainError) {
        switch status {
        case .paid: return
        // All tickets have ended, but a part of their price has not been refunded.
        case .refunded where draft.amount != nil && refunded.amount < total.amount: return
        case .refunded: throw .fullyRefunded
        case .held, .processing, .expired, .released, .cancelled:
            throw DomainError(.conflict, "not-paid", "The reservation has not been paid.")
        }
    }
}

extension DomainError {
    fileprivate static let fullyRefunded = notRefundable("The reservation is already fully refunded.")
}
