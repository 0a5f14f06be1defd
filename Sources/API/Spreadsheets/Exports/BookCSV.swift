import APISiteServices
import DomainQueries

/// Writes the books as CSV. Each line is one row with a debit account, a credit account and a positive amount. The rows
/// of opening and closing balances have only one account, and exist only for the accounts whose balances are carried
/// from one period to the next.
struct BookCSV: BookEncoder {
    private static let columns = [
        "Booked on", "Date", "Kind", "Debit", "Debit code", "Credit", "Credit code", "Amount", "Currency", "Cause",
        "Donor", "Method", "Reference", "Gateway ID", "ID", "Event ID",
    ]

    let summary: BookSummary

    private var header: [String] { Self.columns + (summary.period.separatesRefunds ? ["Refund of"] : []) }

    var opening: [UInt8] {
        SpreadsheetRow.byteOrderMark + SpreadsheetRow.bytes(header)
            + balances("opening balance", on: summary.period.days.lowerBound, \.opening)
    }

    var closing: [UInt8] { balances("closing balance", on: summary.period.days.upperBound, \.closing) }

    func encode(_ line: BookLine, donor: String?) -> [UInt8] {
        var cells: [String?] = [line.bookedOn.description, line.date.description, line.kind.name]
        cells += posting([line.debit, line.credit], line.money, on: line.bookedOn)
        cells += [summary.period.cause(of: line), donor, line.method, line.reference, line.gatewayID]
        // A spreadsheet would round a bare number of 19 digits.
        cells += [line.subject, line.event?.rawValue].map { id in id.map { "#\($0)" } }
        if summary.period.separatesRefunds {
            cells.append(line.kind != .refund ? nil : line.isSale ? "tickets" : "gift")
        }
        return SpreadsheetRow.bytes(cells)
    }

    private func balances(_ kind: String, on day: CalendarDate, _ amount: (BookSummary.Account) -> Int64) -> [UInt8] {
        summary.carried.flatMap { balance in
            let money = Money(amount(balance), balance.currency)
            var cells: [String?] = [day.description, day.description, kind]
            cells += posting(money.amount < 0 ? [nil, balance.account] : [balance.account, nil], money, on: day)
            return SpreadsheetRow.bytes(cells + Array(repeating: nil, count: header.count - cells.count))
        }
    }

    private func posting(_ accounts: [BookAccount?], _ money: Money, on day: CalendarDate) -> [String?] {
        accounts.flatMap { account in [account?.name, account.flatMap { summary.period.code(of: $0, on: day) }] }
            + [Money(abs(money.amount), money.currency).decimal, money.currency.code]
    }
}
