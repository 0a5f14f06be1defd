package import DomainCore
package import DomainDonations
import DomainEvents
package import DomainNotifications
import DomainPayments
import KVStore

/// Gifts that buyers add to a purchase of tickets.
///
/// The gift is a donation with its own receipt and refunds. It is either a part of the payment for the places (see
/// ``Reservation/includesGift``), or a second payment from the same wallet or card, which cannot fail the purchase:
///
///     purchase paid ──▶ donation begun ──▶ donation decided ──▶ the gateway deletes the card
package struct AddedGifts: Sendable {
    let services: Services
    let donations: Donations
    let notifier: Notifier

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
    /// - Throws: ``DomainError``: `not-found`, `invalid`, `event-closed`, and the errors of a payment for places that
    ///   are no longer held; or ``TransactionError``.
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
            reservation.addedGift = amount
            reservation.includesGift = inSamePayment && amount != nil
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
        let limit = Money.greatestAmount - (held.includesGift ? held.total.amount : 0)
        guard amount >= 1, amount <= limit else {
            throw .invalid("/amount", "out-of-range", "must be from 1 to \(limit) minor units")
        }
        guard held.total.amount > 0 else { throw .invalid("/amount", "free-places", "needs places that are paid for") }
        guard isOpen else { throw .noDonations(to: held.event) }
        if held.giftTaxDetails.isEmpty { return }
        let gift = held.gift(of: amount)
        try gift.validate()
        try gift.validateDeclaration()
    }
}
