/// How far the migrations are, as one line for operators.
package struct MigrationProgress: CustomStringConvertible, Sendable {
    private let statuses: [BackfillStatus]

    package init(_ statuses: [BackfillStatus]) { self.statuses = statuses.filter(\.backfill.isMigration) }

    package var description: String {
        let running = statuses.filter { $0.state == .writeOnly }
        let failures = running.compactMap { status in
            status.lastError.map { "\(status.backfill.name) fails and is retried: \($0)" }
        }
        let complete = statuses.count { $0.state == .readable }
        let summary = "\(complete) of \(statuses.count) steps are complete"
        guard failures.isEmpty else { return ([summary] + failures).joined(separator: "; ") }
        guard let slowest = running.min(by: { $0.percent < $1.percent }) else { return summary }
        let records = running.reduce(0) { $0 + ($1.rows ?? 0) }
        return "\(summary); those under way have read \(records) records, and \(slowest.backfill.name) is at "
            + "\(slowest.percent) %"
    }
}
