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
        case .donations: Self.list("currency, amount, returned, donor, source, message", of: .allDonations)
        case .sales:
            Self.list("currency, paid as amount, paidBack as returned, type, status, holder, price, due", of: .allSales)
        case .attendance: Self.list("type, holder, gate", of: .tickets, by: .usedAt)
        case .refunds: Self.list("currency, amount, status, reason", of: .allRefunds)
        case .statement: Self.list("currency, amount, account, kind, reference", of: .movements)
        case .orders:
            """
            select id, at, service, associate, status, source, invoice, currency, amount, tax, earnings, returned,
              net, netTax, netEarnings, settlement
            from orders
            where at >= :from and at < :to
            """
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

    private static func list(_ columns: String, of table: QueryTable, by time: QueryField = .at) -> String {
        """
        select id, \(time.rawValue), eventId, event, \(columns)
        from \(table.rawValue)
        where \(time.rawValue) >= :from and \(time.rawValue) < :to
        """
    }
}
