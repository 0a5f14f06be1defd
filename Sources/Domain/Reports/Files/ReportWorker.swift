import DomainAccounts
import DomainConfiguration
import DomainCore
import DomainNotifications
import DomainPayments
import DomainQueries
import KVStore

/// Runs one ``ReportSlice``.
struct ReportWorker {
    /// The working time of one slice. It is well within the time for which a node claims a call job.
    private static let sliceLength = Duration.seconds(15)
    private static let checkpointInterval = Duration.seconds(2)
    /// The lease while a PDF file is rendered. Rendering makes no commits, and may queue behind other reports.
    private static let printingLease = Duration.minutes(3)
    private static let partsPerCommit = 4
    /// Rows are encoded in small groups, because a batch of wide rows could take much memory.
    private static let rowsPerGroup = 500
    /// The number of slices that use the test setting `reports.stepwise`. A simulated store may keep snapshots for only
    /// ten seconds, so a report that stayed stepwise might never finish.
    private static let stepwiseSlices: UInt64 = 14

    /// The report is no longer this slice's.
    private struct Superseded: Error {}

    private let reports: Reports
    private let slice: ReportSlice
    private let group: JobGroup
    private let isStepwise: Bool
    private let began: Instant
    private var lastCommit: Instant
    /// The time since the last commit in which the report yielded to requests. It is not working time.
    private var paused = Duration.zero

    init(_ reports: Reports, _ slice: ReportSlice, _ group: JobGroup) {
        self.reports = reports
        self.slice = slice
        self.group = group
        isStepwise = reports.settings[.reportsStepwise] && slice.generation < Self.stepwiseSlices
        began = reports.services.now
        lastCommit = began
    }

    private var now: Instant { reports.services.now }
    private var partBytes: Int { isStepwise ? 200 : ReportFile.partBytes }

    /// - Throws: If the store is unavailable. The job is then repeated, and the lease runs out if it was taken.
    mutating func run() async throws -> CallResult {
        let suspended = await reports.suspended.take(for: slice, at: now)
        if suspended == nil { try await updateBooks() }
        guard let report = try await takeLease() else { return .done }
        do {
            return try await runOrRecover(report, suspended?.at == report.at ? suspended : nil)
        } catch is Superseded {
            return .done
        }
    }

    /// Books the waiting entries before the lease fixes a report's snapshot.
    private func updateBooks() async throws {
        let snapshot = try await reports.services.database.snapshot()
        // An invalid query fails later, with the report.
        guard let report = try await slice.current(in: snapshot), report.at == nil,
            let plan = try? report.content.plan()
        else { return }
        _ = try await reports.queries.snapshot(for: plan, of: report.organization, after: snapshot)
    }

    private func takeLease() async throws -> Report? {
        try await reports.services.database.transact { txn -> Report? in
            // A lease is held if this job has run before. Its timer then decides when another slice takes over.
            guard let old = try await slice.current(in: txn), old.timer == nil else { return nil }
            var report = old
            report.status = .running
            if let at = report.at, try await Queries.predatesMigrations(at, in: txn) { report.startOver() }
            if report.at == nil { report.at = try await txn.startTimestamp() }
            report.timer = now.advanced(by: report.lease)
            try await reports.admitWaiting(of: report.organization, in: txn)
            try await txn.save(report, replacing: old)
            return report
        }.value
    }

    private mutating func runOrRecover(_ report: Report, _ suspended: ReportWriter?) async throws -> CallResult {
        do {
            try await write(report, suspended)
        } catch let failure as ReportFailure {
            try await finish(report, .failed(failure))
        } catch let limit as QueryLimitError {
            try await finish(report, .failed(ReportFailure(rawValue: limit.rawValue) ?? .internalError))
        } catch let error as DomainError where error.code == ReportFailure.storageQuotaExceeded.rawValue {
            try await finish(report, .failed(.storageQuotaExceeded))
        } catch TransactionError.snapshotTooOld {
            try await commit { [now] report, txn in
                report.startOver()
                try report.handOver(at: now, in: txn)
            }
        } catch let error as TransactionError where error.isTemporary {
            try await commit { [now] report, txn in try report.handOver(at: now.advanced(by: .seconds(1)), in: txn) }
        } catch let error where !(error is Superseded || error is CancellationError) {
            try await finish(report, .failed(.internalError))
            // A dead job shows the cause to operators.
            return .refusedForGood(reason: "\(error)")
        }
        return .done
    }

    // MARK: Writing

    private mutating func write(_ report: Report, _ suspended: ReportWriter?) async throws {
        let snapshot = try await reports.services.database.snapshot(at: report.at)
        var limits: QueryLimits = report.format == .pdf ? .pdf : .report
        if isStepwise { limits.scanEntries = 8 }
        var writer = try suspended ?? ReportWriter(report, reports.queries, in: snapshot, limits: limits)
        var deadline = began.advanced(by: ReportLimits.workingTime - .milliseconds(report.workedMilliseconds))
        while let batch = try await writer.nextBatch(of: report) {
            try Task.checkCancellation()
            guard now < deadline else { throw ReportFailure.tooSlow }
            for start in stride(from: 0, to: batch.rows.count, by: Self.rowsPerGroup) {
                try writer.append(Array(batch.rows[start...].prefix(Self.rowsPerGroup)))
                try await storeExcess(of: &writer)
            }
            writer.finish(batch)
            if batch.isLast { break }
            let pause = await reports.services.pacer?.pause() ?? .zero
            paused = paused + pause
            deadline = deadline.advanced(by: pause)
            if isStepwise, !writer.isPDF, !batch.rows.isEmpty {
                return try await checkpoint(&writer, handingOverAt: now.advanced(by: .seconds(1)))
            } else if now.duration(since: began) >= Self.sliceLength {
                return try await suspend(&writer)
            } else if writer.buffer.count >= partBytes || now.duration(since: lastCommit) >= Self.checkpointInterval {
                try await checkpoint(&writer)
            }
        }
        if writer.isPDF { writer.buffer = try await print(writer, report, in: snapshot) }
        writer.appendFooter()
        try await storeExcess(of: &writer)
        let parts = writer.takeParts(Self.partsPerCommit, of: partBytes)
        try await finish(report, .ready(writer.progress), adding: parts)
    }

    /// Stores parts until the rest of the buffer fits into one commit. They count only from the next checkpoint.
    private mutating func storeExcess(of writer: inout ReportWriter) async throws {
        while writer.buffer.count > Self.partsPerCommit * partBytes {
            try await commit(writer.takeParts(Self.partsPerCommit, of: partBytes)) { _, _ in }
        }
    }

    /// Stores the buffer together with the position from which the query continues it.
    private mutating func checkpoint(_ writer: inout ReportWriter, handingOverAt due: Instant? = nil) async throws {
        try await storeExcess(of: &writer)
        let parts = writer.takeParts(Self.partsPerCommit, of: partBytes)
        let progress = writer.progress
        try await commit(parts) { report, txn in
            if progress.rows > report.progress.rows { report.interruptions = 0 }
            report.progress = progress
            if let due { try report.handOver(at: due, in: txn) }
        }
    }

    private mutating func suspend(_ writer: inout ReportWriter) async throws {
        try await checkpoint(&writer)
        // The writer is kept before the next slice is scheduled, because that slice may start at once.
        let next = ReportSlice(slice.report, generation: slice.generation + 1)
        await reports.suspended.keep(writer, for: next, at: now)
        try await commit { [now] report, txn in try report.handOver(at: now, in: txn) }
    }

    private mutating func print(_ writer: ReportWriter, _ report: Report, in snapshot: Snapshot) async throws -> [UInt8]
    {
        let letterhead = try await snapshot.letterhead(of: snapshot.identity(of: report.organization))
        let printable = try await writer.printable(report, on: letterhead, isTest: reports.ledger.isTestMode)
        try await commit(lease: Self.printingLease) { report, _ in report.progress = writer.progress }
        guard let file = try await reports.printer.print(printable) else { throw ReportFailure.noFonts }
        return file
    }

    // MARK: Commits

    private mutating func finish(
        _ report: Report,
        _ outcome: ReportOutcome,
        adding parts: [(number: Int, part: ReportPart)] = []
    ) async throws {
        let completion = try await reports.prepareCompletion(of: report, outcome, group)
        try await commit(parts) { report, txn in try await completion(&report, txn) }
    }

    /// Adds parts, renews the lease and applies a change, provided that the report is still this slice's.
    private mutating func commit(
        _ parts: [(number: Int, part: ReportPart)] = [],
        lease: Duration? = nil,
        _ change: (inout Report, Transaction) async throws -> Void
    ) async throws {
        let slice = slice
        let now = now
        let quotas = reports.quotas
        let start = lastCommit.advanced(by: paused)
        let worked = now > start ? Int(now.milliseconds - start.milliseconds) : 0
        _ = try await reports.services.database.transact { txn in
            guard let old = try await slice.current(in: txn) else { throw Superseded() }
            var report = old
            if let last = parts.last?.part {
                let size = last.offset + last.bytes.count
                try await quotas.charge(size, at: ReportKeys.report(report.id), to: report.creator, in: txn)
            }
            for (number, part) in parts {
                txn.put(part, at: ReportKeys.part(number, of: report.id))
                report.storedParts = max(report.storedParts, number + 1)
            }
            report.workedMilliseconds += worked
            try await change(&report, txn)
            if report.status == .running, report.timer == old.timer {
                report.timer = now.advanced(by: lease ?? report.lease)
            }
            try await txn.save(report, replacing: old)
        }
        lastCommit = now
        paused = .zero
    }
}

extension Report {
    /// The length of a slice's lease. It doubles after each of the first three interruptions, because their cause may
    /// be a step that takes longer than the lease.
    fileprivate var lease: Duration { .seconds(10 << min(interruptions, 3)) }

    /// Drops the snapshot and the progress, so that the file is written again from a new snapshot.
    fileprivate mutating func startOver() {
        at = nil
        progress = ReportProgress()
    }
}

extension TransactionError {
    /// Whether a later attempt may succeed.
    fileprivate var isTemporary: Bool {
        switch self {
        case .invalid, .refused, .unreadable: false
        case .conflict, .snapshotTooOld, .noLeader, .overloaded, .diskFull, .stopping, .timeIsLate, .unknown: true
        }
    }
}
