import DomainAccounts
package import DomainCore
package import DomainDonations
import DomainEvents
package import DomainPayments
package import DomainTickets
package import KVStore

/// A person's commitments as that person sees them.
package struct OwnCommitments: Sendable {
    package let statement: CommitmentStatement
    /// Whether the paddle is held by another guest, who is asked to pay.
    package let isHeldByAnother: Bool
    /// The card payment that is under way.
    package let payment: Payment?

    package var own: PartyCommitments { statement.own }
    package var showsName: Bool { own.showsName(of: statement.person.promiser) }
}

/// A guest pays what is due, or a part of it, with one ordinary card donation, which is never anonymous.
///
/// The first commit holds the donation, and notes in the person's record which commitments it is for. The commit that
/// records the gateway's decision applies the donation to those commitments, or voids it and leaves them open.
///
/// Staff are not locked out in between, because a payment page can stay open for a long time.
extension Commitments {
    /// Returns the user's own commitments. If a card payment is in progress, its status is refreshed first.
    ///
    /// - Parameter id: The id of a promiser, or of their reservation or ticket. The other methods take the same ids.
    /// - Throws: ``DomainError`` `not-found` unless the user is that person.
    package func own(_ id: some Identifier, for user: UserID) async throws -> OwnCommitments {
        var snapshot = try await services.database.snapshot()
        let (promiser, _) = try await snapshot.promiser(id.rawValue, being: user, newID: PromiserID(id.rawValue))
        var payment: Payment?
        if let pending = try await snapshot.commitments(of: promiser.id, at: promiser.event)?.pending,
            let id = try await snapshot.donation(pending.donation, of: user)?.record.payment
        {
            payment = try await donations.payments?.payment(id, for: user)
            snapshot = try await services.database.snapshot()
        }
        let event = try await snapshot.requiredEvent(promiser.event)
        let person = try await snapshot.named(promiser)
        let own =
            try await snapshot.commitments(of: promiser.id, at: event.id)
            ?? PartyCommitments(of: promiser, in: event.currency)
        return OwnCommitments(
            statement: CommitmentStatement(own, of: person, nets: try await snapshot.nets(of: [own], at: event)[0]),
            isHeldByAnother: try await snapshot.isPaddleHeldByAnother(than: person),
            payment: own.pending == nil ? nil : payment
        )
    }

    /// Sets whether the event's public screen may show a person's name. Only that person may do so. Idempotent.
    package func setShowsName(_ showsName: Bool, of id: some Identifier, by user: UserID) async throws {
        let newID: PromiserID = try await services.ids.mint()
        _ = try await services.database.transact { txn in
            let (promiser, ticket) = try await txn.promiser(id.rawValue, being: user, newID: newID)
            if let ticket, !promiser.hasBuyersAddress { try await txn.keep(promiser, on: ticket) }
            guard let event = try await txn.event(promiser.event) else { throw DomainError.notFound }
            let old = try await txn.commitments(of: promiser.id, at: event.id)
            var own = old ?? PartyCommitments(of: promiser, in: event.currency)
            own.namedWithConsentOf = showsName ? user : nil
            try await txn.store(own, replacing: old)
        }
    }

    /// Pays the caller's commitments by card.
    ///
    /// - Parameters:
    ///   - due: The sum that the guest has seen.
    ///   - part: What they pay of it now, or nil for all. Nothing else is charged.
    /// - Returns: The outcome. Refusals: `commitments-changed`, `payment-in-progress`, and those of a card donation.
    /// - Throws: ``DomainError`` `not-found` unless the caller is that person, or `invalid`.
    package func pay(
        _ due: Int64,
        part: Int64? = nil,
        of id: some Identifier,
        by source: CardSource,
        taxDetails: TaxDetails? = nil,
        as guest: GuestMark?,
        once key: RequestKey,
        answer: (Donation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await services.database.snapshot()
        let (promiser, _) = try await snapshot.promiser(id.rawValue, being: key.caller, newID: PromiserID(id.rawValue))
        let event = try await snapshot.requiredEvent(promiser.event)
        let amount = part ?? due
        if amount > due { throw DomainError.invalid("/part", "out-of-range", "must not be more than is due") }
        var gift = Gift(
            donor: key.caller,
            allocations: [.init(event: event.id, amount: amount)],
            currency: event.currency
        )
        gift.options.party = promiser.id.rawValue
        gift.options.taxDetails = taxDetails
        let known = try await snapshot.commitments(of: promiser.id, at: event.id)
        gift.options.showsName = known?.showsName(of: promiser) ?? false
        if let guest {
            gift.guest = try await snapshot.mark(of: promiser, visit: guest)
        }
        var order = try await donations.order(gift, by: source)
        order.order.promises = (known?.open ?? []).map { ChargeMemo.Promise($0.id, amount: $0.amount) }
        return try await donations.pay(order, once: key) { txn in
            guard try await txn.requiredEvent(event.id).acceptsPromisedGifts else {
                throw DomainError(.conflict, "event-closed", "The event is cancelled or hidden, and takes no payments.")
            }
            let old = try await txn.commitments(of: promiser.id, at: event.id)
            guard old?.pending == nil else {
                throw DomainError(
                    .conflict,
                    "payment-in-progress",
                    "A payment has begun whose outcome is not known yet."
                )
            }
            guard var own = old, own.due.amount == due else {
                throw DomainError(.conflict, "commitments-changed", "The amount is not the sum that is due.")
            }
            own.expect(order.donation, for: own.open.map(\.id))
            try await txn.store(own, replacing: old)
        } answer: { donation, _ in
            answer(donation)
        }
    }
}

extension PartyCommitments {
    /// Records a pending card donation for the commitments with these ids.
    mutating func expect(_ donation: Donation, for ids: [CommitmentID]) {
        pending = PendingGift(donation.id, for: ids)
        if donation.donor != buyer { pending?.donor = donation.donor }
    }
}

extension Snapshot {
    /// Returns each promiser that the user is at an event and that has an amount due. It checks no permission.
    package func dueCommitments(of user: UserID, at event: EventID) async throws -> [(Promiser, due: Money)] {
        let sales = try await ListCursor { try await reservations(heldBy: user, $0) }.collect()
        let stored = try await allRecords(Promiser.self, under: Promiser.keys(of: user)).map(\.record)
        var all = stored.filter { $0.event == event && !$0.hasBuyersAddress }
        for sale in sales where sale.event == event { all.append(try await promiser(buying: sale)) }
        all.removeAll { $0.user != user }
        let found: [PartyCommitments?] = try await optionalRecords(
            at: all.map { CommitmentKeys.party($0.id, of: event) }
        )
        return zip(all, found).compactMap { promiser, own in own.flatMap { $0.open.isEmpty ? nil : (promiser, $0.due) }
        }
    }

    /// Returns the mark for a guest's gift, which carries the name under which the guest promised.
    fileprivate func mark(of promiser: Promiser, visit: GuestMark) async throws -> GuestMark {
        let sale = try await sale(promiser.party, of: promiser.event)
        return GuestMark(
            visit: visit.visit,
            name: try await named(promiser).ownName ?? visit.name,
            language: promiser.hasBuyersAddress ? sale.guest?.language : nil,
            isConfirmed: visit.isConfirmed
        )
    }

    fileprivate func isPaddleHeldByAnother(than person: NamedPromiser) async throws -> Bool {
        guard let number = person.paddle else { return false }
        let own = person.promiser
        let event = person.promiser.event
        do {
            let (holder, ticket) = try await promiser(raising: number, at: event, newID: own.id)
            return holder.isBuyer || ticket == nil ? holder.id != own.id : holder.place != own.place
        } catch let error as DomainError where error.kind == .invalid {
            return false
        }
    }
}

extension RecordView {
    /// Returns the promiser that an id refers to, or throws `not-found` unless the user is that person. A host who
    /// keeps a guest's ticket does not count as the guest, and neither does an organizer.
    ///
    /// - Returns: The promiser, and the ticket if `id` is a ticket's id.
    fileprivate func promiser(_ id: UInt64, being user: UserID, newID: PromiserID) async throws -> (Promiser, Ticket?) {
        var found: (Promiser, Ticket?)?
        if let copy = try await promiser(PromiserID(id), of: user) {
            found = (try await promiser(copy.id, at: copy.event), nil)
        } else if let sale = try await reservation(ReservationID(id), of: user), !sale.tickets.isEmpty {
            found = (try await promiser(buying: sale), nil)
        } else if let ticket = try await self.ticket(TicketID(id), heldBy: user) {
            found = (try await promiser(on: ticket, newID: newID), ticket)
        }
        guard let found, found.0.user == user else { throw DomainError.notFound }
        return found
    }
}

extension Transaction {
    /// Applies the outcome of a card donation to the commitments that it was made for.
    func settleCommitments(with donation: Donation) async throws(TransactionError) {
        guard let party = donation.options.party else { return }
        guard let old = try await commitments(of: PromiserID(party), at: donation.legs[0].event),
            let pending = old.pending, pending.donation == donation.id
        else { throw .unreadable("no party awaits donation \(donation.id)") }
        var own = old
        own.pending = nil
        if donation.status == .succeeded {
            let paid = Instalment(
                .init(donation.id, isOffline: false),
                amount: donation.total.amount,
                of: donation.donor
            )
            own.apply(paid, to: pending.commitments)
        }
        try await store(own, replacing: old)
    }
}
