import DomainCalendar
import DomainCore

/// A document language. The raw value is its BCP 47 tag.
public enum DocumentLanguage: String, Hashable, Sendable, CaseIterable {
    case english = "en"
    case german = "de"
    case spanish = "es"
    case french = "fr"

    var dateFormat: DateFormat {
        switch self {
        case .english: .english
        case .german: .german
        case .spanish: .spanish
        case .french: .french
        }
    }

    var moneyFormat: MoneyFormat {
        switch self {
        case .english: return .english
        case .german: return .german
        case .spanish:
            // Unlike pages, documents also group four digits, and those that were issued must keep their bytes.
            var format = MoneyFormat.spanish
            format.minGrouped = 1_000
            return format
        case .french: return .french
        }
    }

    /// Returns the page number label.
    func page(_ number: Int, of count: Int) -> String {
        switch self {
        case .english: "Page \(number) of \(count)"
        case .german: "Seite \(number) von \(count)"
        case .spanish: "Página \(number) de \(count)"
        case .french: "Page \(number) sur \(count)"
        }
    }
}
