import DomainCalendar
import DomainCore
import DomainEvents
import DomainNotifications

/// The texts that are added to emails about tickets when they are sent.
struct TicketMailWords {
    let when: String
    let place: String
    let showTickets: String
    let pay: String
    let eventPage: String
    let somebody: String
    let giveAnswers: String
    let nameGuests: String

    static func `in`(_ language: Language) -> TicketMailWords {
        switch language {
        case .english:
            Self(
                when: "When:",
                place: "Where:",
                showTickets: "View, transfer or return your tickets:",
                pay: "Get your tickets:",
                eventPage: "The event:",
                somebody: "Somebody",
                giveAnswers: "The organizer still needs some details from you. Please open your ticket and add them.",
                nameGuests: "To name your guests and send them their tickets, open the link to your tickets below."
            )
        case .german:
            Self(
                when: "Wann:",
                place: "Wo:",
                showTickets: "Tickets anzeigen, weitergeben oder zurückgeben:",
                pay: "Tickets annehmen:",
                eventPage: "Die Veranstaltung:",
                somebody: "Jemand",
                giveAnswers: "Der Organisator braucht noch Angaben von Ihnen. Bitte ergänzen Sie sie auf Ihrem Ticket.",
                nameGuests:
                    "Über den Link zu Ihren Tickets unten können Sie Ihre Gäste eintragen und ihnen ihr Ticket senden."
            )
        case .spanish:
            Self(
                when: "Cuándo:",
                place: "Dónde:",
                showTickets: "Ver, ceder o devolver sus entradas:",
                pay: "Aceptar las entradas:",
                eventPage: "El evento:",
                somebody: "Alguien",
                giveAnswers: "El organizador aún necesita algunos datos suyos. Abra su entrada para añadirlos.",
                nameGuests:
                    "Para indicar sus invitados y enviarles su entrada, abra más abajo el enlace a sus entradas."
            )
        case .french:
            Self(
                when: "Quand :",
                place: "Où :",
                showTickets: "Voir, céder ou rendre vos billets :",
                pay: "Accepter les billets :",
                eventPage: "L'événement :",
                somebody: "Quelqu'un",
                giveAnswers: "L'organisateur a encore besoin de précisions. Ouvrez votre billet pour les ajouter.",
                nameGuests:
                    "Pour nommer vos invités et leur envoyer leur billet, ouvrez ci-dessous le lien vers vos billets."
            )
        }
    }

    /// Returns the event's time in its own time zone and its venue, or nil if it has neither.
    ///
    /// - Parameter fallback: The zone for an event without one.
    func dateAndPlace(of details: EventDetails, in language: Language, orZone fallback: String?) -> String? {
        let zone = NamedTimeZone(storedOrUTC: details.timeZone ?? fallback)
        let day = { (time: LocalDateTime) in language.textWithWeekday(of: time.date) }
        var lines: [String] = []
        if let start = details.starts.map(zone.localTime(at:)) {
            var text = "\(day(start)), \(time(start))"
            if let end = details.ends.map(zone.localTime(at:)), end != start {
                text += " – " + (end.date == start.date ? "" : day(end) + ", ") + time(end)
            }
            lines.append("\(when) \(text) (\(zone.label))")
        }
        if let location = details.location { lines.append("\(place) \(DirectionalText.isolated(location))") }
        return lines.isEmpty ? nil : lines.joined(separator: "\n")
    }

    private func time(_ time: LocalDateTime) -> String { String(time.description.suffix(5)) }
}
