import DomainCore
import KVStore

extension Report {
    /// Ends a slice's lease, later expires the finished report, and finally deletes its record.
    static let lifetimeTimer = RecordTimer<Self>(
        JobKind(181, "report-timer"),
        subject: { $0.id.rawValue },
        due: { $0.timer }
    )

    /// The number of leases in a row that may run out without progress. A report that crashes its node must not go on to
    /// crash all others forever.
    private static let interruptionLimit = 5
    /// How long an expired report stays listed.
    private static let listedTime = Duration.days(365)

    static func timerHandler(_ reports: Reports) -> JobHandler {
        lifetimeTimer.handler(key: { ReportKeys.report(ReportID($0)) }, plan: { try await $0.plan($1, reports) })
    }

    private func plan(_ run: JobRun, _ reports: Reports) async throws -> RecordTimer<Self>.Action {
        let failure =
            status == .running && interruptions >= Self.interruptionLimit
            ? try await reports.prepareCompletion(of: self, .failed(.interrupted), run.group) : nil
        return { old, _, txn in
            var report = old
            switch report.status {
            case .queued, .running:
                report.interruptions += 1
                if let failure { try await failure(&report, txn) } else { try report.handOver(at: run.now, in: txn) }
            case .ready, .failed:
                report.status = .expired
                report.timer = run.now.advanced(by: Self.listedTime)
                try await report.deleteFile(at: run.now, in: txn)
            case .expired:
                return try await reports.remove(report, in: txn)
            }
            try await txn.save(report, replacing: old)
        }
    }
}
