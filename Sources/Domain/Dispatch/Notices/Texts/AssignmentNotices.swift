import DomainCore
import DomainNotifications

/// The notifications about a request that a manager offers to a chosen associate.
enum AssignmentNotices {
    static let all = [offered, confirmed, taken, declined, due]

    static let offered = Notice(
        200,
        "order-assignment",
        .orders,
        [
            .english: .linked(
                "Can you take this on? {service}",
                "A manager asks you for {time}. Accept or decline on your shift page."
            ),
            .german: .linked(
                "Können Sie das übernehmen? {service}",
                "Die Organisation fragt Sie für {time} an. Sagen Sie auf Ihrer Schichtseite zu oder ab."
            ),
            .spanish: .linked(
                "¿Puede encargarse? {service}",
                "La organización se lo pide para el {time}. Acepte o rechace en su página de turno."
            ),
            .french: .linked(
                "Pouvez-vous vous en charger ? {service}",
                "L'organisation vous sollicite pour le {time}. Acceptez ou refusez sur votre page de service."
            ),
        ]
    )
    .exempt(.recipient).urgent(for: .days(1))

    static let confirmed = Notice(
        201,
        "order-confirmed",
        .orders,
        [
            .english: .linked(
                "A helper has confirmed: {service}",
                "Your booking for {time} has a helper. We will remind you shortly before the start."
            ),
            .german: .linked(
                "Eine Hilfe hat zugesagt: {service}",
                "Ihre Buchung für {time} ist besetzt. Wir erinnern Sie kurz vor dem Beginn."
            ),
            .spanish: .linked(
                "Un ayudante ha confirmado: {service}",
                "Su reserva para el {time} ya tiene ayudante. Se lo recordaremos poco antes del inicio."
            ),
            .french: .linked(
                "Une aide a confirmé : {service}",
                "Votre réservation du {time} est pourvue. Nous vous le rappellerons peu avant le début."
            ),
        ]
    )
    .exempt(.recipient)

    static let taken = Notice(
        202,
        "dispatch-confirmed",
        .orders,
        [
            .english: .linked("The helper has accepted: {service}", "The booking for {time} is covered."),
            .german: .linked("Die Hilfe hat zugesagt: {service}", "Die Buchung für {time} ist besetzt."),
            .spanish: .linked("El ayudante ha aceptado: {service}", "La reserva para el {time} está cubierta."),
            .french: .linked("L'intervenant a accepté : {service}", "La réservation du {time} est pourvue."),
        ]
    )
    .exempt(.recipient)

    static let declined = Notice(
        203,
        "dispatch-declined",
        .orders,
        [
            .english: .linked(
                "The chosen helper is not coming: {service}",
                "You can offer the request for {time} to another helper."
            ),
            .german: .linked(
                "Die gewählte Hilfe kommt nicht: {service}",
                "Sie können die Anfrage für {time} einer anderen Hilfe anbieten."
            ),
            .spanish: .linked(
                "El ayudante elegido no acudirá: {service}",
                "Puede ofrecer la solicitud para el {time} a otra persona."
            ),
            .french: .linked(
                "L'intervenant choisi ne viendra pas : {service}",
                "Vous pouvez proposer la demande du {time} à une autre personne."
            ),
        ]
    )
    .exempt(.recipient)

    static let due = Notice(
        204,
        "order-due",
        .orders,
        [
            .english: .linked(
                "Time to set out: {service}",
                "You are expected at {time}. The order is on your shift page."
            ),
            .german: .linked(
                "Zeit zum Aufbruch: {service}",
                "Ihr Termin: {time}. Der Auftrag steht auf Ihrer Schichtseite."
            ),
            .spanish: .linked(
                "Es hora de salir: {service}",
                "Le esperan el {time}. El pedido está en su página de turno."
            ),
            .french: .linked(
                "Il est temps de partir : {service}",
                "On vous attend le {time}. La commande figure sur votre page de service."
            ),
        ]
    )
    .exempt(.recipient).urgent(for: OrderLimits.travelTime)
}
