package import DomainCore
package import KVStore

/// The rules for reservations by guests, who have no account. Anybody can type a guest's email address. A guest user
/// therefore stands for a mailbox, and a *visit* for one caller who has typed its address.
///
/// - **Free places** are only held, and not issued, until the address's owner opens the link that is emailed to them.
/// - **The limit per user** counts the places of one visit. For a caller who has confirmed the address, it also counts
///   the other places that were taken with a confirmed address. A stranger's holds therefore block nobody, and a
///   refusal reveals nothing to the stranger.
extension Reservations {
    /// The minimum hold of a guest's free places, in seconds. It is long enough for a confirmation email that the
    /// receiving mail server has deferred once.
    private static let confirmationHold: Int64 = 1_800

    /// Returns the default duration of a hold, in seconds.
    func holdSeconds(of items: [Reservation.Item], for guest: GuestMark?) -> Int64 {
        let usual = Int64(context.settings.holdSeconds)
        return guest != nil && items.allSatisfy { $0.toPay == 0 } ? max(usual, Self.confirmationHold) : usual
    }

    /// Checks a guest's reservation against the limit per user. It does nothing for a user with an account.
    ///
    /// - Throws: `limit-reached`, or a store error.
    func requireGuestLimit(
        _ reservation: Reservation,
        _ guest: GuestMark?,
        _ offer: Offer,
        replacing replaced: Reservation? = nil
    ) async throws {
        guard let guest else { return }
        let snapshot = try await services.database.snapshot()
        let counted = try await snapshot.reservations(
            countedFor: guest,
            of: reservation.holder,
            at: snapshot.timestamp.instant
        )
        .filter { $0.id != reservation.id && $0.id != replaced?.id }
        for item in reservation.items {
            let places = counted.reduce(item.places) { $0 + ($1.ownedPlaces[item.type] ?? 0) }
            if places > offer.type(item.type)?.details.placesLimitPerUser ?? 0 { throw DomainError.limitReached }
        }
    }

    /// Checks that a guest's held places may be issued without a card payment: they must be free, and the address must
    /// be confirmed.
    ///
    /// - Throws: `invalid`, `address-not-confirmed`, `limit-reached`, or a store error.
    func admitWithoutCard(_ reservation: Reservation, _ guest: GuestMark?, _ offer: Offer) async throws {
        guard reservation.holder.isGuest else { return }
        try Self.requireConfirmedAndFree(reservation, guest)
        if reservation.status == .held { try await requireGuestLimit(reservation, guest, offer) }
    }

    @inline(never) private static func requireConfirmedAndFree(
        _ reservation: Reservation,
        _ guest: GuestMark?
    ) throws(DomainError) {
        guard reservation.total.amount == 0 else { throw .guestHasNoWallet() }
        guard guest?.isConfirmed == true else { throw .addressNotConfirmed }
    }
}

extension Reservation {
    /// Whether these are a guest's free places, which are issued once the address is confirmed.
    package var needsConfirmation: Bool { total.amount == 0 && guest?.isConfirmed == false }

    /// Returns the key prefix of a user's reservations.
    @Sendable package static func keys(of user: UserID) -> DomainKey { TicketKeys.reservations(of: user) }
}

extension RecordView {
    /// Returns the reservations of a guest user that count towards one visit's limits.
    func reservations(
        countedFor guest: GuestMark,
        of user: UserID,
        at now: Instant
    ) async throws(TransactionError) -> [Reservation] {
        try await allRecords(Reservation.self, under: Reservation.keys(of: user)).map(\.record).filter { other in
            guard let mark = other.guest, [.held, .processing, .paid].contains(other.status(at: now)) else {
                return false
            }
            return mark.visit == guest.visit || mark.isConfirmed && guest.isConfirmed
        }
    }

    /// Returns a ticket if a user holds it.
    package func ticket(_ id: TicketID, heldBy user: UserID) async throws(TransactionError) -> Ticket? {
        guard let entry = try await record(TicketIndexEntry.self, at: TicketKeys.ticket(id, of: user)) else {
            return nil
        }
        return try await record(Ticket.self, at: TicketKeys.ticket(id, of: entry.record.event))?.record
    }
}

extension DomainError {
    package static let addressNotConfirmed = DomainError(
        .forbidden,
        "address-not-confirmed",
        "Open the link that was mailed to the address, and use its token."
    )
}
