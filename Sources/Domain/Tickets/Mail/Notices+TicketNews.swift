import DomainNotifications

/// The templates of ``TicketNews``.
extension Notices {
    static let ticketReceived = Notice(
        166,
        "ticket-received",
        .receipts,
        [
            .english: .init(
                "A ticket for {event}",
                "A ticket for {event} was transferred to you.",
                mail: "{giver} has transferred a ticket for {event} to you."
            ),
            .german: .init(
                "Ein Ticket für {event}",
                "Ein Ticket für {event} wurde an Sie weitergegeben.",
                mail: "{giver} hat ein Ticket für {event} an Sie weitergegeben."
            ),
            .spanish: .init(
                "Una entrada para {event}",
                "Le han cedido una entrada para {event}.",
                mail: "{giver} le ha cedido una entrada para {event}."
            ),
            .french: .init(
                "Un billet pour {event}",
                "Un billet pour {event} vous a été cédé.",
                mail: "{giver} vous a cédé un billet pour {event}."
            ),
        ]
    )

    static let ticketSent = Notice(
        171,
        "ticket-sent",
        .receipts,
        [
            .english: .init("Your tickets for {event}", "The organizer of {event} has sent you your tickets."),
            .german: .init("Ihre Tickets für {event}", "Der Organisator von {event} hat Ihnen Ihre Tickets gesendet."),
            .spanish: .init("Sus entradas para {event}", "El organizador de {event} le ha enviado sus entradas."),
            .french: .init("Vos billets pour {event}", "L'organisateur de {event} vous a envoyé vos billets."),
        ]
    )

    static let guestReplaced = Notice(
        172,
        "guest-replaced",
        .receipts,
        [
            .english: .init(
                "Your place at {event} has gone to another guest",
                "Another guest now has your place at {event}. Your ticket for it is no longer valid."
            ),
            .german: .init(
                "Ihr Platz bei {event} wurde neu vergeben",
                "Ein anderer Gast hat jetzt Ihren Platz bei {event}. Ihr Ticket dafür gilt nicht mehr."
            ),
            .spanish: .init(
                "Su plaza en {event} ha pasado a otra persona",
                "Otra persona ocupa ahora su plaza en {event}. Su entrada ya no es válida."
            ),
            .french: .init(
                "Votre place à {event} a été réattribuée",
                "Une autre personne a désormais votre place à {event}. Votre billet n'est plus valable."
            ),
        ]
    )

    static let eventMoved = Notice(
        167,
        "event-moved",
        .receipts,
        [
            .english: .init(
                "New date or venue for {event}",
                "The date or venue of {event} has changed. Your tickets stay valid."
            ),
            .german: .init(
                "Neuer Termin oder Ort für {event}",
                "Der Termin oder der Ort von {event} hat sich geändert. Ihre Tickets bleiben gültig."
            ),
            .spanish: .init(
                "Nueva fecha o lugar para {event}",
                "La fecha o el lugar de {event} ha cambiado. Sus entradas siguen siendo válidas."
            ),
            .french: .init(
                "Nouvelle date ou nouveau lieu pour {event}",
                "La date ou le lieu de {event} a changé. Vos billets restent valables."
            ),
        ]
    ).bulk()

    static let cancelledBeforePurchase = Notice(
        168,
        "cancelled-before-purchase",
        .offers,
        [
            .english: .init(
                "{event} was cancelled",
                "{event} will not take place. You can no longer get the tickets that you were waiting for."
            ),
            .german: .init(
                "{event} wurde abgesagt",
                "{event} findet nicht statt. Die Tickets, auf die Sie gewartet oder die Sie reserviert haben, entfallen."
            ),
            .spanish: .init(
                "{event} se ha cancelado",
                "{event} no se celebra. Ya no puede obtener las entradas que esperaba o tenía reservadas."
            ),
            .french: .init(
                "{event} est annulé",
                "{event} n'aura pas lieu. Les billets que vous attendiez ou aviez réservés ne sont plus disponibles."
            ),
        ]
    )
    .exempt(.recipient, .visitor)

    static let waitlistClosed = Notice(
        169,
        "waitlist-closed",
        .offers,
        [
            .english: .init(
                "No tickets for {event}",
                "Tickets for {event} are no longer available, so the waitlist has closed."
            ),
            .german: .init(
                "Keine Tickets für {event}",
                "Der Verkauf für {event} ist beendet, und damit die Warteliste."
            ),
            .spanish: .init(
                "Sin entradas para {event}",
                "La venta para {event} ha terminado, y con ella la lista de espera."
            ),
            .french: .init(
                "Pas de billets pour {event}",
                "La vente pour {event} est terminée, ainsi que la liste d'attente."
            ),
        ]
    )
    .exempt(.recipient, .visitor).bulk()

    static let ticketPassedOn = Notice(
        170,
        "ticket-passed-on",
        .receipts,
        [
            .english: .init(
                "You transferred a ticket for {event}",
                "You have transferred a ticket for {event}. Its old code is no longer valid.\n\nTicket {ticket}"
            ),
            .german: .init(
                "Sie haben ein Ticket für {event} weitergegeben",
                "Sie haben ein Ticket für {event} weitergegeben. Der alte Code gilt nicht mehr.\n\nTicket {ticket}"
            ),
            .spanish: .init(
                "Ha cedido una entrada para {event}",
                "Ha cedido una entrada para {event}. El código anterior ya no es válido.\n\nEntrada {ticket}"
            ),
            .french: .init(
                "Vous avez cédé un billet pour {event}",
                "Vous avez cédé un billet pour {event}. Son ancien code n'est plus valable.\n\nBillet {ticket}"
            ),
        ]
    )
    .exempt(.recipient)
}
