import DomainNotifications

extension Notices {
    /// Sent to the guest of a staff order. The main text is for places that are held until they are paid, and the
    /// variants are for tickets that were issued unpaid.
    static let paymentRequested = Notice(
        4,
        "order-payment-requested",
        .receipts,
        [
            .english: .init(
                "Tickets for {event} are held for you",
                "The organizer of {event} is holding tickets for you until {until}.\n\n{places}\n\nTo pay: {total}"
            ),
            .german: .init(
                "Tickets für {event} sind für Sie reserviert",
                "Der Organisator von {event} hat bis {until} Tickets für Sie reserviert.\n\n{places}\n\nZu zahlen: {total}"
            ),
            .spanish: .init(
                "Tiene entradas reservadas para {event}",
                "El organizador de {event} le ha reservado entradas hasta el {until}.\n\n{places}\n\nA pagar: {total}"
            ),
            .french: .init(
                "Des billets pour {event} vous sont réservés",
                "L'organisateur de {event} vous réserve des billets jusqu'au {until}.\n\n{places}\n\nÀ payer : {total}"
            ),
        ]
    )
    .adding(variant: OrderMail.unpaidVariant, unpaid)
    .adding(variant: OrderMail.noCardVariant, unpaid)

    private static let unpaid: [Language: Notice.Translation] = [
        .english: .init(
            "Please pay for your tickets to {event}",
            "Your tickets for {event} are not paid yet.\n\n{places}\n\nTo pay: {total}\nDue: {until}"
        ),
        .german: .init(
            "Bitte bezahlen Sie Ihre Tickets für {event}",
            "Ihre Tickets für {event} sind noch nicht bezahlt.\n\n{places}\n\nZu zahlen: {total}\nFällig: {until}"
        ),
        .spanish: .init(
            "Pague sus entradas para {event}",
            "Sus entradas para {event} aún no están pagadas.\n\n{places}\n\nA pagar: {total}\nVencimiento: {until}"
        ),
        .french: .init(
            "Merci de régler vos billets pour {event}",
            "Vos billets pour {event} ne sont pas encore réglés.\n\n{places}\n\nÀ payer : {total}\nÉchéance : {until}"
        ),
    ]

    static let ticketInvoice = Notice(
        225,
        "ticket-invoice",
        .receipts,
        [
            .english: .init("Your invoice for {event}", "Your tickets for {event} have a new invoice."),
            .german: .init("Ihre Rechnung für {event}", "Zu Ihren Tickets für {event} gibt es eine neue Rechnung."),
            .spanish: .init("Su factura de {event}", "Sus entradas para {event} tienen una nueva factura."),
            .french: .init("Votre facture pour {event}", "Vos billets pour {event} ont une nouvelle facture."),
        ]
    )

    static let orderPaid = Notice(
        226,
        "ticket-order-paid",
        .receipts,
        [
            .english: .init("Your tickets for {event} are paid", "Thank you. We have received {total} for {event}."),
            .german: .init("Ihre Tickets für {event} sind bezahlt", "Danke. Wir haben {total} für {event} erhalten."),
            .spanish: .init("Sus entradas para {event} están pagadas", "Gracias. Hemos recibido {total} por {event}."),
            .french: .init("Vos billets pour {event} sont réglés", "Merci. Nous avons reçu {total} pour {event}."),
        ]
    )
    .exempt(.cardPayment)

    /// Sent to the managers. The text names no guest, because an erasure would not find the name in the managers'
    /// inboxes.
    static let orderOverdue = Notice(
        227,
        "ticket-order-overdue",
        .events,
        [
            .english: .init(
                "An order for {event} is overdue",
                "An order for {event} still owes {total}. Its tickets stay valid. Record the payment, send a reminder "
                    + "or cancel the order."
            ),
            .german: .init(
                "Eine Bestellung für {event} ist überfällig",
                "Bei einer Bestellung für {event} sind noch {total} offen. Die Tickets bleiben gültig. Erfassen Sie die "
                    + "Zahlung, senden Sie eine Erinnerung oder stornieren Sie die Bestellung."
            ),
            .spanish: .init(
                "Un pedido de {event} ha vencido",
                "Quedan {total} por pagar de un pedido de {event}. Sus entradas siguen siendo válidas. Registre el "
                    + "pago, envíe un recordatorio o cancele el pedido."
            ),
            .french: .init(
                "Une commande pour {event} est en retard de paiement",
                "Il reste {total} à payer sur une commande pour {event}. Ses billets restent valables. Enregistrez le "
                    + "paiement, envoyez un rappel ou annulez la commande."
            ),
        ]
    )
    .action(en: "See the order", de: "Bestellung ansehen", es: "Ver el pedido", fr: "Voir la commande")
    .exempt(.recipient)
}
