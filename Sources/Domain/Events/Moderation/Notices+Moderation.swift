import DomainNotifications

/// These notices go to the organization's owners. The exemption means that they count against no sender's mail quota.
extension Notices {
    static let eventHidden = Notice(
        109,
        "event-hidden",
        .events,
        [
            .english: .init(
                "{event} was hidden",
                "An administrator has hidden {event}. Visitors cannot see it, and it accepts no gifts and sells "
                    + "no tickets. Contact the site's administrators."
            ),
            .german: .init(
                "{event} wurde ausgeblendet",
                "Die Administration hat {event} ausgeblendet. Die Seite ist nicht mehr öffentlich, und es sind "
                    + "weder Spenden noch Ticketkäufe möglich. Wenden Sie sich an die Betreiber dieser Website."
            ),
            .spanish: .init(
                "Se ha ocultado {event}",
                "La administración ha ocultado {event}. El público no puede verlo, y no admite donaciones ni "
                    + "vende entradas. Contacte con los responsables de este sitio."
            ),
            .french: .init(
                "{event} a été masqué",
                "L'administration a masqué {event}. Le public ne peut plus le voir, et ni les dons ni les "
                    + "achats de billets ne sont possibles. Contactez les responsables de ce site."
            ),
        ]
    )
    .exempt(.recipient)

    static let eventShown = Notice(
        110,
        "event-shown",
        .events,
        [
            .english: .init(
                "{event} is visible again",
                "An administrator has made {event} visible again."
            ),
            .german: .init(
                "{event} ist wieder sichtbar",
                "Die Administration hat {event} wieder sichtbar gemacht."
            ),
            .spanish: .init(
                "{event} vuelve a ser visible",
                "La administración ha vuelto a mostrar {event}."
            ),
            .french: .init(
                "{event} est de nouveau visible",
                "L'administration a rendu {event} de nouveau visible."
            ),
        ]
    )
    .exempt(.recipient)

    static let organizerApproved = Notice(
        111,
        "organizer-approved",
        .events,
        [
            .english: .init(
                "You are approved as an organizer",
                "Your causes and events can now appear on the home page and in its search."
            ),
            .german: .init(
                "Sie sind als Organisator freigegeben",
                "Ihre Spendenaktionen und Veranstaltungen können jetzt auf der Startseite und in der Suche "
                    + "erscheinen."
            ),
            .spanish: .init(
                "Se ha aprobado su cuenta de organizador",
                "Sus causas y eventos ya pueden aparecer en la página de inicio y en su buscador."
            ),
            .french: .init(
                "Votre compte d'organisateur est approuvé",
                "Vos causes et événements peuvent désormais figurer sur la page d'accueil et dans sa recherche."
            ),
        ]
    )
    .exempt(.recipient)

    static let organizationHidden = Notice(
        114,
        "organization-hidden",
        .account,
        [
            .english: .init(
                "Organizer {organization} was hidden",
                "An administrator has hidden the organizer {organization}. Its pages, events, meetings and "
                    + "services are not public, and it sends no messages. Contact the site's administrators."
            ),
            .german: .init(
                "Organisator {organization} wurde ausgeblendet",
                "Die Administration hat den Organisator {organization} ausgeblendet. Seine Seiten, "
                    + "Veranstaltungen, Treffen und Dienste sind nicht öffentlich, und er versendet keine "
                    + "Nachrichten. Wenden Sie sich an die Betreiber dieser Website."
            ),
            .spanish: .init(
                "Se ha ocultado al organizador {organization}",
                "La administración ha ocultado al organizador {organization}. Sus páginas, eventos, reuniones "
                    + "y servicios no son públicos, y no envía mensajes. Contacte con los responsables de este "
                    + "sitio."
            ),
            .french: .init(
                "L'organisateur {organization} a été masqué",
                "L'administration a masqué l'organisateur {organization}. Ses pages, événements, réunions et "
                    + "services ne sont plus publics, et il n'envoie plus de messages. Contactez les responsables "
                    + "de ce site."
            ),
        ]
    )
    .exempt(.recipient)

    static let organizationShown = Notice(
        115,
        "organization-shown",
        .account,
        [
            .english: .init(
                "Organizer {organization} is visible again",
                "An administrator has made the organizer {organization} visible again."
            ),
            .german: .init(
                "Organisator {organization} ist wieder sichtbar",
                "Die Administration hat den Organisator {organization} wieder sichtbar gemacht."
            ),
            .spanish: .init(
                "El organizador {organization} vuelve a ser visible",
                "La administración ha vuelto a mostrar al organizador {organization}."
            ),
            .french: .init(
                "L'organisateur {organization} est de nouveau visible",
                "L'administration a rendu l'organisateur {organization} de nouveau visible."
            ),
        ]
    )
    .exempt(.recipient)
}
