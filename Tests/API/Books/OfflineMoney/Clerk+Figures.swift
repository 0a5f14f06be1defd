import Domain
import HTTPTypes

@testable import APITestSupport

/// Compares Gala's figures with the model's.
extension Clerk {
    typealias Row = [any CustomStringConvertible]
    private typealias DatedAmount = (day: String, cents: Int)

    private var gifts: [Payment] { charity.payments.filter(\.isValidGift) }

    /// Notes the rows that only one side has.
    func compare(_ view: String, _ found: [Row], _ predicted: [Row]) {
        func lines(_ rows: [Row]) -> [String] { rows.map { $0.map(\.description).joined(separator: " ") }.sorted() }
        for change in lines(found).difference(from: lines(predicted)) {
            switch change {
            case .insert(_, let row, _): differences.append("\(view): Gala has \(row)")
            case .remove(_, let row, _): differences.append("\(view): the model has \(row)")
            }
        }
    }

    /// Returns the valid gifts that a person's record must have.
    func gifts(of person: Int) -> [Payment] {
        charity.payments.indices.filter { entries[$0]?.hasLostDonor == false }.map { charity.payments[$0] }
            .filter { $0.isValidGift && $0.payer == person }
    }

    func compareFigures() async throws {
        try await compareBooks()
        try await compareCash()
        try await compareDues()
        try await compareTotals()
        try await compareDonors()
        try await compareReports()
        if isBritish { try await compareGiftAid() }
    }

    /// Each open day must agree. Closed months agree together with the first open day, which has their corrections.
    private func compareBooks() async throws {
        var found = [String: Int]()
        var predicted = [String: Int]()
        var sums = [String: Int]()
        let period = "?from=\(firstDay)&to=\(today)"
        for row in try await get("/books.csv" + period).columns("Date", "Debit", "Credit", "Amount")
        where !row.contains("") {
            let day = max(row[0], firstOpenDay.description)
            found["\(day) \(row[1])", default: 0] += Self.cents(row[3])
            found["\(day) \(row[2])", default: 0] -= Self.cents(row[3])
        }
        for (day, changes) in charity.journal {
            for (account, change) in changes { predicted["\(max(day, firstOpenDay)) \(account)", default: 0] += change }
            sums.merge(changes, uniquingKeysWith: +)
        }
        compare("books.csv", Self.rows(found), Self.rows(predicted))
        let accounts = try await get("/books" + period).json["accounts"].elements.filter { $0["closing"].int != 0 }
        compare("books", accounts.map { $0.cells("account", "closing") }, Self.rows(sums))
        for (path, text) in closedBooks { compare("closed months", [[try await get(path).text]], [[text]]) }
    }

    private func compareCash() async throws {
        compare(
            "gifts in hand",
            try await items("/undeposited-gifts").map { $0.cells("date", "amount") },
            charity.undeposited.map { charity.payments[$0] }.filter { $0.order == nil }.map { [$0.day, $0.inHand] }
        )
        compare(
            "deposits",
            try await items("/deposits").filter { $0["cancelled"] != .bool(true) }.map { $0.cells("date", "amount") },
            charity.deposits.map { [$0.day, $0.payments.map { charity.payments[$0].inHand }.total] }
        )
    }

    private func compareDues() async throws {
        let balances = charity.orders.indices.map(charity.balance(ofOrder:))
        compare(
            "due for orders",
            try await items(dinner.path + "/sales").map { $0.cells("id", "due") },
            zip(dinner.orders, balances).map { [$0.id, max(0, $1)] }
        )
        compare(
            "due back",
            [[try await items(dinner.path + "/offline-sales").compactMap { $0["amountDueBack"].int }.total]],
            [[balances.map { max(0, -$0) }.total]]
        )
        compare(
            "promises",
            try await items(dinner.path + "/commitments").map { $0.cells("id") + $0["balance"].cells("paid", "due") },
            dinner.promises.enumerated().map { index, promise in
                let paid = gifts.filter { $0.purpose == .promise(index) }.map(\.kept).total
                return [promise.id, paid, charity.due(ofPromise: index)]
            }
        )
    }

    private func compareTotals() async throws {
        let dashboard = try await get("/dashboard").json["events"].elements
        for cause in ModelCharity.Cause.allCases {
            let own = gifts.filter { $0.cause == cause }
            let raised = own.map(\.kept).total
            let sales = charity.payments.filter { $0.order != nil && cause == .dinner }.map(\.kept).total
            let path = "/v1/events/\(id(of: cause))"
            compare(
                "totals",
                [try await get(path + "/totals").json.cells("total", "totalGifts")],
                [[raised, own.count]]
            )
            let days = try await get(path + "/analytics").json["days"].elements
            let listed = dashboard.filter { $0["id"].string == id(of: cause) }
            for (view, rows) in [("analytics", days), ("dashboard", listed)] {
                let sums = ["total", "totalSales"].map { name in rows.compactMap { Int($0[name].plain) }.total }
                compare(view, [sums], [[raised, sales]])
            }
            guard cause == .dinner else { continue }
            let promised = charity.promises.indices.map(charity.due(ofPromise:)).total
            let screen = try await get(path + "/paddle-raise").json
            compare("screen", [screen.cells("received", "promised")], [[raised, promised]])
        }
    }

    private func compareDonors() async throws {
        let namesakes: [Row] = hasNamesake ? [[ModelCharity.names[Self.namesake], 0]] : []
        compare(
            "donors",
            try await items("/donors").map { [$0["donor"]["name"].plain, Int($0["given"][0].plain) ?? 0] },
            donors.indices.filter { donors[$0].id != nil }.map {
                [donors[$0].name, gifts(of: $0).map(\.kept).total] as Row
            } + namesakes
        )
    }

    private func compareReports() async throws {
        var paths: [String] = []
        let salesInBooks = ["query": "select at, date, paid from books where account = 'sales'"]
        for subject in ["donations", "sales", "refunds"].map({ ["report": $0] }) + [salesInBooks] {
            let body = subject.merging(["organizationId": world.organization, "format": "csv"]) { $1 }
            paths.append("/v1/reports/\(try await send(.post, "/v1/reports", body)["id"].plain)/file")
            try await runJobsAndReadMail()
        }
        let gifts = charity.payments.filter { $0.order == nil }
        let sales = charity.payments.filter { $0.order != nil }
        func paid(_ payments: [Payment]) -> [DatedAmount] {
            payments.map { ($0.day.description, $0.amount) }
                + payments.compactMap { payment in payment.bouncedOn.map { ($0.description, -payment.amount) } }
        }
        func refunded(_ payments: [Payment]) -> [DatedAmount] {
            payments.flatMap(\.refunds).map { ($0.day.description, $0.amount) }
        }
        func column(_ name: String, of path: String, by day: String = "at") async throws -> [DatedAmount] {
            try await get(path).columns(day, name).map { (String($0[0].prefix(10)), Self.cents($0[1])) }
        }
        let views = [
            ("gifts in donations", try await column("amount", of: paths[0]), paid(gifts)),
            ("returns in donations", try await column("returned", of: paths[0]), refunded(gifts)),
            ("returns in sales", try await column("returned", of: paths[1]), refunded(sales)),
            ("refunds", try await column("amount", of: paths[2]), refunded(charity.payments)),
        ]
        for (view, found, predicted) in views { compare("report of \(view)", booked(found), booked(predicted)) }
        // A payment is divided among its tickets, so only the sums of each day can agree.
        func daily(_ amounts: [DatedAmount]) -> [DatedAmount] {
            Dictionary(amounts, uniquingKeysWith: +).filter { $0.value != 0 }.map { ($0.key, $0.value) }
        }
        let reported = daily(try await column("amount", of: paths[1]))
        compare("report of sales", booked(reported), booked(daily(paid(sales))))
        // The model does not know what was entered before a closing, so the books decide about the closed days.
        let inBooks = daily(try await column("paid", of: paths[3]))
        compare("report of sales beside the books", reported.map { [$0, $1] }, inBooks.map { [$0, $1] })
        let byOwnDay = daily(try await column("paid", of: paths[3], by: "date"))
        compare("own days of sales", byOwnDay.map { [$0, $1] }, daily(paid(sales)).map { [$0, $1] })
    }

    /// Returns a row for each amount of an open day. Closed months are added to the first open day, which has their
    /// corrections.
    private func booked(_ amounts: [DatedAmount]) -> [Row] {
        let first = firstOpenDay.description
        let later: [Row] = amounts.filter { $0.day > first && $0.cents != 0 }.map { [$0.day, $0.cents] }
        return later + [[first, amounts.filter { $0.day <= first }.map(\.cents).total]]
    }

    /// All claims and the next one have each taxpayer's gifts once. What was claimed before an erasure may stay.
    private func compareGiftAid() async throws {
        var claimed: [String: Int] = [:]
        for path in try await items("/gift-aid/claims").map({ "/claims/" + $0["id"].plain }) + ["/next-claim"] {
            let schedule = try await get("/gift-aid" + path).json
            for (part, sign) in [("gifts", 1), ("adjustments", -1)] {
                for line in schedule[part].elements {
                    let key = line.cells("giftId", "lastName").joined(separator: " ")
                    claimed[key, default: 0] += sign * (line["amount"].int ?? 0)
                }
            }
        }
        var predicted: [String: Int] = [:]
        for (index, payment) in charity.payments.enumerated() where payment.isValidGift && Self.paysTax(payment.payer) {
            guard let entry = entries[index] else { continue }
            let key = "\(entry.id) \(Self.lastName(payment.payer))"
            predicted[key] = entry.hasLostDonor ? min(claimed[key] ?? 0, payment.kept) : payment.kept
        }
        compare("Gift Aid", Self.rows(claimed), Self.rows(predicted))
    }

    private static func cents(_ decimal: String) -> Int { Int(decimal.filter { $0 != "." }) ?? 0 }

    private static func rows(_ sums: [String: Int]) -> [Row] {
        sums.filter { $0.value != 0 }.map { [$0.key, $0.value] }
    }
}
