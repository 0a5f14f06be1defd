import DomainNotifications

extension Notices {
    static let messageToDonors = message(
        184,
        "message-to-donors",
        because: [
            .english: "You are receiving this email because you made a gift to {sender} and agreed to be contacted.",
            .german: "Sie bekommen diese E-Mail, weil Sie an {sender} gespendet und Nachrichten zugestimmt haben.",
            .spanish: "Recibe este correo porque hizo una donación a {sender} y aceptó recibir mensajes.",
            .french:
                "Vous recevez ce courriel car vous avez fait un don à {sender} et accepté d'en recevoir des messages.",
        ]
    )

    static let messageToTicketHolders = message(
        185,
        "message-to-ticket-holders",
        because: [
            .english: "You are receiving this email from {sender} because you have a ticket for {event}.",
            .german: "Sie bekommen diese E-Mail von {sender}, weil Sie ein Ticket für {event} haben.",
            .spanish: "Recibe este correo de {sender} porque tiene una entrada para {event}.",
            .french: "Vous recevez ce courriel de {sender} car vous avez un billet pour {event}.",
        ]
    )

    /// The organizer's text is read when the email is sent, so that it is not stored once for each recipient.
    private static func message(_ number: UInt64, _ name: String, because reasons: [Language: String]) -> Notice {
        Notice(number, name, .events, reasons.mapValues { .init("{subject}", $0, mail: "{text}\n\n" + $0) })
    }

    static let offlineGiftReceipt = Notice(
        186,
        "offline-gift-receipt",
        .receipts,
        [
            .english: .init(
                "Thank you for your gift of {amount}",
                "{sender} received your gift of {amount} for {cause} on {date}."
            ),
            .german: .init(
                "Danke für Ihre Spende von {amount}",
                "{sender} hat Ihre Spende von {amount} für {cause} am {date} erhalten."
            ),
            .spanish: .init(
                "Gracias por su donación de {amount}",
                "{sender} recibió su donación de {amount} para {cause} el {date}."
            ),
            .french: .init(
                "Merci pour votre don de {amount}",
                "{sender} a reçu votre don de {amount} pour {cause} le {date}."
            ),
        ]
    )
    .exempt(.reserved)
}
