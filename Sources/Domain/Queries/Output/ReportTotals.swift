import DomainCore
import DomainDonors

/// The sums that a printed default report states, since its reader cannot have a spreadsheet add up the rows.
package struct ReportTotals: Sendable {
    private let report: DefaultReport
    private let plan: QueryPlan
    /// The indexes of the columns of money. Each array of sums has an element for each of them.
    private let columns: [Int]
    private let eventColumns: (id: Int, name: Int)?
    private let assetColumn: Int?
    private var all: [DonorSums]
    private var byEvent: [String: (name: String, sums: [DonorSums])] = [:]
    /// The sums of the first column of money.
    private var byAsset: [BookEntry.Asset: DonorSums] = [:]

    /// - Parameter plan: The query as it was queued, which an earlier release may have done with fewer columns.
    package init(_ report: DefaultReport, _ plan: QueryPlan) {
        func index(_ field: QueryField) -> Int? { plan.columns.firstIndex { $0.name == field.rawValue } }
        self.report = report
        self.plan = plan
        columns = plan.columns.indices.filter { plan.columns[$0].type == .money }
        eventColumns = if let id = index(.eventId), let name = index(.event) { (id, name) } else { nil }
        assetColumn = index(.asset)
        all = columns.map { _ in DonorSums() }
    }

    package mutating func add(_ row: [QueryValue]) {
        let columns = columns
        func add(to sums: inout [DonorSums]) {
            for (position, column) in columns.enumerated() {
                if case .money(let money) = row[column] { sums[position].add(money) }
            }
        }
        add(to: &all)
        if report == .statement {
            let asset = assetColumn.flatMap { BookEntry.Asset(row[$0]) } ?? .online
            if case .money(let money) = row[columns[0]] { byAsset[asset, default: DonorSums()].add(money) }
        } else if !columns.isEmpty, let eventColumns, case .text(let id) = row[eventColumns.id],
            case .text(let name) = row[eventColumns.name]
        {
            add(to: &byEvent[id, default: (name, columns.map { _ in DonorSums() })].sums)
        }
    }

    /// - Parameter run: The finished run, which must have begun at the first row.
    package func lines(after run: QueryRun) async throws -> [String] {
        func text(_ sums: DonorSums) -> String {
            let amounts = sums.all.map { "\(run.formatter.text(.money($0))) \($0.currency.code)" }
            return amounts.isEmpty ? "0" : amounts.joined(separator: ", ")
        }
        let names = columns.map { DefaultReport.heading(of: plan.columns[$0].name).lowercased() }
        let totals = zip(names, all).map { "Total \($0): \(text($1))" }
        guard report == .statement else {
            let events = byEvent.sorted { ($0.value.name, $0.key) < ($1.value.name, $1.key) }.map { _, event in
                "\(event.name): " + zip(names, event.sums).map { "\($0) \(text($1))" }.joined(separator: "; ")
            }
            return totals + events
        }
        let balances = try await balances(after: run)
        if plan.table == .movements, let online = balances.first, let opening = online.opening {
            return ["Opening balance: \(text(opening))"] + totals + ["Closing balance: \(text(online.closing))"]
        }
        return totals
            + balances.filter { byAsset[$0.asset] != nil || !$0.closing.all.isEmpty }.map { asset, opening, closing in
                let change = "change \(text(byAsset[asset] ?? DonorSums()))"
                guard let opening else { return "\(asset.title): \(change)" }
                return "\(asset.title): opening balance \(text(opening)); \(change); closing balance \(text(closing))"
            }
    }

    /// The opening balance is nil for an asset of which Gala sees only some movements, such as the bank account.
    private func balances(
        after run: QueryRun
    ) async throws -> [(asset: BookEntry.Asset, opening: DonorSums?, closing: DonorSums)] {
        let openings = try await run.openingBalances()
        return BookEntry.Asset.allCases.map { asset in
            var closing = openings[asset] ?? DonorSums()
            for money in byAsset[asset]?.all ?? [] { closing.add(money) }
            return (asset, openings[asset], closing)
        }
    }
}

extension BookEntry.Asset {
    fileprivate var title: String {
        switch self {
        case .online: "Online"
        case .undeposited: "Cheques and cash in hand"
        case .bank: "Your bank"
        case .elsewhere: "Received elsewhere"
        case .receivable: "Gift Aid that HMRC owes"
        case .helpers: "Helpers"
        }
    }
}
