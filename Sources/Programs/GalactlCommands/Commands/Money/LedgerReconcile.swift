import ArgumentParser
import NIOHTTP1

struct LedgerReconcile: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reconcile",
        abstract: "Book what the ledger lacks from the payment gateway, and print the differences.",
        discussion: """
            The cluster does this every five minutes. The command is safe to interrupt and repeat. It exits with 1 if \
            a difference remains. After a restore, it rebuilds the card payments that were made after the backup. An \
            unmatched charge is resolved with galactl ledger assign or galactl ledger refund.

            EXAMPLES
              galactl ledger reconcile
              galactl ledger reconcile --accept pi_3PqR    # keep this unmatched charge in suspense
            """
    )

    struct Report: Codable {
        let completedAt: String?
        let hasMore: Bool
        let transactions: Int
        let foreign: Int
        let waiting: Int
        let comparedAt: String?
        let balances: [Balance]
        let differences: [Difference]
        let hasMoreDifferences: Bool
        var gap: Gap?
    }

    struct Gap: Codable {
        let since: String?
        let until: String
        let rebuiltPayments: Int
        let detail: String
    }

    struct Balance: Codable {
        let currency: String
        let gateway: Int64
        let ledger: Int64
        let builtIn: Int64
        let foreign: Int64
        let converted: Int64
        let waiting: Int64
        let difference: Int64
    }

    struct Difference: Codable {
        let id: String
        let kind: String
        let amount: Int64?
        let currency: String?
        let since: String?
        let detail: String
        var eventId: String?
    }

    @Option(help: ArgumentHelp("First accept this difference, and leave its money in suspense.", valueName: "id"))
    var accept: [String] = []
    @OptionGroup var connection: ConnectionOptions

    private static let path = "/v1/ledger/reconciliation"
    /// In seconds. One request reconciles for about 20 seconds.
    private static let defaultTimeout = 120

    func run() async throws {
        let report = try await connection.withCluster(defaultTimeout: Self.defaultTimeout) { cluster in
            for id in accept { _ = try await cluster.post(Self.path + "/accept", ["id": id]) }
            while true {
                let report = try await cluster.request(.POST, Self.path, isSafeToRetry: true).decoded(Report.self)
                guard report.hasMore else { return report }
                if connection.output == .table { printError("\(report.transactions) balance transactions so far") }
            }
        }
        if connection.output == .table { Console.write(Self.text(report)) } else { try JSONOutput.write(report) }
        if report.differences.isEmpty { return }
        let bound = report.hasMoreDifferences ? "more than " : ""
        throw Failure.failed("differences that remain: \(bound)\(report.differences.count)")
    }

    /// Sends a decision on an unmatched charge, and prints its result.
    static func decide(
        _ step: String,
        _ body: [String: String],
        done: String,
        _ connection: ConnectionOptions
    ) async throws {
        let report = try await connection.withCluster(defaultTimeout: defaultTimeout) { cluster in
            try await cluster.post("\(path)/\(step)", body).decoded(Report.self)
        }
        guard connection.output == .table else { return try JSONOutput.write(report) }
        Console.write("the charge \(done); differences that remain: \(report.differences.count)\n")
    }

    static func text(_ report: Report) -> String {
        guard report.completedAt != nil else { return "nothing to reconcile: no payment was made yet\n" }
        var parts = [
            "balance transactions: \(report.transactions), foreign: \(report.foreign), waiting: \(report.waiting)\n"
        ]
        if let gap = report.gap {
            parts.append("\(gap.detail.onOneLine)\ncard payments rebuilt from that time: \(gap.rebuiltPayments)\n")
        }
        if let time = report.comparedAt {
            let head = ["CURRENCY", "GATEWAY", "LEDGER", "BUILT-IN", "FOREIGN", "CONVERTED", "WAITING", "DIFFERENCE"]
            let rows = report.balances.map { row in
                [row.currency]
                    + [row.gateway, row.ledger, row.builtIn, row.foreign, row.converted, row.waiting, row.difference]
                    .map { Amount(amount: $0, currency: row.currency).decimal }
            }
            let age = time == report.completedAt ? "" : " (money has been moving during every run since)"
            parts.append("balances at \(time)\(age)\n" + Table(head, rows).text)
        } else {
            parts.append("the balances were not compared, because money was moving\n")
        }
        parts += report.differences.map { difference in
            let money = difference.amount.map { " " + Amount(amount: $0, currency: difference.currency ?? "").text }
            return "\(difference.kind) \(difference.id.onOneLine)\(money ?? "")\n  \(difference.detail.onOneLine)\n"
        }
        if report.hasMoreDifferences { parts.append("there are more; resolve these and run again\n") }
        if report.differences.isEmpty { parts.append("no differences\n") }
        return parts.joined(separator: "\n")
    }
}
