internal import DomainCore
internal import DomainNotifications

/// The notifications for managers. They name no person and no place, so an erasure need not find them.
enum ManagerNotices {
    static let all = [booked, unserved, late, overrun, cashDisputed, serviceHidden]

    static func notice(for reason: ManagerAlert.Reason) -> Notice {
        switch reason {
        case .booked: booked
        case .unserved: unserved
        case .late: late
        case .overrun: overrun
        case .cashDisputed: cashDisputed
        }
    }

    private static let booked = Notice(
        193,
        "dispatch-booked",
        .orders,
        [
            .english: OrderNotices.words(
                "New booking: {service}",
                "It is for {time}. A helper must be online 30 minutes before."
            ),
            .german: OrderNotices.words(
                "Neue Buchung: {service}",
                "Sie gilt für {time}. 30 Minuten vorher muss eine Hilfe online sein."
            ),
            .spanish: OrderNotices.words(
                "Nueva reserva: {service}",
                "Es para el {time}. Debe haber un ayudante en línea 30 minutos antes."
            ),
            .french: OrderNotices.words(
                "Nouvelle réservation : {service}",
                "Elle est pour le {time}. Un intervenant doit être en ligne 30 minutes avant."
            ),
        ]
    )

    private static let unserved = Notice(
        194,
        "dispatch-unserved",
        .orders,
        [
            .english: OrderNotices.words(
                "A request found no helper: {service}",
                "Check that enough helpers are online in its zone."
            ),
            .german: OrderNotices.words(
                "Eine Anfrage blieb ohne Hilfe: {service}",
                "Prüfen Sie, ob in ihrem Gebiet genug Hilfen online sind."
            ),
            .spanish: OrderNotices.words(
                "Una solicitud quedó sin ayudante: {service}",
                "Compruebe que haya suficientes ayudantes en línea en su zona."
            ),
            .french: OrderNotices.words(
                "Une demande est restée sans intervenant : {service}",
                "Vérifiez qu'assez d'intervenants sont en ligne dans sa zone."
            ),
        ]
    )

    private static let late = Notice(
        195,
        "dispatch-late",
        .orders,
        [
            .english: OrderNotices.words(
                "A helper is late: {service}",
                "You can give the order to another helper, or cancel it."
            ),
            .german: OrderNotices.words(
                "Eine Hilfe verspätet sich: {service}",
                "Sie können den Auftrag neu vergeben oder stornieren."
            ),
            .spanish: OrderNotices.words(
                "Un ayudante se retrasa: {service}",
                "Puede asignar el pedido a otra persona o cancelarlo."
            ),
            .french: OrderNotices.words(
                "Un intervenant est en retard : {service}",
                "Vous pouvez réattribuer la commande ou l'annuler."
            ),
        ]
    )
    .exempt(.recipient)

    private static let overrun = Notice(
        196,
        "dispatch-overrun",
        .orders,
        [
            .english: OrderNotices.words(
                "An order has run over its time: {service}",
                "If nobody stopped the clock, you can stop it and lower the bill."
            ),
            .german: OrderNotices.words(
                "Ein Auftrag hat seine Zeit überschritten: {service}",
                "Falls niemand die Zeit angehalten hat, können Sie das tun und den Betrag senken."
            ),
            .spanish: OrderNotices.words(
                "Un pedido ha superado su tiempo: {service}",
                "Si nadie detuvo el tiempo, puede detenerlo y rebajar la cuenta."
            ),
            .french: OrderNotices.words(
                "Une commande a dépassé sa durée : {service}",
                "Si personne n'a arrêté le temps, vous pouvez l'arrêter et réduire le montant."
            ),
        ]
    )
    .exempt(.recipient)

    private static let cashDisputed = Notice(
        197,
        "dispatch-cash-disputed",
        .orders,
        [
            .english: OrderNotices.words(
                "A cash payment is disputed: {service}",
                "The cash was reported as not received. Please decide on the order's page."
            ),
            .german: OrderNotices.words(
                "Eine Barzahlung ist strittig: {service}",
                "Das Geld wurde als nicht erhalten gemeldet. Bitte entscheiden Sie auf der Seite des Auftrags."
            ),
            .spanish: OrderNotices.words(
                "Hay un pago en efectivo en disputa: {service}",
                "Se ha indicado que no se recibió el dinero. Decida en la página del pedido."
            ),
            .french: OrderNotices.words(
                "Un paiement en espèces est contesté : {service}",
                "Les espèces ont été déclarées non reçues. Merci de trancher sur la page de la commande."
            ),
        ]
    )
    .exempt(.recipient)

    static let serviceHidden = Notice(
        198,
        "dispatch-service-hidden",
        .orders,
        [
            .english: OrderNotices.words(
                "An admin has hidden your service: {service}",
                "It takes no requests, and its ongoing orders end. Contact the site's administrators."
            ),
            .german: OrderNotices.words(
                "Ihr Dienst wurde ausgeblendet: {service}",
                "Er nimmt keine Anfragen an, und laufende Aufträge enden. Wenden Sie sich an die Betreiber."
            ),
            .spanish: OrderNotices.words(
                "Se ha ocultado su servicio: {service}",
                "No admite solicitudes y sus pedidos en curso terminan. Contacte con quienes administran el sitio."
            ),
            .french: OrderNotices.words(
                "Votre service a été masqué : {service}",
                "Il ne reçoit plus de demandes et ses commandes prennent fin. Contactez les responsables du site."
            ),
        ]
    )
    .exempt(.recipient)
}
