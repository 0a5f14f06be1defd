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

    package var dateFormat: DateFormat {
        switch self {
        case .english: .english
        case .german: .german
        case .spanish: .spanish
        case .french: .french
        }
    }

    package var moneyFormat: MoneyFormat {
        switch self {
        case .english: .english
        case .german: .german
        case .spanish: .spanish
        case .french: .french
        }
    }

    /// Formats a date as `1 March 2026`.
    package func text(of date: CalendarDate) -> String { dateFormat.text(of: date) }

    /// Formats a date as `Sunday 1 March 2026`.
    package func textWithWeekday(of date: CalendarDate) -> String {
        dateFormat.weekdayPrefix(of: date) + text(of: date)
    }

    /// Formats a time as `1 March 2026, 12:00 (Europe/London)`.
    package func text(of instant: Instant, in zone: NamedTimeZone) -> String {
        let time = zone.localTime(at: instant)
        return "\(text(of: time.date)), \(time.description.suffix(5)) (\(zone.label))"
    }
}

extension Money {
    /// Omits a zero fraction: `£1,100`, `£12.50`, or `12,50 €` in German.
    package func formatted(in language: Language) -> String { language.moneyFormat.short(self) }

    /// Has all fraction digits: `£1,100.00`.
    package func formattedExactly(in language: Language) -> String { language.moneyFormat.exact(self) }

    /// Formats the amount and currency: `12.50 USD`, `1250 JPY`, or `12,50 USD` in German.
    package func text(in language: Language) -> String { language.moneyFormat.withCode(self) }
}
