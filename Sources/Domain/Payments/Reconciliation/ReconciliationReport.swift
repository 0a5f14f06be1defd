package import DomainCore
import KVStore

/// The state of reconciliation. It names no payer and no donation, so it does not reveal anonymous donors.
package struct ReconciliationReport: Hashable, Sendable {
    /// The maximum number of listed differences of each kind.
    package static let listLimit = 500

    /// When a run last reached the end of the gateway's list; nil if none has.
    package let completedAt: Instant?
    /// The error that ended the latest run, or nil. A passing error of the store is not recorded.
    package let failure: String?
    /// Whether the run that made this report has left work for another run. False if no run made the report.
    package var hasMore = false
    package let totals: EntryTotals
    /// When `balances` were read; nil if they never were.
    package let comparedAt: Instant?
    package let balances: [BalanceComparison]
    package let differences: [Difference]
    /// Whether `differences` stops at ``listLimit``. Later differences are listed once earlier ones are resolved.
    package let hasMoreDifferences: Bool
    /// The latest gap in the cluster's data, if it has had one.
    package let gap: DataGap?

    package struct Difference: Hashable, Sendable {
        /// The gateway's id of the intent or the balance transaction, or an id made from a balance's difference.
        package let id: String
        package let kind: Kind
        package let money: Money?
        package let since: Instant?
        /// The explanation and the remedy.
        package let detail: String
        /// The event that an unmatched charge was meant for, if that is known.
        package var event: EventID?

        package enum Kind: String, CaseIterable, Sendable {
            /// A charge that matches no payment. Its money is in `suspense`.
            case unmatched
            /// A balance transaction that an obstacle keeps waiting.
            case unbooked
            /// A part of the gateway's balance that the ledger does not explain.
            case balance
        }
    }
}

/// The results of reconciliation that a node keeps in memory.
package actor LatestReport {
    package private(set) var report: ReconciliationReport?
    /// The totals at this node's last comparison of the balances.
    private(set) var comparedTotals: EntryTotals?

    /// How far this node has searched the gateway's list for the ledger's first payment.
    private(set) var searchCursor: String?

    func keep(searchCursor: String) { self.searchCursor = searchCursor }

    func keep(comparedTotals: EntryTotals) { self.comparedTotals = comparedTotals }

    fileprivate func keep(_ report: ReconciliationReport) { self.report = report }
}

extension Reconciliation {
    /// Returns the stored state, without a request to the gateway.
    package func report() async throws -> ReconciliationReport {
        let snapshot = try await services.database.snapshot()
        let run = try await snapshot.record(ReconciliationRun.self, at: ReconciliationKeys.lastRun)?.record ?? .init()
        let limit = ReconciliationReport.listLimit
        let unmatched = try await snapshot.all(UnmatchedCharge.self, under: ReconciliationKeys.unmatched).page(
            PageRequest(limit: limit)
        )
        let waiting = try await snapshot.all(BalanceEntry.self, under: ReconciliationKeys.waiting).page(
            PageRequest(limit: limit)
        ) { $0.record.obstacle != nil }
        let intents: [UnmatchedIntent?] = try await snapshot.optionalRecords(
            at: unmatched.items.map { PaymentKeys.unmatched($0.record.intent) }
        )
        let charges = zip(unmatched.items, intents).map { ReconciliationReport.Difference($0.record, $1) }
        let report = ReconciliationReport(
            completedAt: run.completedAt,
            failure: run.failure,
            totals: try await progress(in: snapshot).totals,
            comparedAt: run.comparedAt,
            balances: run.balances,
            differences: charges + waiting.items.compactMap { .init($0.record) }
                + run.balances.compactMap { .init($0, at: run.comparedAt) },
            hasMoreDifferences: unmatched.next != nil || waiting.next != nil,
            gap: try await snapshot.dataGaps().recent.last
        )
        await latest.keep(report)
        return report
    }
}

extension ReconciliationReport.Difference {
    fileprivate init(_ charge: UnmatchedCharge, _ intent: UnmatchedIntent?) {
        let reason = intent?.reason.map { " " + $0 } ?? ""
        let detail =
            charge.money.amount > 0
            ? "A card was charged, but no payment matches.\(reason) Assign the charge to an event, refund it, or accept it."
            : "Money of an accepted charge has gone back to its payer, out of suspense. Accept this too."
        self.init(id: charge.intent, kind: .unmatched, money: charge.money, since: charge.since, detail: detail)
        event = intent?.event
    }

    fileprivate init?(_ entry: BalanceEntry) {
        guard let obstacle = entry.obstacle else { return nil }
        let detail = "The transaction is not booked, and each run tries again. " + obstacle
        self.init(id: entry.id, kind: .unbooked, money: entry.money, since: entry.created, detail: detail)
    }

    fileprivate init?(_ balance: BalanceComparison, at time: Instant?) {
        guard balance.difference != 0 else { return nil }
        let detail = """
            The gateway has \(balance.difference > 0 ? "more" : "less") than the ledger explains. If another run finds \
            the same, check that the key belongs to the right account. Accepting it books the difference to suspense.
            """
        let money = Money(balance.difference, balance.gateway.currency)
        self.init(id: balance.differenceID, kind: .balance, money: money, since: time, detail: detail)
    }
}
