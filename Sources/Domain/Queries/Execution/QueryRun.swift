import DomainCalendar
import DomainCore
import DomainDonors
import KVStore

/// The rows that one step of a run has produced.
package struct QueryBatch: Sendable {
    /// Empty while rows are being collected for grouping or sorting, or if none has passed the filter.
    package let rows: [[QueryValue]]
    /// Resumes after these rows.
    package let cursor: QueryCursor
    /// An estimate of the progress; 100 only in the last batch.
    package let percent: Int
    package let isLast: Bool
}

/// One execution of a query at one snapshot, in steps of bounded work.
///
/// A query without grouping, `distinct`, `order by` or `offset` holds one batch in memory, and resumes where its cursor
/// points. Other queries first collect the whole table. They resume by collecting it again and skipping the rows that
/// were returned.
package struct QueryRun: Sendable {
    package let formatter: QueryFormatter
    /// Whether this run has selected a row only because of ``QueryScope/lateEntries``.
    package private(set) var hasLateEntries = false
    /// The warnings that depend on the organization's data. They are known after the first batch.
    package private(set) var warnings: [QueryWarning] = []

    private let plan: QueryPlan
    private let limits: QueryLimits
    private let evaluator: QueryEvaluator
    private let filter: QueryPlan.Test?
    /// The late entries, with the evaluator of their periods. The last field of a source row is then `recordedAt`.
    private let late: (entries: LateEntries, evaluator: QueryEvaluator)?
    private var table: TableReader
    /// Nil unless the scope asks for opening balances.
    private var earlierRows: EarlierRows?
    private var cursor: QueryCursor
    private var collector: QueryCollector?
    /// The collector's result.
    private var collected: [QueryRow]?
    private var isFinished = false
    private var hasCheckedNames = false

    /// The share of the progress that collecting accounts for.
    private static let collectingPercent = 90

    init(
        _ plan: QueryPlan,
        _ scope: QueryScope,
        _ zone: NamedTimeZone,
        in snapshot: Snapshot,
        receipts: (any GiftReceiptProvider.Type)?,
        bookProvider: (any BookProvider.Type)?,
        openBooks: @escaping BookScan.Opener,
        limits: QueryLimits,
        after cursor: QueryCursor
    ) {
        // Wide rows come in shorter batches.
        var limits = limits
        limits.scanEntries = max(2, limits.scanEntries / (1 + plan.items.count / 16))
        var plan = plan
        if let entries = scope.lateEntries, plan.usesFrom {
            let earlier = QueryScope(organization: scope.organization, from: entries.from, to: entries.to)
            late = (entries, QueryEvaluator(earlier, zone))
            plan.fields.append(.recordedAt)
        } else {
            late = nil
        }
        self.plan = plan
        earlierRows = scope.sumsOpeningBalance ? EarlierRows(of: plan, before: scope.from) : nil
        self.limits = limits
        self.cursor = cursor
        formatter = QueryFormatter(zone)
        evaluator = QueryEvaluator(scope, zone)
        filter = plan.filter.map(evaluator.bound)
        table = TableReader(
            plan,
            of: scope.organization,
            in: snapshot,
            zone,
            selection: RowSelection(for: plan, scope, zone),
            receipts: receipts,
            bookProvider: bookProvider,
            openBooks: openBooks,
            limits: limits,
            after: cursor.position
        )
        if plan.isGrouped || !plan.order.isEmpty || plan.offset > 0 {
            collector = QueryCollector(plan, evaluator, capacity: limits.capacity(for: plan))
        }
    }

    /// Returns the next batch, or nil after the last.
    ///
    /// - Throws: ``QueryLimitError``, which is final; or ``TransactionError``, after which the call can be repeated.
    package mutating func next() async throws -> QueryBatch? {
        if isFinished { return nil }
        if !plan.eventNames.isEmpty, !hasCheckedNames {
            warnings = plan.warnings(forEventsNamed: try await table.eventNames())
            hasCheckedNames = true
        }
        if cursor.rows == plan.limit { return batch([], percent: 100, isLast: true) }
        if let collected { return try nextBatch(of: collected) }
        let sources = try await table.next()
        let rows = try sources.filter { source in
            let isSelected = try selects(QueryRow(source: source))
            if !isSelected { earlierRows?.add(source) }
            return isSelected
        }
        return collector == nil ? try stream(rows) : try collect(rows)
    }

    private mutating func selects(_ row: QueryRow) throws(QueryLimitError) -> Bool {
        guard let late, case .time(let recordedAt)? = row.source.last else { return try evaluator.passes(filter, row) }
        if let cutoff = late.entries.recordedBefore, recordedAt >= cutoff { return false }
        if try evaluator.passes(filter, row) { return true }
        guard recordedAt >= late.entries.recordedSince, try late.evaluator.passes(plan.filter, row) else {
            return false
        }
        hasLateEntries = true
        return true
    }

    /// Returns the balances to which the selected rows add, for each asset whose balance is known. The run must have
    /// read all rows. A late entry that the run has selected is not in them.
    func openingBalances() async throws -> [BookEntry.Asset: DonorSums] {
        var balances = try await table.books?.source.openingBalances() ?? [.online: DonorSums()]
        for (asset, sums) in earlierRows?.sums ?? [:] {
            for money in sums.all { balances[asset]?.add(money) }
        }
        return balances
    }

    private mutating func stream(_ sources: [[QueryValue]]) throws(QueryLimitError) -> QueryBatch {
        let wanted = (plan.limit ?? .max) - cursor.rows
        let rows = try sources.prefix(wanted).map { QueryRow(source: $0) }.map(items)
        guard cursor.rows + rows.count <= limits.rows else { throw .tooManyRows }
        cursor.position = table.position
        return batch(rows, percent: table.percent, isLast: table.isAtEnd || rows.count == wanted)
    }

    private mutating func collect(_ sources: [[QueryValue]]) throws(QueryLimitError) -> QueryBatch {
        for row in sources { try collector?.add(row) }
        guard table.isAtEnd, let rows = try collector?.finish(cursor.textOrder) else {
            return batch([], percent: table.percent * Self.collectingPercent / 100, isLast: false)
        }
        guard rows.count <= limits.rows else { throw .tooManyRows }
        collector = nil
        collected = rows
        return try nextBatch(of: rows)
    }

    private mutating func nextBatch(of collected: [QueryRow]) throws(QueryLimitError) -> QueryBatch {
        let rows = try collected.dropFirst(cursor.rows).prefix(limits.scanEntries).map(items)
        let end = cursor.rows + rows.count
        let percent = Self.collectingPercent + (100 - Self.collectingPercent) * end / max(1, collected.count)
        return batch(rows, percent: percent, isLast: end >= collected.count)
    }

    private func items(of row: QueryRow) throws(QueryLimitError) -> [QueryValue] {
        try evaluator.values(of: plan.items, in: row)
    }

    private mutating func batch(_ rows: [[QueryValue]], percent: Int, isLast: Bool) -> QueryBatch {
        cursor.rows += rows.count
        isFinished = isLast
        return QueryBatch(rows: rows, cursor: cursor, percent: isLast ? 100 : min(99, percent), isLast: isLast)
    }
}
