import DomainCore
import DomainDonors

/// The sums that a printed default report states, since its reader cannot have a spreadsheet add up the rows.
package struct ReportTotals: Sendable {
    private let report: DefaultReport
    private var columns: [(index: Int, name: String, sums: DonorSums)]

    /// - Parameter plan: The query as it was queued, which an earlier release may have done with fewer columns.
    package init(_ report: DefaultReport, _ plan: QueryPlan) {
        self.report = report
        columns = plan.columns.enumerated().filter { $1.type == .money }.map { ($0, $1.name, DonorSums()) }
    }

    package mutating func add(_ row: [QueryValue]) {
        for position in columns.indices {
            if case .money(let money) = row[columns[position].index] { columns[position].sums.add(money) }
        }
    }

    /// - Parameter run: The finished run, which must have begun at the first row.
    package func lines(after run: QueryRun) -> [String] {
        var lines = columns.map { ("Total \(DefaultReport.heading(of: $0.name).lowercased())", $0.sums) }
        if report == .statement {
            var closing = run.openingBalance
            for money in columns[0].sums.all { closing.add(money) }
            lines = [("Opening balance", run.openingBalance)] + lines + [("Closing balance", closing)]
        }
        return lines.map { title, sums in
            let amounts = sums.all.map { "\(run.formatter.text(.money($0))) \($0.currency.code)" }
            return "\(title): \(amounts.isEmpty ? "0" : amounts.joined(separator: ", "))"
        }
    }
}
