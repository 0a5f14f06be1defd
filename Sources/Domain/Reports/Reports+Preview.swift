package import DomainCore
package import DomainQueries
import KVStore

/// The first rows of a query's result, as text.
package struct ReportPreview: Sendable {
    package let columns: [QueryColumn]
    package let rows: [[String]]
    package let warnings: [QueryWarning]
    /// Whether the result has more rows than these.
    package let isPartial: Bool
}

extension Reports {
    /// Returns the first rows of a query. Unlike `Queries.run`, it accepts a result above the interactive limit on
    /// rows. The interactive limit on groups still applies, and also bounds the rows before `order by` or `offset`.
    ///
    /// - Throws: ``DomainError`` `forbidden` or `invalid`, `QueryError`, `QueryLimitError`, or ``TransactionError``.
    package func preview(
        _ query: String,
        _ scope: QueryScope,
        rows limit: Int,
        by user: UserID
    ) async throws -> ReportPreview {
        try await queries.admitted(user) { try await readPreview(query, scope, limit, user) }
    }

    private func readPreview(
        _ query: String,
        _ scope: QueryScope,
        _ limit: Int,
        _ user: UserID
    ) async throws -> ReportPreview {
        var snapshot = try await services.database.snapshot()
        try await access.requireOrganizer(user, of: scope.organization, in: snapshot)
        let plan = try QueryPlan(query)
        snapshot = try await queries.snapshot(for: plan, of: scope.organization, after: snapshot)
        let deadline = max(services.now, snapshot.timestamp.instant).advanced(by: Queries.interactiveTimeout)
        var limits = QueryLimits.interactive
        limits.rows = QueryLimits.report.rows
        var run = try queries.start(plan, scope, in: snapshot, limits: limits)
        var rows: [[QueryValue]] = []
        while rows.count <= limit, let batch = try await run.next() {
            rows += batch.rows
            guard batch.isLast || rows.count > limit || services.now < deadline else { throw QueryLimitError.tooSlow }
        }
        let texts = rows.prefix(limit).map { $0.map(run.formatter.text) }
        return ReportPreview(
            columns: plan.columns,
            rows: texts,
            warnings: plan.warnings(from: scope.from, to: scope.to) + run.warnings,
            isPartial: rows.count > limit
        )
    }
}
