import DomainNotifications

extension Notices {
    /// Sent to the buyer when tickets are issued. `exempt` lists the causes for which the email does not count against
    /// a sender's quota.
    static let tickets = Notice(
        32,
        "tickets",
        .receipts,
        [
            .english: .init(
                "Your tickets for {event}",
                "You have tickets for {event}.\n\n{places}\n\nTotal: {total}"
            ),
            .german: .init(
                "Ihre Tickets für {event}",
                "Sie haben Tickets für {event}.\n\n{places}\n\nSumme: {total}"
            ),
            .spanish: .init(
                "Sus entradas para {event}",
                "Tiene entradas para {event}.\n\n{places}\n\nTotal: {total}"
            ),
            .french: .init(
                "Vos billets pour {event}",
                "Vous avez des billets pour {event}.\n\n{places}\n\nTotal : {total}"
            ),
        ]
    )
    .exempt(.recipient, .cardPayment, .walletPayment)
    .adding(
        variant: "with-gift",
        [
            .english: .init(
                "Your tickets for {event}",
                "You have tickets for {event}.\n\n{places}\n\nYour gift: {gift}\nTotal: {total}"
            ),
            .german: .init(
                "Ihre Tickets für {event}",
                "Sie haben Tickets für {event}.\n\n{places}\n\nIhre Spende: {gift}\nSumme: {total}"
            ),
            .spanish: .init(
                "Sus entradas para {event}",
                "Tiene entradas para {event}.\n\n{places}\n\nSu donación: {gift}\nTotal: {total}"
            ),
            .french: .init(
                "Vos billets pour {event}",
                "Vous avez des billets pour {event}.\n\n{places}\n\nVotre don : {gift}\nTotal : {total}"
            ),
        ]
    )

    /// Sent to both parties of a transfer to a user name, or of a declined ticket's return to its buyer.
    static let ticketTransferred = Notice(
        33,
        "ticket-transferred",
        .receipts,
        [
            .english: .init(
                "A ticket for {event} was transferred",
                "{giver} has given a ticket for {event} to {receiver}, who has a new code. The old code is no "
                    + "longer valid.\n\nTicket {ticket}"
            ),
            .german: .init(
                "Ein Ticket für {event} wurde übertragen",
                "{giver} hat ein Ticket für {event} an {receiver} übertragen. Es hat jetzt einen neuen Code; der alte gilt "
                    + "nicht mehr.\n\nTicket {ticket}"
            ),
            .spanish: .init(
                "Se ha transferido una entrada para {event}",
                "{giver} ha transferido una entrada para {event} a {receiver}. Tiene un código nuevo; el anterior ya no es "
                    + "válido.\n\nEntrada {ticket}"
            ),
            .french: .init(
                "Un billet pour {event} a été transféré",
                "{giver} a transféré un billet pour {event} à {receiver}. Il a un nouveau code ; l'ancien n'est plus "
                    + "valable.\n\nBillet {ticket}"
            ),
        ]
    )

    /// Sent to the buyer after a refund. The main text is for a refund to a card.
    static let ticketsRefunded = Notice(
        34,
        "tickets-refunded",
        .receipts,
        [
            .english: .init(
                "Refund of {amount} for {event}",
                "{amount} for {event} goes back to your original payment method. Tickets that are no longer "
                    + "valid: {tickets}."
            ),
            .german: .init(
                "Erstattung von {amount} für {event}",
                "{amount} für {event} werden auf Ihr ursprüngliches Zahlungsmittel erstattet. Tickets, die nicht "
                    + "mehr gelten: {tickets}."
            ),
            .spanish: .init(
                "Reembolso de {amount} por {event}",
                "Los {amount} de {event} se devuelven a su medio de pago original. Entradas que ya no son "
                    + "válidas: {tickets}."
            ),
            .french: .init(
                "Remboursement de {amount} pour {event}",
                "{amount} pour {event} sont remboursés sur votre moyen de paiement initial. Billets qui ne sont "
                    + "plus valables : {tickets}."
            ),
        ]
    )
    .exempt(.recipient, .cardPayment, .walletPayment).withRefundVariants.withOrganizerVariant

    /// Sent to the buyer instead of ``ticketsRefunded`` if the event's cancellation caused the refund.
    static let ticketsCancelled = Notice(
        35,
        "tickets-cancelled",
        .receipts,
        [
            .english: .init(
                "{event} was cancelled",
                "{event} will not take place. Your tickets are no longer valid, and you get {amount} back."
            ),
            .german: .init(
                "{event} wurde abgesagt",
                "{event} findet nicht statt. Ihre Tickets gelten nicht mehr, und Sie bekommen {amount} zurück."
            ),
            .spanish: .init(
                "{event} se ha cancelado",
                "{event} no se celebra. Sus entradas ya no son válidas y se le devuelven {amount}."
            ),
            .french: .init(
                "{event} est annulé",
                "{event} n'aura pas lieu. Vos billets ne sont plus valables et {amount} vous sont remboursés."
            ),
        ]
    )
    .exempt(.recipient, .cardPayment, .walletPayment).bulk().withCancellationVariants

    /// Sent to the holder of a refunded ticket that another user bought.
    static let ticketEnded = Notice(
        36,
        "ticket-ended",
        .receipts,
        [
            .english: .init(
                "Your ticket for {event} is no longer valid",
                "Your ticket for {event} was refunded to its buyer, and is no longer valid.\n\nTicket {ticket}"
            ),
            .german: .init(
                "Ihr Ticket für {event} gilt nicht mehr",
                "Ihr Ticket für {event} wurde der Person erstattet, die es gekauft hat. Es gilt nicht mehr.\n\nTicket {ticket}"
            ),
            .spanish: .init(
                "Su entrada para {event} ya no es válida",
                "Su entrada para {event} se ha reembolsado a quien la compró y ya no es válida.\n\nEntrada {ticket}"
            ),
            .french: .init(
                "Votre billet pour {event} n'est plus valable",
                "Votre billet pour {event} a été remboursé à la personne qui l'a acheté. Il n'est plus valable.\n\n"
                    + "Billet {ticket}"
            ),
        ]
    ).withUnrefundedVariant

    /// Sent to the holder of a ticket that another user bought, if the event is cancelled.
    static let ticketCancelled = Notice(
        38,
        "ticket-cancelled",
        .receipts,
        [
            .english: .init(
                "{event} was cancelled",
                "{event} will not take place. Your ticket is no longer valid.\n\nTicket {ticket}"
            ),
            .german: .init(
                "{event} wurde abgesagt",
                "{event} findet nicht statt. Ihr Ticket gilt nicht mehr.\n\nTicket {ticket}"
            ),
            .spanish: .init(
                "{event} se ha cancelado",
                "{event} no se celebra. Su entrada ya no es válida.\n\nEntrada {ticket}"
            ),
            .french: .init(
                "{event} est annulé",
                "{event} n'aura pas lieu. Votre billet n'est plus valable.\n\nBillet {ticket}"
            ),
        ]
    )

    static let placesOffered = Notice(
        37,
        "places-offered",
        .offers,
        [
            .english: .init(
                "Tickets for {event} are available",
                "{places} for {event} are held for you until {until}. Pay by then, or they go to the next person "
                    + "on the waitlist."
            ),
            .german: .init(
                "Tickets für {event} sind verfügbar",
                "{places} für {event} sind bis {until} für Sie reserviert. Bezahlen Sie bis dahin, sonst bekommt "
                    + "sie jemand anderes."
            ),
            .spanish: .init(
                "Hay entradas disponibles para {event}",
                "{places} para {event} están reservadas para usted hasta {until}. Pague antes; si no, pasan a "
                    + "otra persona."
            ),
            .french: .init(
                "Des billets pour {event} sont disponibles",
                "{places} pour {event} vous sont réservés jusqu'au {until}. Payez d'ici là, sinon ils iront à "
                    + "quelqu'un d'autre."
            ),
        ]
    )
    .exempt(.recipient, .visitor)
}
