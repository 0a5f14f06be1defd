import ArgumentParser
import GalaText
import NIOHTTP1

struct LedgerCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ledger",
        abstract: "Export the ledger, and reconcile it with the payment gateway.",
        subcommands: [
            LedgerExport.self, LedgerReconcile.self, LedgerAssign.self, LedgerRefund.self, LedgerTestMoney.self,
        ]
    )
}

struct LedgerExport: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Export all transfers as an hledger journal or as CSV.",
        discussion: """
            Reads a consistent snapshot while the cluster keeps running. All user wallets are merged into one account \
            to protect anonymous donors. The journal includes only posted and pending transfers.

            With --from, --to or --time-zone, it has the transfers that were posted in that period, oldest first, with \
            the names of events and the references of the gateway and the bank. They are sorted in memory.

            EXAMPLES
              galactl ledger export > ledger.journal && hledger -f ledger.journal balance
              galactl ledger export --format csv --at 2026-11-21T12:00:00Z > transfers.csv
              galactl ledger export --from 2026-11-01 --to 2026-11-30 --time-zone Europe/Berlin > november.journal
            """
    )

    enum Format: String, ExpressibleByArgument, CaseIterable { case hledger, csv }

    struct Transfer: Codable {
        let id: String
        let kind: String
        let state: String
        let debit: String
        let credit: String
        let value: String
        let currency: String
        let createdAt: String
        var label: String?
    }

    private struct Snapshot: Codable { let at: String }

    @Option(help: "The export format.")
    var format = Format.hledger
    @Option(help: "The snapshot time, such as 2026-11-21T12:00:00Z or a numeric timestamp. Default: now.")
    var at: String?
    @Option(help: "The first day of a period, such as 2026-11-01.")
    var from: String?
    @Option(help: "The last day of a period.")
    var to: String?
    @Option(help: "The time zone of the period's days. Default: UTC.")
    var timeZone: String?
    @OptionGroup var connection: ConnectionOptions

    /// In seconds. Fetching a page from a large store is slow.
    private static let defaultTimeout = 120

    func run() async throws {
        try await connection.withCluster(defaultTimeout: Self.defaultTimeout) { cluster in
            let query = at.map { "?at=" + PercentEncoding.encode($0.utf8) } ?? ""
            let snapshot = try await cluster.request(.GET, "/v1/ledger/balances" + query, isSafeToRetry: true).decoded(
                Snapshot.self
            )
            let period = [("from", from), ("to", to), ("timeZone", timeZone)]
                .compactMap { name, value in value.map { "&\(name)=\(PercentEncoding.encode($0.utf8))" } }.joined()
            guard period.isEmpty else {
                var entries: [JournalEntry] = []
                try await cluster.forEachPage(of: "/v1/ledger/journal", query: "&at=\(snapshot.at)" + period) {
                    (page: [JournalEntry]) in entries += page
                }
                return Console.write(JournalEntry.text(of: entries, format))
            }
            Console.write(Self.head(format))
            try await cluster.forEachPage(of: "/v1/ledger/transfers", query: "&at=\(snapshot.at)") {
                (page: [Transfer]) in
                Console.write(page.map { Self.text($0, format) }.joined())
            }
        }
    }

    static func head(_ format: Format) -> String {
        format == .csv ? "id,time,kind,state,debit,credit,amount,currency\n" : "; Gala's ledger\n\n"
    }

    static func text(_ transfer: Transfer, _ format: Format) -> String {
        switch format {
        case .csv:
            // No field contains a comma, a quote or a character that starts a spreadsheet formula.
            return [
                transfer.id, transfer.createdAt, transfer.label ?? transfer.kind, transfer.state, transfer.debit,
                transfer.credit,
                transfer.value, transfer.currency,
            ].joined(separator: ",") + "\n"
        case .hledger:
            guard transfer.state == "posted" || transfer.state == "pending" else { return "" }
            let date = transfer.createdAt.prefix(10)
            let mark = transfer.state == "posted" ? "*" : "!"
            return """
                \(date) \(mark) \(transfer.label ?? transfer.kind)  ; id:\(transfer.id)
                    \(account(transfer.debit))  \(transfer.value) \(transfer.currency)
                    \(account(transfer.credit))  -\(transfer.value) \(transfer.currency)


                """
        }
    }

    /// Prefixes the account with its category, as accounting software expects.
    static func account(_ name: String) -> String {
        switch name {
        case "gateway-clearing", "bank": "assets:" + name
        case "gateway-fees", "promo", "dispute-loss": "expenses:" + name
        case "commission": "income:" + name
        default: "liabilities:" + name
        }
    }
}
