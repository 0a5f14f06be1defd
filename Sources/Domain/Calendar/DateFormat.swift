package import DomainCore

/// Writes dates and times of day in one language, for pages, emails and PDFs.
///
/// Foundation's formatters are not used. Gala's style, such as `noon` and `8.30 pm`, is not ICU's. ICU's data also
/// changes with the toolchain, and an issued document must keep its bytes.
package struct DateFormat: Sendable {
    enum Grammar { case english, german, spanish, french }

    /// The punctuation of a time of day.
    package enum ClockStyle: Sendable {
        /// `8.30 pm`.
        case page
        /// `8:30 pm`, with a no-break space.
        case document
    }

    let grammar: Grammar
    /// From Monday to Sunday.
    let weekdays: [String]
    let shortWeekdays: [String]
    let months: [String]
    let shortMonths: [String]

    package func weekday(of date: CalendarDate) -> String { weekdays[date.dayOfWeek.rawValue] }
    package func shortWeekday(of date: CalendarDate) -> String { shortWeekdays[date.dayOfWeek.rawValue] }
    package func month(of date: CalendarDate) -> String { months[date.month - 1] }
    package func shortMonth(of date: CalendarDate) -> String { shortMonths[date.month - 1] }

    /// `12 June`.
    package func dayAndMonth(of date: CalendarDate) -> String {
        switch grammar {
        case .english: "\(date.day) \(month(of: date))"
        case .german: "\(date.day). \(month(of: date))"
        case .spanish: "\(date.day) de \(month(of: date))"
        case .french: "\(date.day)\(date.day == 1 ? "er" : "") \(month(of: date))"
        }
    }

    /// `12 June 2027`.
    package func text(of date: CalendarDate) -> String {
        dayAndMonth(of: date) + (grammar == .spanish ? " de " : " ") + String(date.year)
    }

    /// The weekday with the punctuation that separates it from a date: `Saturday ` or `Samstag, `.
    package func weekdayPrefix(of date: CalendarDate) -> String {
        weekday(of: date) + (grammar == .german || grammar == .spanish ? ", " : " ")
    }

    /// `7 pm` or `noon` in English, and the 24-hour clock in the other languages.
    package func time(hour: Int, minute: Int, style: ClockStyle) -> String {
        let minutes = Digits.text(minute, 2)
        let space = style == .page ? " " : "\u{A0}"
        switch grammar {
        case .english:
            if minute == 0, hour % 12 == 0 { return hour == 0 ? "midnight" : "noon" }
            let fraction = minute == 0 ? "" : (style == .page ? "." : ":") + minutes
            return "\((hour + 11) % 12 + 1)\(fraction)\(space)\(hour < 12 ? "am" : "pm")"
        case .german: return "\(hour):\(minutes)\(space)Uhr"
        case .spanish: return "\(hour):\(minutes)"
        case .french: return "\(hour)\u{A0}h" + (minute == 0 ? "" : "\u{A0}" + minutes)
        }
    }
}
