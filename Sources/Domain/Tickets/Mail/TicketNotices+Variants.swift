import DomainCore
import DomainNotifications
import DomainPayments
import KVStore

extension Notice {
    private static let toWallet = "wallet"
    private static let noMoney = "no-money"
    /// The variant for a buyer who paid the organizer directly, so that any refund must come from the organizer.
    static let paidOffline = "paid-offline"

    /// Adds the texts for three kinds of ticket refund: to the wallet, without money, and of an offline payment.
    var withRefundVariants: Notice {
        adding(
            variant: Self.toWallet,
            [
                .english: .init(
                    "Refund of {amount} for {event}",
                    "{amount} for {event} went to your wallet. Tickets that are no longer valid: {tickets}."
                ),
                .german: .init(
                    "Erstattung von {amount} für {event}",
                    "{amount} für {event} wurden Ihrem Guthaben gutgeschrieben. Tickets, die nicht mehr gelten: "
                        + "{tickets}."
                ),
                .spanish: .init(
                    "Reembolso de {amount} por {event}",
                    "Se han abonado {amount} de {event} en su monedero. Entradas que ya no son válidas: {tickets}."
                ),
                .french: .init(
                    "Remboursement de {amount} pour {event}",
                    "{amount} pour {event} ont été versés sur votre porte-monnaie. Billets qui ne sont plus valables "
                        + ": {tickets}."
                ),
            ]
        )
        .adding(
            variant: Self.noMoney,
            [
                .english: .init(
                    "Tickets for {event} are no longer valid",
                    "Tickets for {event} that are no longer valid: {tickets}."
                ),
                .german: .init(
                    "Tickets für {event} gelten nicht mehr",
                    "Tickets für {event}, die nicht mehr gelten: {tickets}."
                ),
                .spanish: .init(
                    "Entradas para {event} que ya no son válidas",
                    "Entradas para {event} que ya no son válidas: {tickets}."
                ),
                .french: .init(
                    "Des billets pour {event} ne sont plus valables",
                    "Billets pour {event} qui ne sont plus valables : {tickets}."
                ),
            ]
        )
        .adding(
            variant: Self.paidOffline,
            [
                .english: .init(
                    "Tickets for {event} are no longer valid",
                    "Tickets for {event} that are no longer valid: {tickets}. "
                        + "You paid the organizer directly, so any refund comes from them."
                ),
                .german: .init(
                    "Tickets für {event} gelten nicht mehr",
                    "Tickets für {event}, die nicht mehr gelten: {tickets}. "
                        + "Sie haben direkt an den Organisator gezahlt. Eine Erstattung erhalten Sie daher von ihm."
                ),
                .spanish: .init(
                    "Entradas para {event} que ya no son válidas",
                    "Entradas para {event} que ya no son válidas: {tickets}. "
                        + "Pagó directamente al organizador, por lo que cualquier reembolso lo hará él."
                ),
                .french: .init(
                    "Des billets pour {event} ne sont plus valables",
                    "Billets pour {event} qui ne sont plus valables : {tickets}. "
                        + "Vous avez payé l'organisateur directement : tout remboursement viendra donc de lui."
                ),
            ]
        )
    }

    /// Adds the texts for the same three kinds of refund, for a cancelled event.
    var withCancellationVariants: Notice {
        adding(
            variant: Self.toWallet,
            [
                .english: .init(
                    "{event} was cancelled",
                    "{event} will not take place. Your tickets are no longer valid, and you get {amount} back in your"
                        + " wallet."
                ),
                .german: .init(
                    "{event} wurde abgesagt",
                    "{event} findet nicht statt. Ihre Tickets gelten nicht mehr, und Sie bekommen {amount} als "
                        + "Guthaben zurück."
                ),
                .spanish: .init(
                    "{event} se ha cancelado",
                    "{event} no se celebra. Sus entradas ya no son válidas y se le devuelven {amount} en su monedero."
                ),
                .french: .init(
                    "{event} est annulé",
                    "{event} n'aura pas lieu. Vos billets ne sont plus valables et {amount} vous sont remboursés sur "
                        + "votre porte-monnaie."
                ),
            ]
        )
        .adding(
            variant: Self.noMoney,
            [
                .english: .init(
                    "{event} was cancelled",
                    "{event} will not take place. Your tickets are no longer valid."
                ),
                .german: .init(
                    "{event} wurde abgesagt",
                    "{event} findet nicht statt. Ihre Tickets gelten nicht mehr."
                ),
                .spanish: .init(
                    "{event} se ha cancelado",
                    "{event} no se celebra. Sus entradas ya no son válidas."
                ),
                .french: .init(
                    "{event} est annulé",
                    "{event} n'aura pas lieu. Vos billets ne sont plus valables."
                ),
            ]
        )
        .adding(
            variant: Self.paidOffline,
            [
                .english: .init(
                    "{event} was cancelled",
                    "{event} will not take place. Your tickets are no longer valid. "
                        + "You paid the organizer directly, so any refund comes from them."
                ),
                .german: .init(
                    "{event} wurde abgesagt",
                    "{event} findet nicht statt. Ihre Tickets gelten nicht mehr. "
                        + "Sie haben direkt an den Organisator gezahlt. Eine Erstattung erhalten Sie daher von ihm."
                ),
                .spanish: .init(
                    "{event} se ha cancelado",
                    "{event} no se celebra. Sus entradas ya no son válidas. "
                        + "Pagó directamente al organizador, por lo que cualquier reembolso lo hará él."
                ),
                .french: .init(
                    "{event} est annulé",
                    "{event} n'aura pas lieu. Vos billets ne sont plus valables. "
                        + "Vous avez payé l'organisateur directement : tout remboursement viendra donc de lui."
                ),
            ]
        )
    }

    /// Adds the text for a passed-on ticket that ended without a refund: it was free, or no money was refunded.
    var withUnrefundedVariant: Notice {
        adding(
            variant: Self.noMoney,
            [
                .english: .init(
                    "Your ticket for {event} is no longer valid",
                    "Your ticket for {event} was cancelled, and is no longer valid.\n\nTicket {ticket}"
                ),
                .german: .init(
                    "Ihr Ticket für {event} gilt nicht mehr",
                    "Ihr Ticket für {event} wurde storniert. Es gilt nicht mehr.\n\nTicket {ticket}"
                ),
                .spanish: .init(
                    "Su entrada para {event} ya no es válida",
                    "Su entrada para {event} se ha anulado y ya no es válida.\n\nEntrada {ticket}"
                ),
                .french: .init(
                    "Votre billet pour {event} n'est plus valable",
                    "Votre billet pour {event} a été annulé. Il n'est plus valable.\n\nBillet {ticket}"
                ),
            ]
        )
    }

    /// Returns the argument that selects the variant for a refund, or none if its money goes to a card.
    static func variant(
        for refund: Reservation.Refund,
        of reservation: Reservation,
        in snapshot: Snapshot
    ) async throws(TransactionError) -> [NoticeArgument] {
        guard refund.amount > 0 else { return [.variant(noMoney)] }
        let money = try await snapshot.refund(refund.id, of: reservation.holder)
        guard money?.record.target == .wallet else { return [] }
        // A guest has no wallet. Another notification says that the money is still owed.
        return [.variant(reservation.holder.isGuest ? noMoney : toWallet)]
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
