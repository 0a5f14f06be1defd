package import DomainCore
internal import DomainEvents
package import DomainNotifications
package import KVStore

/// The rules for reservations by guests, who have no account. Anybody can type a guest's email address.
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

/// Emails a guest the link with which they confirm their free places.
package struct FreePlacesHeld: Job {
    package static let kind = JobKind(99, "free-places-held")

    let reservation: ReservationID
    let holder: UserID
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { reservation.rawValue }

    init(_ reservation: Reservation) {
        self.reservation = reservation.id
        holder = reservation.holder
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
    }

    package static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(FreePlacesHeld.self) { job, run in
            let key = TicketKeys.reservation(job.reservation, of: job.holder)
            guard let held = try await run.snapshot.record(Reservation.self, at: key)?.record, held.status == .held,
                let event = try await run.snapshot.event(held.event)
            else { return { _ in } }
            // The email omits the name that was typed, so that a stranger cannot put their own text into it.
            let message = Notifier.Message(
                user: held.holder,
                notice: Notices.confirmTickets,
                subject: NoticeSubject("reservation", held.id.rawValue),
                facts: [
                    NoticeArgument("event", .text(event.details.name)), NoticeArgument("time", .instant(held.expires)),
                ],
                cause: .visitor
            )
            return try await notifier.notify(message, run)
        }
    }
}

extension Notices {
    package static let confirmTickets = Notice(
        98,
        "confirm-tickets",
        .receipts,
        [
            .english: .init(
                "Confirm your tickets for {event}",
                "Free tickets for {event} are held for you until {time}.",
                mail: """
                    Free tickets for {event} are held for you until {time}. To get the tickets, open this link:

                    {link}

                    If you did not ask for them, you can ignore this email.
                    """
            ),
            .german: .init(
                "Bestätigen Sie Ihre Tickets für {event}",
                "Kostenlose Tickets für {event} sind bis {time} für Sie reserviert.",
                mail: """
                    Kostenlose Tickets für {event} sind bis {time} für Sie reserviert. Öffnen Sie diesen Link, um die \
                    Tickets zu erhalten:

                    {link}

                    Wenn Sie sie nicht angefordert haben, tun Sie nichts.
                    """
            ),
            .spanish: .init(
                "Confirme sus entradas para {event}",
                "Tiene entradas gratuitas reservadas para {event} hasta el {time}.",
                mail: """
                    Tiene entradas gratuitas reservadas para {event} hasta el {time}. Para obtener las entradas, abra \
                    este enlace:

                    {link}

                    Si no las ha pedido usted, no haga nada.
                    """
            ),
            .french: .init(
                "Confirmez vos billets pour {event}",
                "Des billets gratuits pour {event} vous sont réservés jusqu'au {time}.",
                mail: """
                    Des billets gratuits pour {event} vous sont réservés jusqu'au {time}. Pour obtenir les billets, \
                    ouvrez ce lien :

                    {link}

                    Si vous n'avez rien demandé, ne faites rien.
                    """
            ),
        ]
    )
    .exempt(.visitor)
    .action(en: "Get the tickets", de: "Tickets erhalten", es: "Obtener las entradas", fr: "Obtenir les billets")
}

extension DomainError {
    package static let addressNotConfirmed = DomainError(
        .forbidden,
        "address-not-confirmed",
        "Open the link that was mailed to the address, and use its token."
    )
}
