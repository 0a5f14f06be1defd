internal import DomainAccounts
internal import DomainCore
internal import DomainEvents
internal import DomainNotifications
internal import KVStore

extension FeatureLevel {
    /// The level from which managers are notified of a ``SaleBalance/advance``. A node of an earlier release would show
    /// the managers the text that is meant for the buyer.
    fileprivate static let advanceNotices: FeatureLevel = 8
}

extension Transaction {
    /// Asks the event's managers to decide which tickets end, after the gateway has returned a part of their price.
    ///
    /// - Parameters:
    ///   - advance: See ``SaleBalance/advance``.
    ///   - revision: A new id, which distinguishes this notification from others.
    func reportAdvance(_ advance: Int64, of reservation: Reservation, revision: RefundID, at now: Instant) async throws
    {
        guard advance > 0, reservation.status == .paid, level >= .advanceNotices,
            let event = try await event(reservation.event), event.status != .cancelled
        else { return }
        try notify(
            try await staff(of: event.organizationID, atLeast: .manager).map(\.user),
            Notices.ticketsRefunded,
            about: NoticeSubject("reservation", reservation.id.rawValue),
            facts: [
                .variant(Notice.toOrganizer), NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("amount", .money(Money(advance, reservation.currency))),
                NoticeArgument("tickets", .text("0")), NoticeArgument("reservation", .text(reservation.id.description)),
            ],
            revision: revision.rawValue,
            at: now
        )
    }
}

extension Notice {
    /// The variant of a refund's notification for the event's managers.
    static let toOrganizer = "organizer"

    /// Adds the text for the event's managers. The text names no buyer, because an erasure would not find the name in
    /// the managers' inboxes.
    var withOrganizerVariant: Notice {
        adding(
            variant: Self.toOrganizer,
            [
                .english: .init(
                    "A buyer got {amount} back for {event}: do tickets end?",
                    "A buyer has got {amount} back, through their bank or the payment provider's dashboard. Their "
                        + "tickets for {event} are still valid. Open the order to cancel those that should end. This "
                        + "money is not refunded again."
                ),
                .german: .init(
                    "{amount} eines Verkaufs für {event} gingen zurück: Tickets stornieren?",
                    "Bei einem Verkauf gingen {amount} über die Bank oder das Dashboard des Zahlungsanbieters zurück. "
                        + "Die Tickets für {event} gelten weiter. Öffnen Sie den Verkauf, um Tickets zu stornieren. "
                        + "Dieser Betrag wird nicht noch einmal erstattet."
                ),
                .spanish: .init(
                    "Se han devuelto {amount} de una venta de {event}: ¿anular entradas?",
                    "Se han devuelto {amount} de una venta a través del banco o del panel del proveedor de pagos. Las "
                        + "entradas para {event} siguen siendo válidas. Abra la venta para anular las que correspondan. "
                        + "Este importe no se reembolsa de nuevo."
                ),
                .french: .init(
                    "{amount} d'une vente pour {event} ont été restitués : annuler des billets ?",
                    "{amount} d'une vente ont été restitués par la banque ou depuis le tableau de bord du prestataire "
                        + "de paiement. Les billets pour {event} restent valables. Ouvrez la vente pour annuler ceux qui "
                        + "doivent l'être. Cette somme ne sera pas remboursée une seconde fois."
                ),
            ]
        )
    }
}
