internal import DomainNotifications

extension Notices {
    static let tickets = Notice(
        32,
        "tickets",
        .receipts,
        [
            .english: .init(
                "Your tickets for {event}",
                "You have tickets for {event}.\n\n{places}\n\nTotal: {total}\nReservation {reservation}"
            ),
            .german: .init(
                "Ihre Tickets für {event}",
                "Sie haben Tickets für {event}.\n\n{places}\n\nSumme: {total}\nReservierung {reservation}"
            ),
            .spanish: .init(
                "Sus entradas para {event}",
                "Tiene entradas para {event}.\n\n{places}\n\nTotal: {total}\nReserva {reservation}"
            ),
            .french: .init(
                "Vos billets pour {event}",
                "Vous avez des billets pour {event}.\n\n{places}\n\nTotal : {total}\nRéservation {reservation}"
            ),
        ]
    )
    .adding(
        variant: "with-gift",
        [
            .english: .init(
                "Your tickets for {event}",
                "You have tickets for {event}.\n\n{places}\n\nYour gift: {gift}\n"
                    + "Total: {total}\nReservation {reservation}"
            ),
            .german: .init(
                "Ihre Tickets für {event}",
                "Sie haben Tickets für {event}.\n\n{places}\n\nIhre Spende: {gift}\n"
                    + "Summe: {total}\nReservierung {reservation}"
            ),
            .spanish: .init(
                "Sus entradas para {event}",
                "Tiene entradas para {event}.\n\n{places}\n\nSu donación: {gift}\n"
                    + "Total: {total}\nReserva {reservation}"
            ),
            .french: .init(
                "Vos billets pour {event}",
                "Vous avez des billets pour {event}.\n\n{places}\n\nVotre don : {gift}\n"
                    + "Total : {total}\nRéservation {reservation}"
            ),
        ]
    )

    static let ticketTransferred = Notice(
        33,
        "ticket-transferred",
        .receipts,
        [
            .english: .init(
                "A ticket for {event} was transferred",
                "{giver} has given a ticket for {event} to {receiver}, who has a new code. The old code is not valid any "
                    + "more.\n\nTicket {ticket}"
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

    static let ticketsRefunded = Notice(
        34,
        "tickets-refunded",
        .receipts,
        [
            .english: .init(
                "Refund of {amount} for {event}",
                "{amount} for {event} goes back to where it came from. Tickets that are not valid any more: {tickets}.\n\n"
                    + "Reservation {reservation}"
            ),
            .german: .init(
                "Erstattung von {amount} für {event}",
                "{amount} für {event} gehen dorthin zurück, woher sie kamen. Tickets, die nicht mehr gelten: {tickets}.\n\n"
                    + "Reservierung {reservation}"
            ),
            .spanish: .init(
                "Reembolso de {amount} por {event}",
                "Los {amount} de {event} vuelven al lugar de donde vinieron. Entradas que ya no son válidas: {tickets}.\n\n"
                    + "Reserva {reservation}"
            ),
            .french: .init(
                "Remboursement de {amount} pour {event}",
                "{amount} pour {event} retournent d'où ils sont venus. Billets qui ne sont plus valables : "
                    + "{tickets}.\n\nRéservation {reservation}"
            ),
        ]
    ).withRefundVariants

    static let ticketsCancelled = Notice(
        35,
        "tickets-cancelled",
        .receipts,
        [
            .english: .init(
                "{event} was cancelled",
                "{event} does not take place. Your tickets are not valid any more, and you get {amount} back.\n\n"
                    + "Reservation {reservation}"
            ),
            .german: .init(
                "{event} wurde abgesagt",
                "{event} findet nicht statt. Ihre Tickets gelten nicht mehr, und Sie bekommen {amount} zurück.\n\n"
                    + "Reservierung {reservation}"
            ),
            .spanish: .init(
                "{event} se ha cancelado",
                "{event} no se celebra. Sus entradas ya no son válidas y se le devuelven {amount}.\n\n"
                    + "Reserva {reservation}"
            ),
            .french: .init(
                "{event} est annulé",
                "{event} n'aura pas lieu. Vos billets ne sont plus valables et {amount} vous sont remboursés.\n\n"
                    + "Réservation {reservation}"
            ),
        ]
    ).withCancellationVariants

    /// Sent to the holder of a refunded ticket that another user bought.
    static let ticketEnded = Notice(
        36,
        "ticket-ended",
        .receipts,
        [
            .english: .init(
                "Your ticket for {event} is not valid any more",
                "Your ticket for {event} was refunded to who has bought it, and is not valid any more.\n\nTicket {ticket}"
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
                "{event} does not take place. Your ticket is not valid any more.\n\nTicket {ticket}"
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
                "Places for {event} are free",
                "{places} for {event} are held for you until {until}. Pay by then, or they go to the next.\n\n"
                    + "Reservation {reservation}"
            ),
            .german: .init(
                "Plätze für {event} sind frei",
                "{places} für {event} sind bis {until} für Sie reserviert. Bezahlen Sie bis dahin, sonst bekommt sie jemand "
                    + "anderes.\n\nReservierung {reservation}"
            ),
            .spanish: .init(
                "Hay plazas libres para {event}",
                "{places} para {event} están reservadas para usted hasta {until}. Pague antes; si no, pasan a otra persona.\n\n"
                    + "Reserva {reservation}"
            ),
            .french: .init(
                "Des places pour {event} sont libres",
                "{places} pour {event} vous sont réservés jusqu'au {until}. Payez d'ici là, sinon ils iront à quelqu'un "
                    + "d'autre.\n\nRéservation {reservation}"
            ),
        ]
    )
}
