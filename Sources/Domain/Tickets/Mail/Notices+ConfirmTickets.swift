import DomainCore
package import DomainNotifications

extension Notices {
    /// Sent by ``FreePlacesHeld`` to a guest's address. The free tickets are issued only after its link is opened.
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
