package import DomainCalendar
package import DomainCore

extension Language {
    package func choose(en: String, de: String, es: String, fr: String) -> String {
        switch self {
        case .english: en
        case .german: de
        case .spanish: es
        case .french: fr
        }
    }

    /// Formats a date as `1 March 2026`.
    package func text(of date: CalendarDate) -> String {
        let months = choose(
            en: "January February March April May June July August September October November December",
            de: "Januar Februar März April Mai Juni Juli August September Oktober November Dezember",
            es: "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
            fr: "janvier février mars avril mai juin juillet août septembre octobre novembre décembre"
        )
        let month = months.split(separator: " ")[date.month - 1]
        return switch self {
        case .english: "\(date.day) \(month) \(date.year)"
        case .german: "\(date.day). \(month) \(date.year)"
        case .spanish: "\(date.day) de \(month) de \(date.year)"
        case .french: "\(date.day == 1 ? "1er" : String(date.day)) \(month) \(date.year)"
        }
    }

    /// Formats a date as `Sunday 1 March 2026`.
    package func textWithWeekday(of date: CalendarDate) -> String {
        let weekdays = choose(
            en: "Monday Tuesday Wednesday Thursday Friday Saturday Sunday",
            de: "Montag, Dienstag, Mittwoch, Donnerstag, Freitag, Samstag, Sonntag,",
            es: "lunes, martes, miércoles, jueves, viernes, sábado, domingo,",
            fr: "lundi mardi mercredi jeudi vendredi samedi dimanche"
        )
        return "\(weekdays.split(separator: " ")[date.dayOfWeek.rawValue]) \(text(of: date))"
    }

    /// Formats a time as `1 March 2026, 12:00 (Europe/London)`.
    package func text(of instant: Instant, in zone: NamedTimeZone) -> String {
        let time = zone.localTime(at: instant)
        return "\(text(of: time.date)), \(time.description.suffix(5)) (\(zone.label))"
    }
}
