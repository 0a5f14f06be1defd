import DomainCore
import DomainNotifications

/// The notifications about an order. They name no person and no place, so an erasure need not find them.
/// `NoticeTable.swift` decides who gets each: for example, `cancelled` goes to the associate and `withdrawn` to the
/// requester.
enum OrderNotices {
    static let all = [accepted, arrived, started, cancelled, withdrawn, cash, cashDisputed, bill, closed]

    /// After this time, a notice that asks for action on the spot is no longer sent, neither to a phone nor by email.
    private static let urgency = Duration.minutes(30)

    static let accepted = Notice(
        217,
        "order-accepted",
        .orders,
        [
            .english: .linked(
                "A helper is expected: {service}",
                "The helper should be there by {time}. When you meet, give them the code from the order's "
                    + "page."
            ),
            .german: .linked(
                "Ihre Hilfe wird erwartet: {service}",
                "Ihre Hilfe sollte bis {time} da sein. Nennen Sie ihr beim Treffen den Code von der Seite des"
                    + " Auftrags."
            ),
            .spanish: .linked(
                "Se espera a su ayudante: {service}",
                "Debería llegar antes del {time}. Cuando se encuentren, dele el código de la página del "
                    + "pedido."
            ),
            .french: .linked(
                "Votre aide est attendue : {service}",
                "Votre aide devrait arriver avant le {time}. À son arrivée, donnez-lui le code qui figure sur"
                    + " la page de la commande."
            ),
        ]
    )
    .exempt(.recipient).urgent(for: urgency)

    static let arrived = Notice(
        218,
        "order-arrived",
        .orders,
        [
            .english: .linked(
                "Your helper has arrived: {service}",
                "Give them the code from the order's page, so that the work can start."
            ),
            .german: .linked(
                "Ihre Hilfe ist da: {service}",
                "Nennen Sie ihr den Code von der Seite des Auftrags, damit die Arbeit beginnen kann."
            ),
            .spanish: .linked(
                "Su ayudante ha llegado: {service}",
                "Dele el código de la página del pedido para que pueda empezar el trabajo."
            ),
            .french: .linked(
                "Votre aide est sur place : {service}",
                "Donnez-lui le code qui figure sur la page de la commande pour que le travail commence."
            ),
        ]
    )
    .exempt(.recipient).urgent(for: urgency)

    static let started = Notice(
        219,
        "order-started",
        .orders,
        [
            .english: .linked(
                "The work has started: {service}",
                "The time counts from {time}. You or the helper can stop it."
            ),
            .german: .linked(
                "Die Arbeit hat begonnen: {service}",
                "Die Zeit läuft seit {time}. Sie oder Ihre Hilfe können sie anhalten."
            ),
            .spanish: .linked(
                "El trabajo ha empezado: {service}",
                "El tiempo cuenta desde el {time}. Usted o su ayudante pueden detenerlo."
            ),
            .french: .linked(
                "Le travail a commencé : {service}",
                "Le temps est compté depuis le {time}. Vous ou votre aide pouvez l'arrêter."
            ),
        ]
    )
    .exempt(.recipient)

    static let cancelled = Notice(
        220,
        "order-cancelled",
        .orders,
        [
            .english: .linked(
                "Your order is cancelled: {service}",
                "You are no longer needed there, and are free for the next offer."
            ),
            .german: .linked(
                "Ihr Auftrag ist storniert: {service}",
                "Sie werden dort nicht mehr gebraucht und sind frei für das nächste Angebot."
            ),
            .spanish: .linked(
                "Su pedido se ha cancelado: {service}",
                "Ya no le necesitan allí y queda libre para la siguiente oferta."
            ),
            .french: .linked(
                "Votre commande est annulée : {service}",
                "Votre présence n'est plus nécessaire, et vous êtes libre pour la prochaine offre."
            ),
        ]
    )
    .exempt(.recipient).urgent(for: urgency)
    .adding(
        variant: "interrupted",
        [
            .english: .linked(
                "Your order has ended: {service}",
                "If you have already worked, a manager must enter the minutes on the order's page."
            ),
            .german: .linked(
                "Ihr Auftrag ist beendet: {service}",
                "Falls Sie schon gearbeitet haben, muss die Einsatzleitung die Minuten auf der Seite des "
                    + "Auftrags eintragen."
            ),
            .spanish: .linked(
                "Su pedido ha terminado: {service}",
                "Si ya ha trabajado, un responsable debe anotar los minutos en la página del pedido."
            ),
            .french: .linked(
                "Votre commande est terminée : {service}",
                "Si vous avez déjà travaillé, un responsable doit saisir les minutes sur la page de la commande."
            ),
        ]
    )
    .adding(
        variant: "assignment",
        [
            .english: .linked("You are no longer expected: {service}", "The request for {time} is no longer yours."),
            .german: .linked(
                "Sie werden nicht mehr erwartet: {service}",
                "Die Anfrage für {time} liegt nicht mehr bei Ihnen."
            ),
            .spanish: .linked("Ya no le esperan: {service}", "La solicitud para el {time} ya no le corresponde."),
            .french: .linked("On ne vous attend plus : {service}", "La demande du {time} ne vous est plus attribuée."),
        ]
    )

    static let withdrawn = Notice(
        199,
        "order-withdrawn",
        .orders,
        [
            .english: .linked(
                "Your request was cancelled: {service}",
                "No helper will be sent, and you pay nothing."
            ),
            .german: .linked(
                "Ihre Anfrage wurde storniert: {service}",
                "Es kommt keine Hilfe, und Sie zahlen nichts."
            ),
            .spanish: .linked(
                "Se ha cancelado su solicitud: {service}",
                "No se enviará ningún ayudante y no pagará nada."
            ),
            .french: .linked(
                "Votre demande a été annulée : {service}",
                "Aucun intervenant ne viendra, et vous ne payez rien."
            ),
        ]
    )
    .exempt(.recipient).urgent(for: urgency)
    .adding(
        variant: "interrupted",
        [
            .english: .linked(
                "Your visit has ended: {service}",
                "If you still need help, please ask again. A manager will check whether any work is to be billed."
            ),
            .german: .linked(
                "Ihr Einsatz ist beendet: {service}",
                "Falls Sie noch Hilfe brauchen, fragen Sie bitte erneut an. Die Einsatzleitung prüft, ob Arbeit "
                    + "abzurechnen ist."
            ),
            .spanish: .linked(
                "Su visita ha terminado: {service}",
                "Si aún necesita ayuda, vuelva a solicitarla. Un responsable comprobará si hay trabajo que facturar."
            ),
            .french: .linked(
                "Votre visite est terminée : {service}",
                "Si vous avez encore besoin d'aide, refaites une demande. Un responsable vérifiera s'il y a un "
                    + "travail à facturer."
            ),
        ]
    )

    static let cash = Notice(
        221,
        "order-cash",
        .orders,
        [
            .english: .linked(
                "Collect {amount} in cash: {service}",
                "The requester pays cash. Confirm on the order's page whether you have received it."
            ),
            .german: .linked(
                "Kassieren Sie {amount} in bar: {service}",
                "Der Auftrag wird bar bezahlt. Bestätigen Sie auf der Seite des Auftrags, ob Sie das Geld "
                    + "erhalten haben."
            ),
            .spanish: .linked(
                "Cobre {amount} en efectivo: {service}",
                "El pedido se paga en efectivo. Confirme en la página del pedido si lo ha recibido."
            ),
            .french: .linked(
                "Encaissez {amount} en espèces : {service}",
                "La commande est réglée en espèces. Confirmez sur sa page si vous les avez reçues."
            ),
        ]
    )
    .exempt(.recipient).urgent(for: urgency)

    static let cashDisputed = Notice(
        192,
        "order-cash-disputed",
        .orders,
        [
            .english: .linked(
                "Your cash payment was not confirmed: {service}",
                "The bill of {amount} is still open. The order's page says what happens next."
            ),
            .german: .linked(
                "Ihre Barzahlung wurde nicht bestätigt: {service}",
                "Der Betrag von {amount} ist noch offen. Wie es weitergeht, steht auf der Seite des Auftrags."
            ),
            .spanish: .linked(
                "No se ha confirmado su pago en efectivo: {service}",
                "La cuenta de {amount} sigue pendiente. La página del pedido indica los pasos siguientes."
            ),
            .french: .linked(
                "Votre paiement en espèces n'a pas été confirmé : {service}",
                "Le montant de {amount} reste dû. La page de la commande indique la suite."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "associate",
        [
            .english: .linked(
                "No cash payment is recorded: {service}",
                "A manager has noted that no cash was received. The bill of {amount} is still open."
            ),
            .german: .linked(
                "Es ist keine Barzahlung erfasst: {service}",
                "Die Organisation hat vermerkt, dass kein Bargeld einging. Der Betrag von {amount} ist noch "
                    + "offen."
            ),
            .spanish: .linked(
                "No consta ningún pago en efectivo: {service}",
                "La organización ha anotado que no se recibió efectivo. La cuenta de {amount} sigue pendiente."
            ),
            .french: .linked(
                "Aucun paiement en espèces n'est enregistré : {service}",
                "L'organisation a noté que rien n'a été reçu. Le montant de {amount} reste dû."
            ),
        ]
    )

    static let bill = Notice(
        222,
        "order-bill",
        .orders,
        [
            .english: .linked(
                "The bill is {amount}: {service}",
                "{event} The order's page has the details and the payment."
            ),
            .german: .linked(
                "Zu zahlen sind {amount}: {service}",
                "{event} Einzelheiten und Zahlung finden Sie auf der Seite des Auftrags."
            ),
            .spanish: .linked(
                "La cuenta es de {amount}: {service}",
                "{event} Los detalles y el pago están en la página del pedido."
            ),
            .french: .linked(
                "Le montant est de {amount} : {service}",
                "{event} Le détail et le paiement se trouvent sur la page de la commande."
            ),
        ]
    )
    .exempt(.recipient).translating("event", reasons)

    static let closed = Notice(
        223,
        "order-closed",
        .orders,
        [
            .english: .linked(
                "The order is closed: {service}",
                "{event} How was it? Please rate it within 30 days."
            ),
            .german: .linked(
                "Der Auftrag ist abgeschlossen: {service}",
                "{event} Wie war es? Bitte geben Sie dort innerhalb von 30 Tagen Ihre Bewertung ab."
            ),
            .spanish: .linked(
                "El pedido está cerrado: {service}",
                "{event} ¿Qué tal fue? Deje allí su valoración en un plazo de 30 días."
            ),
            .french: .linked(
                "La commande est clôturée : {service}",
                "{event} Comment cela s'est-il passé ? Merci d'y laisser votre note sous 30 jours."
            ),
        ]
    )
    .exempt(.recipient, .cardPayment).translating("event", settlements)
    .adding(
        variant: "free",
        [
            .english: .linked(
                "The order is closed: {service}",
                "There is nothing to pay. How was it? Please rate it within 30 days."
            ),
            .german: .linked(
                "Der Auftrag ist abgeschlossen: {service}",
                "Es ist nichts zu zahlen. Wie war es? Bitte bewerten Sie ihn innerhalb von 30 Tagen."
            ),
            .spanish: .linked(
                "El pedido está cerrado: {service}",
                "No hay nada que pagar. ¿Qué tal fue? Valórelo en un plazo de 30 días."
            ),
            .french: .linked(
                "La commande est clôturée : {service}",
                "Il n'y a rien à payer. Comment cela s'est-il passé ? Merci de la noter sous 30 jours."
            ),
        ]
    )
    .adding(
        variant: "missed",
        [
            .english: .linked(
                "The order is closed: {service}",
                "The helper met nobody at the place. There is nothing to pay."
            ),
            .german: .linked(
                "Der Auftrag ist abgeschlossen: {service}",
                "Die Hilfe hat am Ort niemanden angetroffen. Es ist nichts zu zahlen."
            ),
            .spanish: .linked(
                "El pedido está cerrado: {service}",
                "El ayudante no encontró a nadie en el lugar. No hay nada que pagar."
            ),
            .french: .linked(
                "La commande est clôturée : {service}",
                "L'aide n'a trouvé personne sur place. Il n'y a rien à payer."
            ),
        ]
    )
    .adding(
        variant: "cash",
        [
            .english: .linked(
                "The order is closed: {service}",
                "A manager has recorded that you received {amount} in cash. Its commission and tax are taken "
                    + "from your balance."
            ),
            .german: .linked(
                "Der Auftrag ist abgeschlossen: {service}",
                "Die Organisation hat vermerkt, dass Sie {amount} in bar erhalten haben. Provision und Steuer "
                    + "gehen von Ihrem Saldo ab."
            ),
            .spanish: .linked(
                "El pedido está cerrado: {service}",
                "La organización ha anotado que recibió {amount} en efectivo. La comisión y el impuesto se "
                    + "descuentan de su saldo."
            ),
            .french: .linked(
                "La commande est clôturée : {service}",
                "L'organisation a noté que vous avez reçu {amount} en espèces. La commission et la taxe sont "
                    + "déduites de votre solde."
            ),
        ]
    )

    private static let reasons: [String: [Language: String]] = [
        Order.Event.stopped.name: [
            .english: "The work has ended.",
            .german: "Die Arbeit ist beendet.",
            .spanish: "El trabajo ha terminado.",
            .french: "Le travail est terminé.",
        ],
        Order.Event.finished.name: [
            .english: "A manager has recorded how long the work took.",
            .german: "Die Organisation hat die Dauer der Arbeit eingetragen.",
            .spanish: "Un responsable ha anotado la duración del trabajo.",
            .french: "Un responsable a indiqué la durée du travail.",
        ],
        Order.Event.billed.name: [
            .english: "A manager has checked what work was done.",
            .german: "Die Organisation hat geprüft, welche Arbeit geleistet wurde.",
            .spanish: "Un responsable ha comprobado qué trabajo se hizo.",
            .french: "Un responsable a vérifié le travail effectué.",
        ],
        Order.Event.corrected.name: [
            .english: "It was corrected.",
            .german: "Der Betrag wurde korrigiert.",
            .spanish: "Se ha corregido.",
            .french: "Il a été corrigé.",
        ],
        Order.Event.noShow.name: [
            .english: "This is the fee for a missed appointment.",
            .german: "Das ist die Gebühr dafür, dass am Ort niemand anzutreffen war.",
            .spanish: "Es la tarifa por no haber nadie en el lugar.",
            .french: "Ce sont les frais dus parce que personne n'était sur place.",
        ],
        Order.Event.requestCancelledWithFee.name: [
            .english: "This is the fee for a late cancellation.",
            .german: "Das ist die Gebühr für eine späte Stornierung.",
            .spanish: "Es la tarifa por una cancelación tardía.",
            .french: "Ce sont les frais d'une annulation tardive.",
        ],
    ]

    private static let invoiced: [Language: String] = [
        .english: "It is paid, and its invoice is on the order's page.",
        .german: "Er ist bezahlt, und die Rechnung steht auf der Seite des Auftrags.",
        .spanish: "Está pagado y su factura está en la página del pedido.",
        .french: "Elle est payée, et sa facture se trouve sur la page de la commande.",
    ]

    private static let settlements: [String: [Language: String]] = [
        Order.Event.paid.name: invoiced,
        Order.Event.paymentSucceeded.name: invoiced,
        Order.Event.waived.name: [
            .english: "The bill was waived, as the order's page shows.",
            .german: "Der Betrag wurde erlassen, wie die Seite des Auftrags zeigt.",
            .spanish: "Se ha condonado la cuenta, como muestra la página del pedido.",
            .french: "Le montant n'est plus dû, comme l'indique la page de la commande.",
        ],
    ]
}
