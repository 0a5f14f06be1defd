internal import DomainCore
internal import DomainNotifications

/// The notifications for managers. They name no person and no place, so an erasure need not find them.
enum ManagerNotices {
    static let all = [booked, unserved, late, overrun, cashDisputed, serviceHidden, cancelled, complaint]

    static let booked = Notice(
        193,
        "dispatch-booked",
        .orders,
        [
            .english: .linked(
                "New booking: {service}",
                "It is for {time}. Offer it to a helper, or one must be online 30 minutes before."
            ),
            .german: .linked(
                "Neue Buchung: {service}",
                "Sie gilt für {time}. Bieten Sie sie einer Hilfe an, sonst muss 30 Minuten vorher eine online sein."
            ),
            .spanish: .linked(
                "Nueva reserva: {service}",
                "Es para el {time}. Ofrézcala a un ayudante, o deberá haber uno en línea 30 minutos antes."
            ),
            .french: .linked(
                "Nouvelle réservation : {service}",
                "Elle est pour le {time}. Proposez-la à un intervenant, sinon la recherche débute 30 minutes avant."
            ),
        ]
    )

    static let unserved = Notice(
        194,
        "dispatch-unserved",
        .orders,
        [
            .english: .linked(
                "A request found no helper: {service}",
                "You can still offer it to a helper of your choice."
            ),
            .german: .linked(
                "Eine Anfrage blieb ohne Hilfe: {service}",
                "Sie können sie noch einer Hilfe Ihrer Wahl anbieten."
            ),
            .spanish: .linked(
                "Una solicitud quedó sin ayudante: {service}",
                "Aún puede ofrecerla al ayudante que elija."
            ),
            .french: .linked(
                "Une demande est restée sans intervenant : {service}",
                "Vous pouvez encore la proposer à l'intervenant de votre choix."
            ),
        ]
    )

    static let late = Notice(
        195,
        "dispatch-late",
        .orders,
        [
            .english: .linked(
                "A helper is late: {service}",
                "You can give the order to another helper, or cancel it."
            ),
            .german: .linked(
                "Eine Hilfe verspätet sich: {service}",
                "Sie können den Auftrag neu vergeben oder stornieren."
            ),
            .spanish: .linked(
                "Un ayudante se retrasa: {service}",
                "Puede asignar el pedido a otra persona o cancelarlo."
            ),
            .french: .linked(
                "Un intervenant est en retard : {service}",
                "Vous pouvez réattribuer la commande ou l'annuler."
            ),
        ]
    )
    .exempt(.recipient)

    static let overrun = Notice(
        196,
        "dispatch-overrun",
        .orders,
        [
            .english: .linked(
                "An order has run over its time: {service}",
                "If nobody stopped the clock, you can stop it and lower the bill."
            ),
            .german: .linked(
                "Ein Auftrag hat seine Zeit überschritten: {service}",
                "Falls niemand die Zeit angehalten hat, können Sie das tun und den Betrag senken."
            ),
            .spanish: .linked(
                "Un pedido ha superado su tiempo: {service}",
                "Si nadie detuvo el tiempo, puede detenerlo y rebajar la cuenta."
            ),
            .french: .linked(
                "Une commande a dépassé sa durée : {service}",
                "Si personne n'a arrêté le temps, vous pouvez l'arrêter et réduire le montant."
            ),
        ]
    )
    .exempt(.recipient)

    static let cashDisputed = Notice(
        197,
        "dispatch-cash-disputed",
        .orders,
        [
            .english: .linked(
                "A cash payment is disputed: {service}",
                "The cash was reported as not received. Please decide on the order's page."
            ),
            .german: .linked(
                "Eine Barzahlung ist strittig: {service}",
                "Das Geld wurde als nicht erhalten gemeldet. Bitte entscheiden Sie auf der Seite des Auftrags."
            ),
            .spanish: .linked(
                "Hay un pago en efectivo en disputa: {service}",
                "Se ha indicado que no se recibió el dinero. Decida en la página del pedido."
            ),
            .french: .linked(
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
            .english: .linked(
                "An admin has hidden your service: {service}",
                "It takes no requests, and its ongoing orders end. Contact the site's administrators."
            ),
            .german: .linked(
                "Ihr Dienst wurde ausgeblendet: {service}",
                "Er nimmt keine Anfragen an, und laufende Aufträge enden. Wenden Sie sich an die Betreiber."
            ),
            .spanish: .linked(
                "Se ha ocultado su servicio: {service}",
                "No admite solicitudes y sus pedidos en curso terminan. Contacte con quienes administran el sitio."
            ),
            .french: .linked(
                "Votre service a été masqué : {service}",
                "Il ne reçoit plus de demandes et ses commandes prennent fin. Contactez les responsables du site."
            ),
        ]
    )
    .exempt(.recipient)

    static let cancelled = Notice(
        190,
        "dispatch-cancelled",
        .orders,
        [
            .english: .linked("A booking was cancelled: {service}", "No helper is needed for {time}."),
            .german: .linked("Eine Buchung wurde storniert: {service}", "Für {time} wird keine Hilfe mehr gebraucht."),
            .spanish: .linked("Se ha cancelado una reserva: {service}", "Ya no hace falta un ayudante para el {time}."),
            .french: .linked(
                "Une réservation a été annulée : {service}",
                "Aucun intervenant n'est nécessaire pour le {time}."
            ),
        ]
    )

    static let complaint = Notice(
        191,
        "dispatch-complaint",
        .orders,
        [
            .english: .linked(
                "A complaint about an order: {service}",
                "Read it on the order's page. Only its author and the managers see it."
            ),
            .german: .linked(
                "Eine Beschwerde zu einem Auftrag: {service}",
                "Sie steht auf der Seite des Auftrags. Nur die Leitung und wer sie verfasst hat, sehen sie."
            ),
            .spanish: .linked(
                "Una queja sobre un pedido: {service}",
                "Léala en la página del pedido. Solo la ven su autor y los responsables."
            ),
            .french: .linked(
                "Une réclamation sur une commande : {service}",
                "Lisez-la sur la page de la commande. Seuls son auteur et les responsables la voient."
            ),
        ]
    )
    .exempt(.recipient)
}
