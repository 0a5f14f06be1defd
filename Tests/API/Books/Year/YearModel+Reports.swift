/// Predicts the rows of reports. A row begins with its day.
extension YearModel {
    /// A line of the books. It increases the account `debit`, and decreases `credit`.
    struct Line {
        /// The kind in the table `books`.
        let kind: String
        let amount: Int
        let debit: String
        let credit: String
        let date: String
        let bookedOn: String
        /// The index of the gift or ticket.
        let item: Int?

        var paid: Int { -change(of: ["gifts", "tickets"]) }
        var returned: Int { change(of: ["refunds", "chargebacks"]) }

        func change(of accounts: [String]) -> Int {
            (accounts.contains(debit) ? amount : 0) - (accounts.contains(credit) ? amount : 0)
        }
    }

    static let assets = ["online", "undeposited", "bank", "elsewhere"]

    /// The lines of gifts and tickets, and of their returns.
    var income: [(line: Line, item: Item, index: Int)] {
        lines.compactMap { line in
            guard let index = line.item, line.paid != 0 || line.returned != 0 else { return nil }
            return (line, items[index], index)
        }
    }

    /// The transfers of the platform's ledger, which have their own days even in a closed month.
    var movements: [(date: String, cause: Int, account: String, kind: String, amount: Int)] {
        let names = [
            "gift": "donation", "tickets": "ticket-sale", "chargeback": "dispute", "chargeback-won": "dispute-won",
            "fee": "gateway-fee",
        ]
        return lines.filter { $0.change(of: ["online"]) != 0 }.map { line in
            // The year's only payout is from the gifts of the first cause.
            let item = line.item.map { items[$0] }
            let account = item?.account ?? "gifts"
            return (line.date, item?.cause ?? 0, account, names[line.kind] ?? line.kind, line.change(of: ["online"]))
        }
    }
}
