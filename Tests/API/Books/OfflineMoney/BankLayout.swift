import Domain

@testable import APITestSupport

/// The ways in which banks export a statement.
enum BankLayout: CaseIterable {
    case payerAndBalance, withoutHeader, american, german

    var header: [String] {
        switch self {
        case .payerAndBalance: ["Date,Name,Reference,Paid in,Paid out,Balance"]
        case .withoutHeader: []
        case .american: ["Date,Description,Amount,Running Bal."]
        case .german: ["Buchungstag;Name Zahlungsbeteiligter;Verwendungszweck;Betrag;Saldo nach Buchung"]
        }
    }

    var dateOrder: String { self == .american ? "month-day-year" : "day-month-year" }

    func row(_ line: ModelCharity.BankLine, reference: String, balance: Int) -> String {
        let parts = line.day.description.split(separator: "-")
        let year = parts[0]
        let month = parts[1]
        let day = parts[2]
        switch self {
        case .payerAndBalance:
            let amounts = line.amount > 0 ? "\(line.amount.dollars)," : ",\((-line.amount).dollars)"
            return "\(line.day),\(line.name),\(reference),\(amounts),\(balance.dollars)"
        case .withoutHeader:
            let words = line.name.split(separator: " ")
            let name = ModelCharity.accountHolders.contains(line.name) ? "\(words[1]) \(words[0].prefix(1))" : line.name
            let text = "\(name) \(reference) \(line.amount > 0 ? "CR" : "DR")".uppercased()
            return "\(day)/\(month)/\(year),\(text),\(line.amount.dollars)"
        case .american:
            let text = "Payment \(line.amount > 0 ? "from" : "to") \(line.name.uppercased()) \(reference)"
            return "\(month)/\(day)/\(year),\(text),\(line.amount.dollars),\(balance.dollars)"
        case .german:
            let amounts = "\(line.amount.dollars);\(balance.dollars)".replacing(".", with: ",")
            return "\(day).\(month).\(year);\(line.name);\(reference);\(amounts)"
        }
    }
}
