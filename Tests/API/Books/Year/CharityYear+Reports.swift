import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// The default reports: against the model, against the books, and month by month.
extension CharityYear {
    /// A report's rows, reduced to their day, some columns of text and some of money.
    private struct Sheet {
        let name: String
        let query: String
        let texts: [String]
        let amounts: [String]
        let predicted: [(day: String, texts: [String], amounts: [Int])]

        var columns: [String] { [name == DefaultReport.attendance.rawValue ? "usedAt" : "at"] + texts + amounts }
    }

    private static let zone = "America/New_York"

    private var sheets: [Sheet] { DefaultReport.allCases.map(sheet) + [ownStatement] }

    private func sheet(of report: DefaultReport) -> Sheet {
        func sheet(_ texts: [String], _ amounts: [String], _ rows: [(String, [String], [Int])]) -> Sheet {
            Sheet(name: report.rawValue, query: report.query, texts: texts, amounts: amounts, predicted: rows)
        }
        let tickets = model.items.filter(\.isTicket)
        let returns = model.income.filter { $0.line.returned != 0 }
        switch report {
        case .donations:
            let rows = model.income.filter { !$0.item.isTicket }.map { line, item, index in
                let texts = [ids[index], causes[item.cause].name, line.kind, item.method, shownDonor(of: item)]
                return (line.bookedOn, texts, [line.paid, line.returned, line.paid - line.returned])
            }
            return sheet(["id", "event", "kind", "source", "donor"], ["amount", "returned", "net"], rows)
        case .sales:
            // The money of a sale that follows an early closing is in a row of the books, which has no type.
            let sold = model.income.filter { $0.line.kind == "tickets" }.map { line, item, _ in
                let type = line.bookedOn == line.date ? item.type : ""
                return (line.bookedOn, [causes[item.cause].name, "tickets", type], [item.gross, 0])
            }
            let returned = returns.filter(\.item.isTicket).map { line, item, _ in
                (line.bookedOn, [causes[item.cause].name, line.kind, ""], [0, line.returned])
            }
            return sheet(["event", "kind", "type"], ["amount", "returned"], sold + returned)
        case .attendance:
            let rows = tickets.filter(\.isAdmitted).map { ($0.date, [causes[$0.cause].name, $0.type], [Int]()) }
            return sheet(["event", "type"], [], rows)
        case .refunds:
            let rows = returns.map { line, item, index in
                let buyer = item.buyer.map { people[$0].ownName } ?? ""
                let texts = [ids[index], line.kind, item.account, shownDonor(of: item), buyer]
                return (line.bookedOn, texts, [line.returned])
            }
            return sheet(["id", "kind", "account", "donor", "buyer"], ["amount"], rows)
        case .statement:
            let rows = model.movements.map { ($0.date, [causes[$0.cause].name, $0.account, $0.kind], [$0.amount]) }
            return sheet(["event", "account", "kind"], ["amount"], rows)
        case .orders:
            let rows = model.orders.flatMap { order in
                order.movements.map { date, kind, parts -> (String, [String], [Int]) in
                    let net = [120, 20, 85].map { order.percent($0, ofParts: parts) }
                    return (date, [order.id, kind], [kind == "order" ? 0 : -net[0]] + net)
                }
            }
            return sheet(["id", "kind"], ["returned", "net", "netTax", "netEarnings"], rows)
        }
    }

    /// The statement that the charity would get on its own site.
    private var ownStatement: Sheet {
        var site = SiteOwners()
        site.charity = OrganizationID(scene.organization)
        let rows = model.lines.flatMap { line in
            YearModel.assets.map { (line.bookedOn, [$0], [line.change(of: [$0])]) }
        }
        let query = DefaultReport.statement.query(on: site)
        return Sheet(name: "own statement", query: query, texts: ["asset"], amounts: ["amount"], predicted: rows)
    }

    /// An undone import deletes its gifts, so their lines in closed months name nobody.
    private func shownDonor(of item: YearModel.Item) -> String { item.isVoid && item.isImported ? "" : donorName(item) }

    // MARK: Comparing

    func compareDefaultReports() async throws {
        for sheet in sheets {
            let rows = try await rows(of: sheet, "")
            expect(sheet, has: rows) { _ in true }
            guard let report = DefaultReport(rawValue: sheet.name) else { continue }
            let body = #"{"organizationId": "\#(scene.organization)", "report": "\#(sheet.name)", "format": "csv"}"#
            let file = try await send(.get, "/v1/reports/\(scene.create("/v1/reports", body))/file")
            let written = try read(file, as: sheet)
            expectEqual(written, rows, "the file of \(sheet.name)")
            if report == .donations || report == .refunds {
                expectEqual(rows.map { $0[0] }, rows.map { $0[0] }.sorted())
            }
        }
    }

    /// Moves the start of the charity's year to 6 April, so it must be the last comparison.
    func compareMonthsWithTheYear() async throws {
        try await scene.put("/profile", #"{"timeZone": "\#(Self.zone)", "taxYearStart": "04-06"}"#)
        try await advanceToNextTaxYear()
        let first = try require(CalendarDate("2031-04-06"))
        let months = (0..<12).map { first.adding($0, .month)..<first.adding($0 + 1, .month) }
        var sums: [String: [[Int]]] = [:]
        for sheet in sheets {
            var year: [[String]] = []
            for month in months {
                let rows = try await rows(of: sheet, bounds(of: month))
                expect(sheet, has: rows) { (month.lowerBound.description..<month.upperBound.description).contains($0) }
                sums[sheet.name, default: []].append(try totals(of: rows, columns: sheet.amounts.count))
                year += rows
            }
            guard DefaultReport(rawValue: sheet.name) != nil else { continue }
            expect("twelve months of \(sheet.name)", year, try await lastYear(of: sheet))
        }
        for (index, month) in months.enumerated() { try await compareWithBooks(sums.mapValues { $0[index] }, month) }
    }

    private func compareWithBooks(_ sums: [String: [Int]], _ month: Range<CalendarDate>) async throws {
        let books = try await scene.get("/books?from=\(month.lowerBound)&to=\(month.upperBound.adding(days: -1))")
        func change(of names: [String]) -> Int {
            (books.json["accounts"].array ?? []).filter { names.contains($0["account"].plain) }
                .reduce(0) { $0 + ($1["closing"].int ?? 0) - ($1["opening"].int ?? 0) }
        }
        func sum(_ name: String, _ column: Int) -> Int { sums[name]?[column] ?? 0 }
        let returned = change(of: ["refunds", "chargebacks"])
        expect(
            "reports and books from \(month.lowerBound)",
            [[sum("donations", 0), sum("donations", 1) + sum("sales", 1), sum("refunds", 0), sum("own statement", 0)]],
            [[-change(of: ["gifts"]), returned, returned, change(of: YearModel.assets)]]
        )
        expect("ticket sales and books from \(month.lowerBound)", [[sum("sales", 0)]], [[-change(of: ["tickets"])]])
    }

    /// Adds up the rows that differ only in their amounts. The model keeps a line and its reversal where Gala has
    /// neither.
    private func expect(_ sheet: Sheet, has rows: [[String]], on isSelected: (String) -> Bool) {
        func added(_ rows: [(key: [String], amounts: [Int])]) -> [Row] {
            Dictionary(rows) { zip($0, $1).map(+) }
                .filter { $0.value.isEmpty || $0.value.contains { $0 != 0 } }
                .map { $0.key + $0.value.map { String($0) } }
        }
        let count = sheet.amounts.count
        expect(
            "report \(sheet.name)",
            added(rows.map { (Array($0.dropLast(count)), $0.suffix(count).map { (try? cents($0)) ?? .min }) }),
            added(sheet.predicted.filter { isSelected($0.day) }.map { ([$0.day] + $0.texts, $0.amounts) })
        )
    }

    private func totals(of rows: [[String]], columns count: Int) throws -> [Int] {
        try rows.reduce(Array(repeating: 0, count: count)) { sums, row in
            try zip(sums, row.suffix(count)).map { try $0 + cents($1) }
        }
    }

    // MARK: Reading

    /// Returns the members `from` and `to` of a request.
    func bounds(of days: Range<CalendarDate>) -> String {
        let zone = NamedTimeZone(storedOrUTC: Self.zone)
        return #", "from": "\#(zone.startOfDay(days.lowerBound))", "to": "\#(zone.startOfDay(days.upperBound))""#
    }

    private func rows(of sheet: Sheet, _ bounds: String) async throws -> [[String]] {
        let text = sheet.query.replacing("\n", with: " ")
        let body = #"{"organizationId": "\#(scene.organization)", "query": "\#(text)"\#(bounds)}"#
        let result = try await send(.post, "/v1/queries", body).json
        let names = (result["columns"].array ?? []).map { $0["name"].plain }
        let indexes = try sheet.columns.map { try require(names.firstIndex(of: $0)) }
        let zone = NamedTimeZone(storedOrUTC: Self.zone)
        return try (result["rows"].array ?? []).map { row in
            let day = zone.date(at: try require(Instant(rfc3339: row[indexes[0]].plain)))
            return [day.description] + indexes.dropFirst().map { row[$0].int?.dollars ?? row[$0].plain }
        }
    }

    private func read(_ file: APIResponse, as sheet: Sheet) throws -> [[String]] {
        try file.columns(named: sheet.columns).map { [String($0[0].prefix(10))] + $0.dropFirst() }
    }

    /// Requests a report with the page's period “Last year”.
    private func lastYear(of sheet: Sheet) async throws -> [[String]] {
        let browser = try await scene.browser()
        let form = try await browser.open("/reports/of/\(scene.organization)").form()
        let page = try await browser.send(form, ["report": sheet.name, "period": "lastYear", "format": "csv"])
        try await scene.runDelayedJobs()
        let id = try require(page.address.split(separator: "/").last)
        return try read(await send(.get, "/v1/reports/\(id)/file"), as: sheet)
    }
}
