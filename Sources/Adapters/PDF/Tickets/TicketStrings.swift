/// The localized strings of a ticket.
struct TicketStrings {
    let ticket: String
    let number: String
    let when: String
    let place: String
    let type: String
    let free: String
    let name: String
    let timeIn: String
    let advice: String
    let used: String
    let cancelled: String
    let suspended: String

    static func `in`(_ language: DocumentLanguage) -> TicketStrings {
        switch language {
        case .english: english
        case .german: german
        case .spanish: spanish
        case .french: french
        }
    }

    private static let english = TicketStrings(
        ticket: "Ticket",
        number: "Ticket number",
        when: "When",
        place: "Where",
        type: "Ticket",
        free: "Free",
        name: "Name",
        timeIn: "time in",
        advice: """
            Show the code at the door, on paper or on a screen. It admits one person, once, so do not share \
            pictures of it.
            """,
        used: "This ticket was used.",
        cancelled: "This ticket was cancelled. It is no longer valid.",
        suspended: "The payment is disputed. Until that is settled, this ticket is not valid."
    )

    private static let german = TicketStrings(
        ticket: "Ticket",
        number: "Ticketnummer",
        when: "Wann",
        place: "Wo",
        type: "Ticket",
        free: "Kostenlos",
        name: "Name",
        timeIn: "Ortszeit",
        advice: """
            Zeigen Sie den Code am Eingang, auf Papier oder auf einem Bildschirm. Er lässt eine Person einmal ein: die, die \
            ihn zuerst zeigt. Geben Sie deshalb keine Bilder davon weiter.
            """,
        used: "Dieses Ticket wurde benutzt.",
        cancelled: "Dieses Ticket wurde storniert. Es gilt nicht mehr.",
        suspended: "Die Zahlung ist strittig. Bis das geklärt ist, gilt dieses Ticket nicht."
    )

    private static let spanish = TicketStrings(
        ticket: "Entrada",
        number: "Número de entrada",
        when: "Cuándo",
        place: "Dónde",
        type: "Entrada",
        free: "Gratis",
        name: "Nombre",
        timeIn: "hora de",
        advice: """
            Muestre el código en la puerta, en papel o en una pantalla. Deja entrar a una persona una sola vez: a la primera que \
            lo muestre. Por eso, no comparta imágenes de él.
            """,
        used: "Esta entrada ya se ha usado.",
        cancelled: "Esta entrada se ha cancelado. Ya no es válida.",
        suspended: "El pago está en disputa. Hasta que se resuelva, esta entrada no es válida."
    )

    private static let french = TicketStrings(
        ticket: "Billet",
        number: "Numéro du billet",
        when: "Quand",
        place: "Où",
        type: "Billet",
        free: "Gratuit",
        name: "Nom",
        timeIn: "heure de",
        advice: """
            Montrez le code à l'entrée, sur papier ou sur un écran. Il laisse entrer une personne, une seule fois : la première \
            qui le montre. N'en partagez donc pas d'image.
            """,
        used: "Ce billet a été utilisé.",
        cancelled: "Ce billet a été annulé. Il n'est plus valable.",
        suspended: "Le paiement est contesté. Jusqu'à ce que ce soit réglé, ce billet n'est pas valable."
    )
}
