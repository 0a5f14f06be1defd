import DomainCore
import DomainNotifications

/// The notifications for managers. They name no person and no place, so an erasure need not find them.
enum ManagerNotices {
    static let all = [
        booked, unserved, late, overrun, unansweredDoor, callerOrderEnded, cashDisputed, serviceHidden, cancelled,
        complaint,
    ]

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
                "No arrival was reported. You can give the order to another helper, cancel it, or bill it."
            ),
            .german: .linked(
                "Eine Hilfe verspätet sich: {service}",
                "Es wurde keine Ankunft gemeldet. Sie können den Auftrag neu vergeben, stornieren oder abrechnen."
            ),
            .spanish: .linked(
                "Un ayudante se retrasa: {service}",
                "No consta su llegada. Puede asignar el pedido a otra persona, cancelarlo o facturarlo."
            ),
            .french: .linked(
                "Un intervenant est en retard : {service}",
                "Aucune arrivée n'est signalée. Vous pouvez réattribuer la commande, l'annuler ou la facturer."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "start",
        [
            .english: .linked(
                "The work has not started: {service}",
                "The helper has arrived, and has reported nothing since. Please ask what happened. You can "
                    + "bill or cancel the order on its page."
            ),
            .german: .linked(
                "Die Arbeit hat nicht begonnen: {service}",
                "Die Hilfe ist angekommen und hat seitdem nichts gemeldet. Bitte fragen Sie nach. Auf der "
                    + "Seite des Auftrags können Sie ihn abrechnen oder stornieren."
            ),
            .spanish: .linked(
                "El trabajo no ha empezado: {service}",
                "El ayudante ha llegado y no ha comunicado nada desde entonces. Pregunte qué ha pasado. "
                    + "Puede facturar o cancelar el pedido en su página."
            ),
            .french: .linked(
                "Le travail n'a pas commencé : {service}",
                "L'intervenant est arrivé et n'a rien signalé depuis. Merci de vous renseigner. Vous pouvez "
                    + "facturer ou annuler la commande sur sa page."
            ),
        ]
    )
    .adding(
        variant: "minutes",
        [
            .english: .linked(
                "How long did the work take? {service}",
                "The order has ended, but it has no bill yet. Please enter the real length on its page, "
                    + "or waive the bill."
            ),
            .german: .linked(
                "Wie lange hat die Arbeit gedauert? {service}",
                "Der Auftrag ist beendet, aber noch nicht abgerechnet. Bitte tragen Sie auf seiner "
                    + "Seite die echte Dauer ein, oder erlassen Sie die Rechnung."
            ),
            .spanish: .linked(
                "¿Cuánto duró el trabajo? {service}",
                "El pedido ha terminado, pero aún no se ha facturado. Indique la duración real en su página "
                    + "o condone la cuenta."
            ),
            .french: .linked(
                "Combien de temps le travail a-t-il duré ? {service}",
                "La commande est terminée, mais n'est pas encore facturée. Indiquez la durée "
                    + "réelle sur sa page, ou renoncez à la facture."
            ),
        ]
    )
    .adding(
        variant: "busy",
        [
            .english: .linked(
                "A helper is still busy: {service}",
                "They are booked for {time}, and their previous order has not ended. You can offer the "
                    + "booking to another helper."
            ),
            .german: .linked(
                "Eine Hilfe ist noch beschäftigt: {service}",
                "Sie ist für {time} gebucht, und ihr voriger Auftrag ist nicht beendet. Sie können die "
                    + "Buchung einer anderen Hilfe anbieten."
            ),
            .spanish: .linked(
                "Un ayudante sigue ocupado: {service}",
                "Tiene una reserva para el {time} y su pedido anterior no ha terminado. Puede ofrecer la "
                    + "reserva a otra persona."
            ),
            .french: .linked(
                "Un intervenant est encore occupé : {service}",
                "Il est réservé pour le {time} et sa commande précédente n'est pas terminée. Vous pouvez "
                    + "proposer la réservation à une autre personne."
            ),
        ]
    )

    static let overrun = Notice(
        196,
        "dispatch-overrun",
        .orders,
        [
            .english: .linked(
                "An order has run over its time: {service}",
                "If nobody stopped the clock, you can end the order and bill its real length."
            ),
            .german: .linked(
                "Ein Auftrag hat seine Zeit überschritten: {service}",
                "Falls niemand die Zeit angehalten hat, können Sie den Auftrag mit seiner echten Dauer abrechnen."
            ),
            .spanish: .linked(
                "Un pedido ha superado su tiempo: {service}",
                "Si nadie detuvo el tiempo, puede terminar el pedido y facturar su duración real."
            ),
            .french: .linked(
                "Une commande a dépassé sa durée : {service}",
                "Si personne n'a arrêté le temps, vous pouvez terminer la commande et facturer sa durée réelle."
            ),
        ]
    )
    .exempt(.recipient)

    static let unansweredDoor = Notice(
        189,
        "dispatch-no-show",
        .orders,
        [
            .english: .linked(
                "Nobody answered the door: {service}",
                "The helper met nobody at the place. Please check on the client. The order stays on the "
                    + "board until a manager marks it as seen."
            ),
            .german: .linked(
                "Niemand hat geöffnet: {service}",
                "Die Hilfe hat am Ort niemanden angetroffen. Bitte erkundigen Sie sich nach der Person. Der "
                    + "Auftrag bleibt in der Übersicht, bis die Leitung ihn als gesehen markiert."
            ),
            .spanish: .linked(
                "Nadie abrió la puerta: {service}",
                "El ayudante no encontró a nadie en el lugar. Compruebe que el cliente está bien. El pedido "
                    + "sigue en el panel hasta que un responsable lo marque como visto."
            ),
            .french: .linked(
                "Personne n'a ouvert : {service}",
                "L'intervenant n'a trouvé personne sur place. Merci de prendre des nouvelles du client. La "
                    + "commande reste au tableau jusqu'à ce qu'un responsable la marque comme vue."
            ),
        ]
    )
    .exempt(.recipient)

    static let callerOrderEnded = Notice(
        224,
        "dispatch-caller-order",
        .orders,
        [
            .english: .linked(
                "A caller's visit has ended: {service}",
                "The bill is {amount}. If that is wrong, correct it before it is paid."
            ),
            .german: .linked(
                "Ein telefonisch bestellter Einsatz ist beendet: {service}",
                "Zu zahlen sind {amount}. Falls das nicht stimmt, korrigieren Sie den Betrag vor der "
                    + "Zahlung."
            ),
            .spanish: .linked(
                "Ha terminado una visita pedida por teléfono: {service}",
                "La cuenta es de {amount}. Si no es correcta, corríjala antes de que se pague."
            ),
            .french: .linked(
                "Une visite demandée par téléphone est terminée : {service}",
                "Le montant est de {amount}. S'il est inexact, corrigez-le avant le paiement."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "dropped",
        [
            .english: .linked(
                "A caller's helper is not coming: {service}",
                "The caller gets no notifications, so please call them. The order's page leads to the new "
                    + "search."
            ),
            .german: .linked(
                "Die Hilfe für eine telefonische Anfrage kommt nicht: {service}",
                "Wer angerufen hat, erhält keine Nachricht. Bitte rufen Sie zurück. Die Seite des Auftrags "
                    + "führt zur neuen Suche."
            ),
            .spanish: .linked(
                "El ayudante de una solicitud telefónica no acudirá: {service}",
                "Quien llamó no recibe avisos, así que llámele. La página del pedido lleva a la nueva "
                    + "búsqueda."
            ),
            .french: .linked(
                "L'intervenant d'une demande par téléphone ne viendra pas : {service}",
                "La personne qui a appelé n'est pas prévenue : merci de la rappeler. La page de la commande "
                    + "mène à la nouvelle recherche."
            ),
        ]
    )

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
                "It takes no requests, and its orders and bookings end. Contact the site's administrators."
            ),
            .german: .linked(
                "Ihr Dienst wurde ausgeblendet: {service}",
                "Er nimmt keine Anfragen an, und Aufträge und Buchungen enden. Wenden Sie sich an die Betreiber."
            ),
            .spanish: .linked(
                "Se ha ocultado su servicio: {service}",
                "No admite solicitudes y sus pedidos y reservas terminan. Contacte con quienes administran el sitio."
            ),
            .french: .linked(
                "Votre service a été masqué : {service}",
                "Il ne reçoit plus de demandes, et ses commandes et réservations prennent fin. Contactez les "
                    + "responsables du site."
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
