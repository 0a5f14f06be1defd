@testable import APITestSupport

extension ModelSite {
    /// The closing balances of a seller's books. A debit is positive. Only the site's charity has orders in its books.
    func books(of seller: ModelSeller) -> [String: Int] {
        guard seller === charity else { return [:] }
        let invoices = orders.compactMap(\.net)
        return [
            "online": gatewayBalance,
            "bank": repaidToBank - people.sum(\.paidOut),
            "helpers": -people.sum { $0.balance + $0.held },
            "tax": -invoices.sum(\.tax),
            "commission": -invoices.sum(\.commission),
            "discounts": invoices.sum(\.discount),
            "fees": orderFees,
            "adjustments": people.sum(\.writtenOff),
            "unassigned": topUpFees - people.sum(\.wallet),
        ]
    }

    /// What each order has added to a person's balance, by the order's id.
    func earnings(of person: ModelPerson) -> [String: Int] {
        Dictionary(uniqueKeysWithValues: orders.map { ($0.id, $0.share(of: person, in: $0.net ?? ModelBill())) })
    }
}

extension ModelOrder {
    /// The order's row in the table `orders`, by column.
    var reportRow: [String: ReadJSON] {
        let texts = ["id": id, "status": status.rawValue, "source": source?.rawValue, "settlement": settlement]
        let billed: [String: Int?] = [
            "amount": bill?.total, "discount": bill?.discount, "tax": bill?.tax, "tip": bill?.tip,
            "commission": bill?.commission, "earnings": bill?.earnings,
            "returned": bill.map { $0.total - (net ?? $0).total },
        ]
        let remaining: [String: Int?] = [
            "net": net?.total, "netDiscount": net?.discount, "netTax": net?.tax, "netTip": net?.tip,
            "netCommission": net?.commission, "netEarnings": net?.earnings,
        ]
        var row = texts.mapValues { $0.map(ReadJSON.string) ?? .null }
        for (column, amount) in [billed, remaining].joined() { row[column] = amount.map(ReadJSON.int) ?? .null }
        return row
    }
}

extension Array {
    fileprivate func sum(_ amount: (Element) -> Int) -> Int { reduce(0) { $0 + amount($1) } }
}
