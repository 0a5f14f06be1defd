import Domain
import DomainHarness
import KVStore
import Simulation

/// Runs the default reports while money moves, and ties them to the ledger's counters at the same timestamp.
///
/// A run takes a few short batches on one node, and continues from its encoded cursor on another.
struct QueriesScenario: Scenario {
    private typealias Row = [String: QueryValue]

    private static let reports: [DefaultReport] = [.donations, .sales, .refunds, .statement]
    private static let scope = QueryScope(organization: .personal(ScenarioWorld.organizer))
    private static let batchesPerNode = 4

    private let limits: QueryLimits

    init(seed: UInt64) {
        var limits = QueryLimits.report
        limits.scanEntries = 8 + Int(seed % 3) * 8
        limits.cachedRefunds = seed % 2 == 0 ? 1 : 100
        self.limits = limits
    }

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] { [(3_000, { _ in try await check(world) })] }

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let snapshot = try await node.database.snapshot()
        for report in Self.reports {
            var rows: [Row] = []
            var cursor: [UInt8]? = QueryCursor().encoded
            while let known = cursor {
                let part = try await read(report, after: known, node, snapshot)
                rows = rows + part.rows
                cursor = part.cursor
                if let violation = Self.repetition(in: rows, of: report) { return violation }
            }
            if let violation = try await compare(report, rows, world.sales, node, snapshot) { return violation }
        }
        return nil
    }

    private func check(_ world: ScenarioWorld) async throws {
        let client = world.client
        let sales = world.sales
        guard let report = client.pick(Self.reports),
            let timestamp = try await client.attempt("a snapshot", { try await $0.database.snapshot().timestamp })
        else { return }
        var rows: [Row] = []
        var cursor: [UInt8]? = QueryCursor().encoded
        while let known = cursor {
            let part = try await client.attempt("the report \(report)") { node in
                try await read(report, after: known, node, node.database.snapshot(at: timestamp))
            }
            guard let part else { return }
            rows = rows + part.rows
            cursor = part.cursor
            if let violation = Self.repetition(in: rows, of: report) { return world.cluster.fail(violation) }
        }
        let violations = try await client.attempt("the counters of \(report)") { [rows] node in
            try await compare(report, rows, sales, node, node.database.snapshot(at: timestamp)).map { [$0] } ?? []
        }
        if let violation = violations?.first { world.cluster.fail(violation) }
        if violations != nil { world.cluster.count("queries tied to the ledger") }
    }

    /// - Returns: The rows of the next few batches, and the cursor unless they were the last.
    private func read(
        _ report: DefaultReport,
        after cursor: [UInt8],
        _ node: PaymentNode,
        _ snapshot: Snapshot
    ) async throws -> (rows: [Row], cursor: [UInt8]?) {
        let plan = report.plan
        let start = try QueryCursor(encoded: cursor)
        var run = try node.registry[Queries.self].start(plan, Self.scope, in: snapshot, limits: limits, after: start)
        var rows: [Row] = []
        var batches: Int = 0
        while let batch = try await run.next() {
            rows += batch.rows.map { Dictionary(uniqueKeysWithValues: zip(plan.columns.map(\.name), $0)) }
            batches += 1
            if batches >= Self.batchesPerNode, !batch.rows.isEmpty, !batch.isLast {
                return (rows, batch.cursor.encoded)
            }
        }
        return (rows, nil)
    }

    private static func repetition(in rows: [Row], of report: DefaultReport) -> String? {
        // Returns and accruals have the id of their gift or order. Their sums reveal a repetition.
        let own = rows.filter { report == .statement || [.text("gift"), .text("tickets")].contains($0["kind"]) }
        let keys = Set(own.map { [$0["id"], $0["eventId"], $0["account"]] })
        return keys.count == own.count ? nil : "the report \(report) repeats a row"
    }

    // MARK: The ledger

    private func compare(
        _ report: DefaultReport,
        _ rows: [Row],
        _ sales: [CardMoneySale],
        _ node: PaymentNode,
        _ snapshot: Snapshot
    ) async throws -> String? {
        for event in sales.map(\.event) {
            let own = rows.filter { $0["eventId"] == .text(event.description) }
            for (name, found, expected) in try await figures(report, own, event, node, snapshot) where found != expected
            {
                return "\(report) of event \(event) at \(snapshot.timestamp): \(name) is \(found), not \(expected)"
            }
        }
        return nil
    }

    private func figures(
        _ report: DefaultReport,
        _ rows: [Row],
        _ event: EventID,
        _ node: PaymentNode,
        _ snapshot: Snapshot
    ) async throws -> [(name: String, found: Int64, expected: Int64)] {
        func sum(_ column: String, account: Fund? = nil) -> Int64 {
            rows.reduce(0) { sum, row in
                guard case .money(let money) = row[column], account.map({ row["account"] == .text($0.name) }) ?? true
                else {
                    return sum
                }
                return sum + money.amount
            }
        }
        func spent(_ uses: [EventFunds.Use], from fund: Fund) async throws -> Int64 {
            try await snapshot.counters(uses.map { EventFunds.spent($0, from: fund, of: event) }).reduce(0, +)
        }
        let homes = try await snapshot.homes(of: event).all
        // The counters include refunds in progress, which have no rows yet.
        let pendingGifts = try await pendingRefunds(.cause(event), homes, snapshot)
        let pendingSales = try await pendingRefunds(.eventSales(event), [Home(of: event)], snapshot)
        let returnedSales = try await spent([.refunded, .disputed], from: .sales) - pendingSales
        switch report {
        case .donations:
            let totals = try await node.registry[Causes.self].totals(of: event, at: snapshot.timestamp)
            return [
                ("the count", Int64(rows.count { $0["kind"] == .text("gift") }), totals.count + totals.offlineCount),
                ("raised", sum("amount") - sum("returned"), totals.combined.amount + pendingGifts),
            ]
        case .sales:
            let balance = try await snapshot.balance(of: .eventSales(event), PaymentNode.currency)
            return [
                ("amount", sum("amount"), try await balance + spent(EventFunds.Use.allCases, from: .sales)),
                ("returned", sum("returned"), returnedSales),
            ]
        case .refunds:
            let returnedGifts = try await spent([.refunded, .disputed], from: .gifts) - pendingGifts
            return [
                ("gifts", sum("amount", account: .gifts), returnedGifts),
                ("sales", sum("amount", account: .sales), returnedSales),
            ]
        case .statement:
            return [
                ("gifts", sum("amount", account: .gifts), try await postedBalance(.cause(event), homes, snapshot)),
                (
                    "sales", sum("amount", account: .sales),
                    try await postedBalance(.eventSales(event), [Home(of: event)], snapshot)
                ),
            ]
        case .attendance, .orders: return []
        }
    }

    private func pendingRefunds(_ account: LedgerAccount, _ homes: [Home], _ snapshot: Snapshot) async throws -> Int64 {
        var amount: Int64 = 0
        for home in homes {
            let holds = try await snapshot.allRecords(LedgerEntry.self, under: LedgerKeys.holds(at: account, in: home))
            amount -= holds.filter { $0.record.kind == .refund }.reduce(0) { $0 + min(0, $1.record.money.amount) }
        }
        return amount
    }

    /// A counter has already lost the pending debits, which are not movements yet.
    private func postedBalance(_ account: LedgerAccount, _ homes: [Home], _ snapshot: Snapshot) async throws -> Int64 {
        var balance: Int64 = 0
        for home in homes {
            balance += try await snapshot.count(at: LedgerKeys.balance(of: account, PaymentNode.currency, in: home))
            let holds = try await snapshot.allRecords(LedgerEntry.self, under: LedgerKeys.holds(at: account, in: home))
            balance -= holds.reduce(0) { $0 + min(0, $1.record.money.amount) }
        }
        return balance
    }
}
