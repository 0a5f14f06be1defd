/// Predicts a charity's figures from the organizers' guide, without any of Gala's code. Amounts are in cents.
struct YearModel {
    /// A gift to one cause, or a ticket. Its date and gross amount identify it in every view.
    struct Item {
        let gross: Int
        let cause: Int
        let method: String
        let date: String
        /// Nil for an anonymous gift.
        var donor: Int?
        var payer: Int?
        var buyer: Int?
        var isTicket = false
        var isAdmitted = false
        var isVoid = false
        var hasBounced = false
        var refunded = 0
        var chargedBack = 0
        var fee = 0

        var net: Int { isVoid ? 0 : gross - refunded - chargedBack }
        var isOnline: Bool { method == "card" || method == "wallet" }
        var isImported: Bool { method == "other" }
        var account: String { isTicket ? "sales" : "gifts" }
        /// The name of a ticket's type.
        var type: String { "Seat \(gross)" }
        var asset: String { isOnline ? "online" : isImported ? "elsewhere" : "undeposited" }
    }

    var items: [Item] = []
    var orders: [Order] = []
    var mergedInto: [Int: Int] = [:]
    var firstOpenMonth = ""
    private(set) var lines: [Line] = []

    /// The change of each account in each month. Debits are positive.
    var months: [String: [String: Int]] {
        lines.reduce(into: [:]) { months, line in
            let month = String(line.bookedOn.prefix(7))
            months[month, default: [:]][line.debit, default: 0] += line.amount
            months[month, default: [:]][line.credit, default: 0] -= line.amount
        }
    }

    var gifts: [Item] { items.filter { !$0.isTicket && !$0.isVoid } }

    func root(_ donor: Int) -> Int { mergedInto[donor].map(root) ?? donor }

    mutating func book(_ amount: Int, as kind: String, debit: String, credit: String, on date: String, item: Int? = nil)
    {
        let day = max(date, firstOpenMonth + "-01")
        lines.append(
            Line(kind: kind, amount: amount, debit: debit, credit: credit, date: date, bookedOn: day, item: item)
        )
    }

    mutating func add(_ item: Item) {
        let (kind, income) = item.isTicket ? ("tickets", "tickets") : ("gift", "gifts")
        book(item.gross, as: kind, debit: item.asset, credit: income, on: item.date, item: items.count)
        items.append(item)
    }

    /// Divides a refund, chargeback or fee between one or two parts of a payment. The first wins a tie.
    mutating func deduct(
        _ amount: Int,
        as account: String,
        from parts: [Int],
        by weight: (Item) -> Int,
        on date: String
    ) {
        let whole = parts.map { items[$0] }.sum(weight)
        let first = amount.signum() * ((2 * abs(amount) * weight(items[parts[0]]) + whole) / (2 * whole))
        let field = account == "fees" ? \Item.fee : account == "refunds" ? \Item.refunded : \Item.chargedBack
        let kind = account == "chargebacks" && amount < 0 ? "chargeback-won" : String(account.dropLast())
        for (part, share) in zip(parts, [first, amount - first]) {
            items[part][keyPath: field] += share
            book(share, as: kind, debit: account, credit: items[part].asset, on: date, item: part)
        }
    }

    /// - Parameter day: The day on which the bank returns a deposited cheque.
    mutating func void(_ index: Int, bouncedOn day: String? = nil) {
        let item = items[index]
        items[index].isVoid = true
        items[index].hasBounced = day != nil
        let receipt = lines.first { $0.item == index }?.bookedOn ?? ""
        let date = day ?? item.date
        // While its month is open, a removed gift leaves no row. Neither does a late entry that bounces on its own day.
        let vanishes = receipt >= firstOpenMonth && (day == nil || date == item.date && receipt != date)
        let kind = vanishes ? "gift" : day == nil ? "correction" : "bounce"
        book(item.gross, as: kind, debit: "gifts", credit: day == nil ? item.asset : "bank", on: date, item: index)
        book(item.refunded, as: "refund", debit: item.asset, credit: "refunds", on: item.date, item: index)
    }
}

extension [YearModel.Item] {
    func sum(_ amount: (Element) -> Int) -> Int { reduce(0) { $0 + amount($1) } }
}
