package import APIRequestHandling
package import APISharedServices
import DomainBackup
import HTTPTypes
import Hummingbird
import KVService
import KVStore
import ServiceLifecycle

/// `POST /v1/verify`: verifies the site's records and the namespaces at one snapshot. It is restricted to admins and to
/// API keys with the scope `cluster` or `backup`, because it reads everything.
package struct VerificationRoutes: Sendable {
    package let verification: Verification
    package let timestamps: TimestampResolver
    package let result: VerificationResult
    private let backups: BackupMonitor

    package init(
        verification: Verification,
        timestamps: TimestampResolver,
        result: VerificationResult,
        backups: BackupMonitor
    ) {
        self.verification = verification
        self.timestamps = timestamps
        self.result = result
        self.backups = backups
    }

    package func add(to router: RouteScope) { router.resource("/v1/verify", [.post: verify]) }

    private func verify(_ request: Request, _ context: APIContext) async throws -> Response {
        let snapshotTimestamp = try await timestamps.timestamp(Query(of: request))
        if Self.wantsProgress(request) { return progressResponse(at: snapshotTimestamp, context) }
        let report = try await run(at: snapshotTimestamp) { _ in }
        return .json(Self.json(report), headers: [.cacheControl: "no-store"])
    }

    func run(
        at timestamp: Timestamp?,
        progress: @escaping @Sendable (VerificationProgress) -> Void
    ) async throws -> VerificationReport {
        // Verification can take minutes and must not delay shutdown.
        let report = try await cancelWhenGracefulShutdown { try await check(at: timestamp, progress: progress) }
        result.note(report)
        // The report is valid even if the cluster cannot write.
        try? await record(report)
        try? await backups.continuousBackups.recordVerification(at: report.at)
        return report
    }

    /// The namespaces go first, because the domain's verification ends the pin that both share.
    private func check(
        at timestamp: Timestamp?,
        progress: @escaping @Sendable (VerificationProgress) -> Void
    ) async throws -> VerificationReport {
        let snapshot = try await timestamps.database.snapshot(at: timestamp)
        let namespaces = try await NamespaceVerification(snapshot) { rows in
            var step = VerificationProgress()
            step.keys = rows
            progress(step)
        }
        var report = try await verification.run(at: snapshot.timestamp) { [rows = namespaces.rows] step in
            var total = step
            total.keys += rows
            progress(total)
        }
        await namespaces.pin.release()
        for breach in namespaces.breaches { report.breach("namespace", breach) }
        if namespaces.namespaces > 0 { report.counts.additional["namespaces"] = namespaces.namespaces }
        return report
    }

    /// Stores the verdict, so that every node reports a failure. A passed verification of a snapshot from after a
    /// recovery also ends the hold on payouts, and lets the store discard the versions from before the recovery.
    private func record(_ report: VerificationReport) async throws {
        let database = timestamps.database
        try await FailedVerification.note(breaches: report.breachCount, at: report.at, in: database)
        guard report.holds else { return }
        try await RecoveryHold.end(verifiedAt: report.at, in: database)
        if database.recoveredAt > .zero, report.at >= database.recoveredAt {
            try await database.unpin(RecoveryPin.timestamp)
        }
    }

    static func json(_ report: VerificationReport) -> JSON {
        let counts = report.counts
        let additional = counts.additional.sorted { $0.key < $1.key }.map { ($0.key, JSON.int($0.value)) }
        let sums = report.sums.map { sum in
            JSON.object([
                ("currency", .string(sum.currency.code)), ("debits", .string(String(sum.debits))),
                ("credits", .string(String(sum.credits))), ("pendingDebits", .string(String(sum.pendingDebits))),
                ("pendingCredits", .string(String(sum.pendingCredits))),
            ])
        }
        func list(_ findings: [VerificationReport.Breach]) -> JSON {
            .array(findings.map { JSON.object([("rule", .string($0.rule)), ("detail", .string($0.detail))]) })
        }
        return .object([
            ("holds", .bool(report.holds)), ("at", .string(String(report.at.rawValue))),
            ("time", .string(report.at.instant.description)),
            (
                "counts",
                .object(
                    [
                        ("accounts", .int(counts.accounts)), ("entries", .int(counts.entries)),
                        ("holds", .int(counts.holds)), ("transfers", .int(counts.transfers)),
                        ("donations", .int(counts.donations)), ("topUps", .int(counts.topUps)),
                        ("payments", .int(counts.payments)), ("refunds", .int(counts.refunds)),
                        ("requests", .int(counts.requests)), ("events", .int(counts.events)),
                        ("reservations", .int(counts.reservations)), ("tickets", .int(counts.tickets)),
                    ] + additional
                )
            ),
            ("currencies", .array(sums)), ("breachCount", .int(report.breachCount)),
            ("breaches", list(report.breaches)), ("warningCount", .int(report.warningCount)),
            ("warnings", list(report.warnings)),
        ])
    }
}
