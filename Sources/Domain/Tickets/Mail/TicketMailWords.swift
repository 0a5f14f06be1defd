internal import DomainCalendar
internal import DomainCore
internal import DomainEvents
internal import DomainNotifications

/// The texts that are added to ticket mails when they are sent.
struct TicketMailWords {
    let when: String
    let place: String
    let showTickets: String
    let pay: String
    let eventPage: String
    let somebody: String
    private let weekdays: String
    private let months: String
    private let date: @Sendable (_ weekday: Substring, _ day: Int, _ month: Substring, _ year: Int) -> String

    static func `in`(_ language: Language) -> TicketMailWords {
        switch language {
        case .english:
            Self(
                when: "When:",
                place: "Where:",
                showTickets: "Show, pass on or give back your tickets:",
                pay: "Take the places:",
                eventPage: "The event:",
                somebody: "Somebody",
                weekdays: "Thursday Friday Saturday Sunday Monday Tuesday Wednesday",
                months: "January February March April May June July August September October November December"
            ) { "\($0) \($1) \($2) \($3)" }
        case .german:
            Self(
                when: "Wann:",
                place: "Wo:",
                showTickets: "Tickets anzeigen, weitergeben oder zurückgeben:",
                pay: "Plätze annehmen:",
                eventPage: "Die Veranstaltung:",
                somebody: "Jemand",
                weekdays: "Donnerstag Freitag Samstag Sonntag Montag Dienstag Mittwoch",
                months: "Januar Februar März April Mai Juni Juli August September Oktober November Dezember"
            ) { "\($0), \($1). \($2) \($3)" }
        case .spanish:
            Self(
                when: "Cuándo:",
                place: "Dónde:",
                showTickets: "Ver, ceder o devolver sus entradas:",
                pay: "Aceptar las plazas:",
                eventPage: "El evento:",
                somebody: "Alguien",
                weekdays: "jueves viernes sábado domingo lunes martes miércoles",
                months: "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre"
            ) { "\($0), \($1) de \($2) de \($3)" }
        case .french:
            Self(
                when: "Quand :",
                place: "Où :",
                showTickets: "Voir, céder ou rendre vos billets :",
                pay: "Accepter les places :",
                eventPage: "L'événement :",
                somebody: "Quelqu'un",
                weekdays: "jeudi vendredi samedi dimanche lundi mardi mercredi",
                months: "janvier février mars avril mai juin juillet août septembre octobre novembre décembre"
            ) { "\($0) \($1 == 1 ? "1er" : String($1)) \($2) \($3)" }
        }
    }

    /// Returns the event's time in its own zone and its place, or nil if it has neither.
    func dateAndPlace(of details: EventDetails) -> String? {
        let zone = NamedTimeZone(storedOrUTC: details.timeZone)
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

    private func day(_ time: LocalDateTime) -> String {
        // 1 January 1970 was a Thursday.
        let weekday = weekdays.split(separator: " ")[(time.date.daysSince1970 % 7 + 7) % 7]
        return date(weekday, time.date.day, months.split(separator: " ")[time.date.month - 1], time.date.year)
    }

    private func time(_ time: LocalDateTime) -> String { String(time.description.suffix(5)) }
}
