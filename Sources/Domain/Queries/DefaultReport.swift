/// The reports that every organization has. The raw value is the name in the API.
package enum DefaultReport: String, Hashable, Sendable, CaseIterable {
    case donations
    case sales
    case attendance
    case refunds
    case statement
    case orders

    package var title: String {
        switch self {
        case .donations: "Donations"
        case .sales: "Ticket sales"
        case .attendance: "Attendance"
        case .refunds: "Refunds"
        case .statement: "Account statement"
        case .orders: "Orders"
        }
    }

    package var query: String {
        switch self {
        case .donations: Self.list(Self.giftColumns, of: .allDonations)
        case .sales: Self.list(Self.saleColumns, of: .allSales)
        case .attendance: Self.list("type, holder, gate", of: .tickets, by: .usedAt)
        case .refunds: Self.list(Self.refundColumns, of: .allRefunds)
        case .statement: Self.list(Self.movementColumns + ", reference", of: .movements)
        case .orders: Self.orderList(Self.orderColumns + ",\n  net, netTax, netEarnings, settlement")
        }
    }

    /// The query for a cluster whose older nodes know no net figures of orders.
    package var level6Query: String { self == .orders ? Self.orderList(Self.orderColumns) : query }

    /// The query for a cluster whose older nodes know none of `all_donations`, `all_sales` and `all_refunds`.
    package var level5Query: String {
        switch self {
        case .donations: Self.list(Self.giftColumns, of: .allGifts)
        case .sales: Self.list(Self.saleColumns, of: .tickets)
        case .refunds: Self.list(Self.refundColumns, of: .refunds)
        case .attendance, .statement, .orders: level6Query
        }
    }

    /// The query for a cluster whose older nodes know only the prices that were paid online.
    package var level4Query: String {
        self == .sales ? Self.list("currency, amount, returned, type, status, holder", of: .tickets) : level5Query
    }

    /// The query for a cluster whose older nodes know neither `all_gifts` nor `reference`.
    package var level3Query: String {
        switch self {
        case .donations: Self.list(Self.giftColumns, of: .gifts)
        case .statement: Self.list(Self.movementColumns, of: .movements)
        case .sales, .attendance, .refunds, .orders: level4Query
        }
    }

    package var plan: QueryPlan {
        do { return try QueryPlan(query) } catch { preconditionFailure("a default query is invalid: \(error)") }
    }

    /// Returns the heading of a column in print.
    package static func heading(of column: String) -> String {
        let headings = [
            "at": "Date", "usedAt": "Admitted", "source": "Paid with", "associate": "Helper", "netTax": "Net tax",
            "netEarnings": "Net earnings",
        ]
        return headings[column] ?? column.prefix(1).uppercased() + column.dropFirst()
    }

    private static let giftColumns = "currency, amount, returned, donor, source, message"
    private static let saleColumns = "currency, paid as amount, paidBack as returned, type, status, holder, price, due"
    private static let refundColumns = "currency, amount, status, reason"
    private static let movementColumns = "currency, amount, account, kind"
    private static let orderColumns =
        "service, associate, status, source, invoice, currency, amount, tax, earnings, returned"

    private static func orderList(_ columns: String) -> String {
        """
        select id, at, \(columns)
        from orders
        where at >= :from and at < :to
        """
    }

    private static func list(_ columns: String, of table: QueryTable, by time: QueryField = .at) -> String {
        """
        select id, \(time.rawValue), eventId, event, \(columns)
        from \(table.rawValue)
        where \(time.rawValue) >= :from and \(time.rawValue) < :to
        """
    }
}
