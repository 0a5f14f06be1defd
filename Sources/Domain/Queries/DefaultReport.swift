package import DomainAccounts
import DomainDonors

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

    /// Returns the query. The statement of a charity's own site has all its money. That of a platform is the account
    /// which the platform keeps for the organization.
    package func query(on site: SiteOwners) -> String {
        guard self == .statement, site.charity != nil else { return query }
        let columns = "currency, net as amount, account, kind, reference, asset, source"
        return Self.list(columns, of: .books) + " and asset is not null"
    }

    /// The query on a platform.
    package var query: String {
        switch self {
        case .donations:
            Self.list("currency, paid as amount, paidBack as returned, donor, source, message, kind, net", of: .books)
                + " and account = 'gifts'" + Self.only(Self.giftKinds)
        case .sales: Self.list(Self.saleColumns + ", kind", of: .sales)
        case .attendance: Self.list("type, holder, gate", of: .tickets, by: .usedAt)
        case .refunds:
            Self.list("currency, paidBack as amount, kind, reason, account, donor, buyer", of: .books)
                + Self.only(BookEntry.Kind.returns)
        case .statement: Self.list("currency, amount, account, kind, reference", of: .movements)
        case .orders: Self.listOrders(of: .orderMovements, endingIn: .kind)
        }
    }

    /// The query for a cluster whose older nodes do not know `books`, `sales` and `order_movements`.
    package var level8Query: String {
        switch self {
        case .donations: Self.list("currency, amount, returned, donor, source, message", of: .allDonations)
        case .sales: Self.list(Self.saleColumns, of: .allSales)
        case .refunds: Self.list("currency, amount, status, reason", of: .allRefunds)
        case .orders: Self.listOrders(of: .orders, endingIn: .settlement)
        case .attendance, .statement: query
        }
    }

    package var plan: QueryPlan {
        do { return try QueryPlan(query) } catch { preconditionFailure("a default query is invalid: \(error)") }
    }

    /// Returns the heading of a column in print.
    package static func heading(of column: String) -> String {
        let headings = [
            "at": "Date", "usedAt": "Admitted", "source": "Paid with", "associate": "Helper", "netTax": "Net tax",
            "netEarnings": "Net earnings", "asset": "Held in",
        ]
        return headings[column] ?? column.prefix(1).uppercased() + column.dropFirst()
    }

    private static let giftKinds = BookEntry.Kind.payments.filter { $0 != .tickets } + BookEntry.Kind.returns
    private static let saleColumns = "currency, paid as amount, paidBack as returned, type, status, holder, price, due"

    private static func only(_ kinds: [BookEntry.Kind]) -> String {
        "\n  and kind in (\(kinds.map { "'\($0.rawValue)'" }.joined(separator: ", ")))"
    }

    /// The report has as many columns as a PDF file holds.
    private static func listOrders(of table: QueryTable, endingIn last: QueryField) -> String {
        """
        select id, at, service, associate, status, source, invoice, currency, amount, tax, earnings, returned,
          net, netTax, netEarnings, \(last.rawValue)
        from \(table.rawValue)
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
