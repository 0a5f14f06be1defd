import DomainCore
import DomainNotifications

/// The notifications about a search.
enum MatchingNotices {
    static let all = [booked, offer, searching, unserved]

    static let booked = Notice(
        188,
        "order-booked",
        .orders,
        [
            .english: .linked(
                "We have received your booking: {service}",
                "It is for {time}. We will notify you when a helper has accepted it."
            ),
            .german: .linked(
                "Wir haben Ihre Buchung erhalten: {service}",
                "Sie gilt für {time}. Wir melden uns, sobald eine Hilfe zugesagt hat."
            ),
            .spanish: .linked(
                "Hemos recibido su reserva: {service}",
                "Es para el {time}. Le avisaremos cuando un ayudante la acepte."
            ),
            .french: .linked(
                "Nous avons reçu votre réservation : {service}",
                "Elle est pour le {time}. Nous vous préviendrons quand une aide l'aura acceptée."
            ),
        ]
    )
    .exempt(.recipient)

    static let offer = Notice(
        210,
        "order-offer",
        .orders,
        [
            .english: .init(
                "New offer: {service}, {meters} m away",
                "The work is in the zone {zone}, and you would earn about {earnings}. The offer expires within a minute."
            ),
            .german: .init(
                "Neues Angebot: {service}, {meters} m entfernt",
                "Der Einsatz liegt im Gebiet {zone}, und Sie würden etwa {earnings} verdienen. Das Angebot verfällt "
                    + "innerhalb einer Minute."
            ),
            .spanish: .init(
                "Nueva oferta: {service}, a {meters} m",
                "El trabajo es en la zona {zone} y ganaría unos {earnings}. La oferta caduca en un minuto como máximo."
            ),
            .french: .init(
                "Nouvelle offre : {service}, à {meters} m",
                "La mission se trouve dans la zone {zone} et vous gagneriez environ {earnings}. L'offre expire dans une "
                    + "minute au plus."
            ),
        ]
    )
    .exempt(.recipient).urgent(until: "expiresAt")

    static let searching = Notice(
        211,
        "order-searching",
        .orders,
        [
            .english: .init(
                "We are looking for another helper for {service}",
                "Your helper cannot come. You pay nothing for that, and you do not need to do anything."
            ),
            .german: .init(
                "Wir suchen eine andere Hilfe für {service}",
                "Ihre Hilfe kann nicht kommen. Dafür zahlen Sie nichts, und Sie müssen nichts tun."
            ),
            .spanish: .init(
                "Estamos buscando a otra persona para {service}",
                "La persona asignada no puede acudir. No pagará nada por ello y no tiene que hacer nada."
            ),
            .french: .init(
                "Nous cherchons une autre personne pour {service}",
                "La personne prévue ne peut pas venir. Cela ne vous coûte rien et vous n'avez rien à faire."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "worked",
        [
            .english: .linked(
                "We are looking for another helper for {service}",
                "Your helper cannot continue. A manager will check whether any work is to be billed."
            ),
            .german: .linked(
                "Wir suchen eine andere Hilfe für {service}",
                "Ihre Hilfe kann nicht weitermachen. Die Einsatzleitung prüft, ob Arbeit abzurechnen ist."
            ),
            .spanish: .linked(
                "Estamos buscando a otra persona para {service}",
                "La persona asignada no puede continuar. Un responsable comprobará si hay trabajo que facturar."
            ),
            .french: .linked(
                "Nous cherchons une autre personne pour {service}",
                "La personne prévue ne peut pas continuer. Un responsable vérifiera s'il y a du travail à facturer."
            ),
        ]
    )
    .adding(
        variant: "reopened",
        [
            .english: .linked(
                "We are looking for a helper again: {service}",
                "The organization has taken up your request. If you no longer need help, cancel it."
            ),
            .german: .linked(
                "Wir suchen wieder eine Hilfe: {service}",
                "Die Organisation hat Ihre Anfrage aufgegriffen. Wenn Sie keine Hilfe mehr brauchen, stornieren "
                    + "Sie sie."
            ),
            .spanish: .linked(
                "Volvemos a buscar un ayudante: {service}",
                "La organización ha retomado su solicitud. Si ya no necesita ayuda, cancélela."
            ),
            .french: .linked(
                "Nous cherchons de nouveau une aide : {service}",
                "L'organisation a repris votre demande. Si vous n'avez plus besoin d'aide, annulez-la."
            ),
        ]
    )

    static let unserved = Notice(
        212,
        "order-unserved",
        .orders,
        [
            .english: .init(
                "We found no helper for {service}",
                "Nobody was available in time. You pay nothing. To try again, make a new request."
            ),
            .german: .init(
                "Wir haben keine Hilfe für {service} gefunden",
                "Niemand war rechtzeitig verfügbar. Sie zahlen nichts. Mit einer neuen Anfrage versuchen Sie es noch "
                    + "einmal."
            ),
            .spanish: .init(
                "No hemos encontrado a nadie para {service}",
                "No había nadie disponible a tiempo. No pagará nada. Para volver a intentarlo, haga una nueva solicitud."
            ),
            .french: .init(
                "Nous n'avons trouvé personne pour {service}",
                "Personne n'était disponible à temps. Vous ne payez rien. Pour réessayer, faites une nouvelle demande."
            ),
        ]
    )
    .exempt(.recipient)
}
