import APISiteServices

/// Writes the books as a journal for the accounting program hledger.
///
/// Opening balances are assignments, so the files of consecutive periods can be concatenated. Closing balances are
/// assertions, so hledger refuses a file whose lines do not add up to them.
struct BookJournal: BookEncoder {
    let summary: BookSummary

    var opening: [UInt8] {
        let days = summary.period.days
        let postings = summary.carried.map { "\($0.account.path)  = \(Self.amount($0.opening, $0.currency))" }
        // Without the directive, hledger could take 1.000 KWD for a thousand.
        let head = Array("; Books from \(days.lowerBound) to \(days.upperBound)\ndecimal-mark .\n".utf8)
        return postings.isEmpty
            ? head : head + Self.entry("\(days.lowerBound) opening balances", postings + ["equity:opening"])
    }

    var closing: [UInt8] {
        let postings = summary.carried.map {
            "\($0.account.path)  \(Self.amount(0, $0.currency)) = \(Self.amount($0.closing, $0.currency))"
        }
        return postings.isEmpty ? [] : Self.entry("\(summary.period.days.upperBound) closing balances", postings)
    }

    func encode(_ line: BookLine, donor: String?) -> [UInt8] {
        let date = line.date == line.bookedOn ? "\(line.date)" : "\(line.bookedOn)=\(line.date)"
        let values = [
            ("id", line.subject?.description), ("cause", summary.period.cause(of: line)), ("donor", donor),
            ("method", line.method), ("reference", line.reference), ("gateway", line.gatewayID),
        ]
        let tags = values.compactMap { name, value in value.map { "\(name):\(Self.tagValue($0))" } }
        let postings = [(line.debit, abs(line.money.amount)), (line.credit, -abs(line.money.amount))].map {
            account,
            amount in
            let code = summary.period.code(of: account, on: line.bookedOn).map { "  ; account-code:\($0)" } ?? ""
            let part = account == .refunds && line.isSale && summary.period.separatesRefunds ? ":tickets" : ""
            return "\(account.path)\(part)  \(Self.amount(amount, line.money.currency))\(code)"
        }
        return Self.entry("\(date) * \(line.kind.name)  ; \(tags.joined(separator: ", "))", postings)
    }

    private static func entry(_ head: String, _ postings: [String]) -> [UInt8] {
        Array("\n\(([head] + postings).joined(separator: "\n    "))\n".utf8)
    }

    private static func amount(_ amount: Int64, _ currency: Currency) -> String {
        "\(Money(amount, currency).decimal) \(currency.code)"
    }

    /// A comma or the end of the line ends a tag, and there is no escape.
    private static func tagValue(_ text: String) -> String {
        text.unicodeScalars.split { $0 == "," || $0.properties.isWhitespace }.map { String($0) }.joined(separator: " ")
    }
}

extension BookAccount {
    fileprivate var path: String {
        switch self {
        case .online, .undeposited, .bank, .elsewhere, .receivable: "assets:" + name
        case .gifts, .tickets, .refunds, .chargebacks, .adjustments, .giftAid, .otherIncome, .commission:
            "income:" + name
        case .fees, .discounts: "expenses:" + name
        case .opening, .conversions: "equity:" + name
        case .unassigned, .helpers, .tax: "liabilities:" + name
        }
    }
}
