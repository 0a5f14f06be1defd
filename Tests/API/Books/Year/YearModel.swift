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
        var isTicket = false
        var isVoid = false
        var hasBounced = false
        var refunded = 0
        var chargedBack = 0
        var fee = 0

        var net: Int { isVoid ? 0 : gross - refunded - chargedBack }
        var isOnline: Bool { method == "card" || method == "wallet" }
        var isImported: Bool { method == "other" }
        var asset: String { isOnline ? "online" : isImported ? "elsewhere" : "undeposited" }
    }

    var items: [Item] = []
    var mergedInto: [Int: Int] = [:]
    var firstOpenMonth = ""
    /// The change of each account in each month. Debits are positive.
    private(set) var months: [String: [String: Int]] = [:]

    var gifts: [Item] { items.filter { !$0.isTicket && !$0.isVoid } }

    func root(_ donor: Int) -> Int { mergedInto[donor].map(root) ?? donor }

    mutating func book(_ amount: Int, debit: String, credit: String, on date: String) {
        let month = max(String(date.prefix(7)), firstOpenMonth)
        months[month, default: [:]][debit, default: 0] += amount
        months[month, default: [:]][credit, default: 0] -= amount
    }

    mutating func add(_ item: Item) {
        items.append(item)
        book(item.gross, debit: item.asset, credit: item.isTicket ? "tickets" : "gifts", on: item.date)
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
        for (part, share) in zip(parts, [first, amount - first]) { items[part][keyPath: field] += share }
        book(amount, debit: account, credit: items[parts[0]].asset, on: date)
    }

    /// - Parameter day: The day on which the bank returns a deposited cheque.
    mutating func void(_ index: Int, bouncedOn day: String? = nil) {
        let item = items[index]
        items[index].isVoid = true
        items[index].hasBounced = day != nil
        book(item.gross, debit: "gifts", credit: day == nil ? item.asset : "bank", on: day ?? item.date)
        book(item.refunded, debit: item.asset, credit: "refunds", on: item.date)
    }
}

extension [YearModel.Item] {
    func sum(_ amount: (Element) -> Int) -> Int { reduce(0) { $0 + amount($1) } }
}
